// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/view_routes.h"

#include <algorithm>
#include <map>
#include <memory>

#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/recipe/asked_recipe.h"
#include "libfrag/export/archive/zip.h"
#include "libfrag/image/encode.h"
#include "server/workbench/actions/exports.h"
#include "server/workbench/actions/model_files.h"
#include "server/workbench/actions/results.h"
#include "server/workbench/actions/studies.h"
#include "server/workbench/files/uploads.h"
#include "server/workbench/labels/reviews.h"
#include "server/workbench/labels/strokes.h"
#include "server/workbench/project/earlier_projects.h"
#include "server/workbench/project/fields.h"
#include "server/workbench/project/models.h"
#include "server/workbench/project/query.h"
#include "server/workbench/project/surveyed.h"
#include "server/workbench/results/found_objects.h"
#include "server/workbench/results/point_counts.h"
#include "server/workbench/results/result_tables.h"
#include "server/workbench/viewing/overlays.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;

constexpr const char* kCsvType = "text/csv; charset=utf-8";

bool is_joined_name(const std::string& name, const fs::path& folder) {
  const std::string top = name.substr(0, name.find('/'));
  return (top == kReviewedImages || top == kMeasuredImages) && !fs::exists(folder / top);
}

Brightness brightness_in(const std::string& text) {
  constexpr double kBrightest = 1000;
  Brightness all;
  for (const std::string& part : split_text(text, ',')) {
    const double factor = all.emplace_back(parse_number(part).value_or(-1));
    if (!(factor >= 0 && factor <= kBrightest))
      throw http::HttpError(400, "the brightness is a factor of 0 to 1,000 for each channel");
  }
  return all;
}

// The image that a query names: `image`, below `folder` or in an `upload`, and its `page`.
struct AskedImage {
  AskedImage(const Project& project, const http::Request& request)
      : settings(project.settings()),
        recipe(settings.recipe()),
        folder(request.param("upload")
                   ? project.work() / upload_folder(project, whole_number_in(request, "upload"))
                   : below(project.root(), request.param("folder").value_or("."))),
        name(text_in(request, "image")),
        page(whole_number_in(request, "page", static_cast<int>(recipe.page.value_or(0)))) {
    const fs::path own = is_joined_name(name, folder) ? project.work() / kJoinedImages : folder;
    below(own, name);  // checks it
    entry = field_of(own, name, settings);
    if (const auto text = request.param("brightness")) brightness = brightness_in(*text);
    if (const auto channels = request.param("read_channels"))
      recipe.picked = with_keys({}, std::vector<KeyText>{{"channels", *channels}}).picked;
  }

  Settings settings;
  Recipe recipe;
  fs::path folder;
  std::string name;
  std::uint32_t page;
  LabelledFile entry;
  Brightness brightness;
};

http::Response jpeg_of(const Image& image) {
  http::Response response = http::Response::text(encode_jpeg(image), "image/jpeg");
  response.headers.emplace_back("Cache-Control", "private, max-age=60");
  return response;
}

http::Response zip_of(std::vector<fs::path> files) {
  http::Response response = http::Response::text("", "application/zip");
  response.stream = [files = std::move(files)](const http::Sink& sink) {
    write_zip(files, sink, ZipDates::of_files);
  };
  return response;
}

// Those of a result that are images of labels, or else the others.
http::Response maps_of(const Project& project, const http::Request& request, bool are_labels) {
  const int result = whole_number_in(request, "result");
  std::vector files = files_of_result(project, result, kMapsOfResult);
  std::erase_if(files, [&](const std::string& name) {
    return (name.ends_with(".labels.png") || name.ends_with(".labels.ome.tif") ||
            name.ends_with(".objects.tif")) != are_labels;
  });
  if (files.empty())
    throw http::HttpError(404, "this kind of model does not make the images that you asked for");
  const fs::path key = project.work() / result_folder(project, result) / kLabelValues;
  if (are_labels && fs::exists(key)) files.push_back(key);
  return zip_of(std::move(files));
}

Json image_json(const ShownImage& image) {
  const PageInfo& info = image.info();
  Json channels = Json::array();
  for (const ShownChannel& one : image.channels()) {
    channels.push_back({{"number", one.number},
                        {"name", one.name},
                        {"label", one.label},
                        {"colour", {one.colour.red, one.colour.green, one.colour.blue}}});
  }
  return {{"width", info.width},
          {"height", info.height},
          {"bits", info.bits},
          {"channels", std::move(channels)},
          {"has_dyes", image.has_dyes()},
          {"page", image.page()},
          {"pages", image.file().pages()},
          {"micrometres_per_pixel", info.micrometres_per_pixel},
          {"origin", {info.origin_x, info.origin_y}},
          {"tile", ShownImage::kTile},
          {"most_halvings", image.most_halvings()}};
}

Json marks_json(const ShownImage& image, const AskedImage& asked) {
  const LabelRule& rule = asked.recipe.labels;
  if (!rule.within_sources()) return Json::object();
  const LabelledFile row = asked.settings.row_of(asked.folder, asked.name);
  return rule.from == LabelsFrom::mask ? mask_on(image, row, asked.recipe)
                                       : outlines_on(image, row.labels, asked.recipe);
}

http::Response without_scripts(http::Response response) {
  response.headers.emplace_back(
      "Content-Security-Policy",
      "default-src 'none'; img-src data:; style-src 'unsafe-inline'; sandbox");
  response.headers.emplace_back("X-Content-Type-Options", "nosniff");
  return response;
}

http::Response work_file(const Project& project, const std::string& name) {
  static const std::map<std::string, const char*> kTypes = {
      {".csv", kCsvType},
      {".geojson", "application/geo+json"},
      {".html", "text/html; charset=utf-8"},
      {".json", "application/json"},
      {".png", "image/png"},
      {".safetensors", "application/octet-stream"},
      {".svg", "image/svg+xml"},
      {".txt", "text/plain; charset=utf-8"},
      {".xlsx", "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"}};
  const fs::path path = below(project.work(), name);
  const auto type = kTypes.find(path.extension());
  const std::string top = name.substr(0, name.find('/'));
  const bool is_offered = top == "models" || top == "results" || top == "tests" ||
                          top == "studies" || name == "sorted.csv" || name == "corrections.csv" ||
                          name == "strokes.csv" || name == kReviewTable || name == kProposals;
  if (type == kTypes.end() || !is_offered)
    throw http::HttpError(404, "no model or result has a file of that name");
  std::string bytes = read_file(path);
  if (name.ends_with("/classes.json") || name.ends_with("/study.json"))
    bytes = result_for_page(bytes);
  return without_scripts(http::Response::text(std::move(bytes), type->second));
}

}  // namespace

void add_view_routes(http::Router& router, Project& project) {
  using http::Response;
  using Asked = const http::Request&;
  const auto add = [&router](const char* path, const http::Handler& answer) {
    router.add("GET", std::string("/files/{key}/") + path, answer);
  };
  const auto add_of_image = [&, images = std::make_shared<ShownImages>()](const char* path,
                                                                          auto answer) {
    add(path, [&project, images, answer](Asked request) {
      const AskedImage asked(project, request);
      return answer(*images->open(asked.entry, asked.page, asked.recipe), asked, request);
    });
  };
  add_of_image("image", [](const ShownImage& image, const AskedImage&, Asked) {
    return Response::json(image_json(image));
  });
  add_of_image("tile.jpg", [](const ShownImage& image, const AskedImage& asked, Asked request) {
    return jpeg_of(image.tile(whole_number_in(request, "halvings"),
                              whole_number_in(request, "column"), whole_number_in(request, "row"),
                              asked.brightness));
  });
  add_of_image("fragments", [](const ShownImage& image, const AskedImage& asked, Asked request) {
    const Box view = box_in(request, "view").value_or(Box{0, 0, kMaxEdge, kMaxEdge});
    return Response::json(fragments_in(image, box_in(request, "box"), asked.settings,
                                       whole_number_in(request, "angle", 0), view));
  });
  add_of_image("marks", [](const ShownImage& image, const AskedImage& asked, Asked) {
    return Response::json(marks_json(image, asked));
  });
  add("thumbnail.jpg", [&project](Asked request) {
    constexpr std::int64_t kEdge = 256;
    const AskedImage asked(project, request);
    const ShownImage image(asked.entry, asked.page, asked.recipe);
    const std::optional<Box> box = box_in(request, "box");
    Image thumbnail = image.thumbnail(box, kEdge, asked.brightness);
    if (request.param("result"))
      overlay_map(project, whole_number_in(request, "result"), text_in(request, "source"),
                  image.box_of_thumbnail(box), thumbnail);
    return jpeg_of(thumbnail);
  });
  add("outlines.zip", [&project](Asked request) {
    return zip_of(files_of_result(project, whole_number_in(request, "result"), "outlines"));
  });
  add("labels.zip", [&project](Asked request) { return maps_of(project, request, true); });
  add("overlays.zip", [&project](Asked request) { return maps_of(project, request, false); });
  add("export.zip", [&project](Asked request) {
    std::vector files = files_of_export(project, whole_number_in(request, "export"));
    if (files.front().extension() != ".zip") return zip_of(std::move(files));
    return Response::text(read_file(files.front()), "application/zip");
  });
  add("classes.csv", [&project](Asked request) {
    return Response::text(table_of_images(project, whole_number_in(request, "result")), kCsvType);
  });
  add(kObjectTable, [&project](Asked request) {
    return Response::text(table_of_objects(project, whole_number_in(request, "result")), kCsvType);
  });
  add("proposals.csv",
      [&project](Asked) { return Response::text(table_of_proposals(project), kCsvType); });
  add(kImageTable, [&project](Asked) {
    const Settings chosen = project.settings();
    const fs::path images = below(project.root(), chosen.folder);
    return Response::text(csv_of_table(Surveyed(images, chosen).table(images)), kCsvType);
  });
  add("fractions.csv", [&project](Asked request) {
    return Response::text(table_of_count(project, whole_number_in(request, "result")), kCsvType);
  });
  add("count.html", [&project](Asked request) {
    return without_scripts(Response::text(
        report_of_count(project, whole_number_in(request, "result")), "text/html; charset=utf-8"));
  });
  add("specimens.csv", [&project](Asked request) {
    return Response::text(table_of_specimens(project, whole_number_in(request, "result")),
                          kCsvType);
  });
  add("verdict.csv", [&project](Asked request) {
    return Response::text(table_of_verdict(project, whole_number_in(request, "model")), kCsvType);
  });
  add("strokes.png", [&project](Asked request) {
    const fs::path mask = mask_of_strokes(project, text_in(request, "image"));
    Response response = Response::text(
        fs::exists(mask) ? read_file(mask) : encode_png(Image(1, 1, 1)), "image/png");
    response.headers.emplace_back("Cache-Control", "no-store");
    return response;
  });
  add("model.safetensors", [&project](Asked request) {
    return Response::text(model_as_file(project, whole_number_in(request, "model")),
                          "application/octet-stream");
  });
  add("work/{path...}",
      [&project](Asked request) { return work_file(project, text_in(request, "path")); });
}

}  // namespace frag::workbench
