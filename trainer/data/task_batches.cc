// SPDX-License-Identifier: Apache-2.0
#include "trainer/data/task_batches.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "libfrag/base/fields.h"
#include "libfrag/base/text.h"
#include "libfrag/fetch/store_reader.h"
#include "libfrag/image/packed_planes.h"
#include "libfrag/settings/train_keys.h"
#include "trainer/data/feature_entries.h"
#include "trainer/data/parcel.h"
#include "trainer/data/settings/class_weights.h"
#include "trainer/data/settings/schedule.h"
#include "trainer/data/task_plan.h"
#include "trainer/data/views.h"

namespace frag::trainer {
namespace {

InputShape requested_shape(const Json& json) {
  constexpr std::int64_t kMostChannels = 16;
  const Fields fields(json, "the request's input");
  const InputShape shape{
      .edge = fields.integer("edge", 1, kLargestInputOfPart),
      .channels = fields.integer("channels", 1, kMostChannels),
      .bits = static_cast<int>(fields.integer("bits", 8, 16)),
      .pads = fields.truth("pads"),
      .window = fields.has("window") ? fields.integer("window", 1, kLargestInputOfPart) : 0,
      .depths = fields.has("depths") && fields.truth("depths")};
  if (shape.bits % 8 != 0) fields.fail("bits", "must be 8 or 16");
  return shape;
}

std::uint64_t bytes_of_row(const InputShape& shape) {
  const std::int64_t of_mask = shape.window > 0 ? 1 : 0;
  return static_cast<std::uint64_t>(shape.edge * shape.edge *
                                    (shape.channels * shape.bits / 8 + of_mask));
}

std::uint64_t bytes_of_rows(const InputShape& shape, std::uint64_t rows) {
  const std::uint64_t bytes = rows * bytes_of_row(shape);
  if (bytes <= kMostBytesOfRenderedBatch) return bytes;
  throw Error(Errc::bad_input, "a batch has " + format_bytes(bytes) + ", but a mirror renders " +
                                   format_bytes(kMostBytesOfRenderedBatch) +
                                   " at most; use a smaller batch or input");
}

// `facts` is the batch's line, with its size. `masks` may be empty.
void append_batch(Json facts, std::string_view levels, std::string_view masks,
                  std::int64_t channels, int bits, BatchForm form, std::string& out) {
  if (form == BatchForm::raw) {
    out.append(json_text(facts)).append("\n").append(levels).append(masks);
    return;
  }
  const std::size_t rows = facts["rows"], edge = facts["edge"];
  const std::size_t height = facts.value("height", edge);
  std::string body;
  const auto pack = [&](std::string_view numbers, std::size_t each, int width) -> Json {
    const PackedPlanes packed = pack_planes(numbers, {rows, height, edge, each}, width, body);
    return {{"differences", packed.differences}, {"planes", packed.planes}};
  };
  facts["packed"]["levels"] = pack(levels, static_cast<std::size_t>(channels), bits);
  if (!masks.empty()) facts["packed"]["masks"] = pack(masks, 1, 8);
  out.append(json_text(facts)).append("\n").append(body);
}

class TrainingBatches : public TaskBatches {
 public:
  TrainingBatches(const rounds::Lease& lease, InputShape shape, BatchSource source)
      : source_(std::move(source)),
        sample_{.access = {}, .sampler = {}, .spec = lease.sample, .list = draw(lease.sample)} {
    const TaskPlan task = plan_task(lease);
    length_ = length_of_task(task.training, sample_.list.size());
    settings_ = settings_of_task(task, sample_.list.size());
    check_class_weights(settings_, classes_for(source_.catalog, shape));
    plan_ = plan_of_task(source_.catalog, sample_, settings_, shape, earlier_tasks(task));
    bytes_ = bytes_of_rows(shape, usual_rows());
  }

  std::uint64_t size() const override { return static_cast<std::uint64_t>(length_.steps); }
  std::uint64_t bytes_of(std::uint64_t) const override { return bytes_; }

  Json outline() const override {
    const std::vector<std::uint64_t> counts = count_classes(source_.catalog, sample_.list);
    return {{"fragments", distinct_fragments(plan_)},
            {"usual_rows", usual_rows()},
            {"classes", classes_for(source_.catalog, plan_.shape)},
            {"class_counts", counts},
            {"class_weights", class_weights_of(settings_, counts)},
            {"logit_shifts", logit_shifts(settings_.logit_adjustment, counts)}};
  }

  std::size_t append(std::uint64_t number, BatchForm form, std::string& out) override {
    const std::int64_t epoch = static_cast<std::int64_t>(number) / length_.steps_per_epoch;
    const std::int64_t step = static_cast<std::int64_t>(number) % length_.steps_per_epoch;
    if (!pass_ || pass_->number != settings_.first_epoch + epoch) pass_ = plan_.pass(epoch);
    const Pass& pass = pass_.value();
    const Catalog& catalog = source_.catalog;
    const PassAugmenter augmenter(plan_, pass, catalog);
    const auto first = static_cast<std::uint64_t>(step * settings_.batch);
    std::vector<std::uint32_t> labels;
    std::string pixels, masks;
    for (auto place = first; place < std::min(pass.end, first + usual_rows()); ++place) {
      const std::uint64_t position = pass.order.empty() ? place : pass.order[place];
      const FragmentId id = pass.list.at(position);
      const auto turns = augmenter.free_turns();
      std::optional<TileView> view;
      if (plan_.shape.window > 0) {
        view = augmenter.window(id, place);
        append_levels(augmenter.changed_mask(source_.mask(id, *view, plan_.shape.depths), place),
                      augmenter.symmetry(id, place), masks);
      } else if (turns) {
        view = free_view(catalog, *turns, position, id);
      }
      const Image rendered = FragmentRenderer::render(*source_.pixels(catalog.source_of(id)),
                                                      view ? *view : view_of(catalog, id));
      append_levels(augmenter.changed(rendered, place), augmenter.symmetry(id, place), pixels);
      labels.push_back(catalog.class_of(id).value());
    }
    append_batch({{"rows", labels.size()},
                  {"edge", plan_.shape.edge},
                  masks.empty() ? Json{"labels", labels} : Json{"masks", true},
                  {"epoch", epoch},
                  {"rate", learning_rate_of_step(settings_, epoch, step, pass.list.size())},
                  {"seed", seed_of_step(settings_, epoch, step)}},
                 pixels, masks, plan_.shape.channels, plan_.shape.bits, form, out);
    return labels.size();
  }

 private:
  SampleList draw(const SampleSpec& spec) const {
    const auto check = [](std::uint64_t count) {
      if (count > 0 && count <= kMostFragmentsOfRenderedTask) return;
      throw Error(Errc::bad_input,
                  "the task has " + count_of(count, "fragment") + ", but a mirror renders 1 to " +
                      format_count(kMostFragmentsOfRenderedTask) + "; set the sample's count");
    };
    if (spec.count) check(*spec.count);
    SampleList list = source_.draw(spec);
    check(list.size());
    return list;
  }

  std::uint64_t usual_rows() const {
    return std::min(static_cast<std::uint64_t>(settings_.batch), sample_.list.size());
  }

  const BatchSource source_;
  const TaskSample sample_;
  TaskLength length_;
  TrainSettings settings_;
  LoaderPlan plan_;
  std::uint64_t bytes_ = 0;
  std::optional<Pass> pass_;  // of the last batch
};

// Each batch is one row of the features, so that the worker can group them by their size.
class FeatureBatches : public TaskBatches {
 public:
  FeatureBatches(const Json& entries, InputShape shape, BatchSource source)
      : source_(std::move(source)), shape_(shape) {
    if (!entries.is_array() || entries.empty()) refuse_entry();
    const auto add = [this](const Row& row) {
      if (rows_.size() < kMostFragmentsOfRenderedTask) return rows_.push_back(row);
      throw Error(Errc::bad_input, "the part has more fragments than a mirror renders, which is " +
                                       format_count(kMostFragmentsOfRenderedTask));
    };
    for (const Json& entry : entries) {
      if (is_of_fragments(entry)) {
        for (const FragmentId id : fragments_in(entry, source_.catalog)) add({id, {}});
        continue;
      }
      for (const std::uint64_t tile : views_.emplace_back(views_in(entry, source_.catalog)).tiles)
        add({tile, views_.size() - 1});
    }
  }

  std::uint64_t size() const override { return rows_.size(); }
  std::uint64_t bytes_of(std::uint64_t number) const override {
    return bytes_of_rows(shape_of_row(rows_[number]), 1);
  }
  Json outline() const override { return {{"fragments", size()}}; }

  std::size_t append(std::uint64_t number, BatchForm form, std::string& out) override {
    const InputShape shape = shape_of_row(rows_[number]);
    std::string levels;
    append_levels(in_shape(render(rows_[number]), shape), 0, levels);
    append_batch({{"rows", 1}, {"edge", shape.edge}}, levels, {}, shape.channels, shape.bits, form,
                 out);
    return 1;
  }

 private:
  struct Row {
    std::uint64_t number;              // of a fragment, or of a tile
    std::optional<std::size_t> views;  // for a tile, its place in views_
  };

  InputShape shape_of_row(const Row& row) const {
    if (!row.views) return shape_;
    return {views_[*row.views].scale.input, shape_.channels, shape_.bits};
  }

  Image render(const Row& row) const {
    const Catalog& catalog = source_.catalog;
    if (!row.views) {
      return FragmentRenderer::render(*source_.pixels(catalog.source_of(row.number)),
                                      view_of(catalog, row.number));
    }
    const auto& [source, scale, tiles] = views_[*row.views];
    const Tiling grid =
        view_grid(catalog.sources().width(source), catalog.sources().height(source), scale.tile);
    return render_view(*source_.pixels(source), grid, row.number, scale);
  }

  const BatchSource source_;
  const InputShape shape_;
  std::vector<WantedViews> views_;
  std::vector<Row> rows_;
};

// Each batch is one parcel of a prediction.
class ParcelBatches : public TaskBatches {
 public:
  ParcelBatches(Json entries, BatchSource source)
      : source_(std::move(source)), entries_(std::move(entries)) {
    if (!entries_.is_array() || entries_.empty()) refuse_entry();
  }

  std::uint64_t size() const override { return entries_.size(); }
  std::uint64_t bytes_of(std::uint64_t number) const override {
    const Source row =
        source_.catalog.sources()[source_of_parcel(entries_[number], source_.catalog)];
    return bytes_of_rows({1, row.channels, row.bits},
                         static_cast<std::uint64_t>(row.width * row.height));
  }
  Json outline() const override { return {{"fragments", size()}}; }

  std::size_t append(std::uint64_t number, BatchForm form, std::string& out) override {
    const auto stored = source_.pixels(source_of_parcel(entries_[number], source_.catalog));
    const std::optional<Image>& whole = stored->whole;
    if (!whole) refuse_entry();
    const Image pixels = pixels_of_parcel(entries_[number], *whole);
    append_batch({{"rows", 1}, {"edge", pixels.width()}, {"height", pixels.height()}},
                 pixels.packed(), {}, pixels.channels(), pixels.bits(), form, out);
    return 1;
  }

 private:
  const BatchSource source_;
  const Json entries_;
};

}  // namespace

bool mirrors_render(const TrainSpec& local, const InputShape& shape, std::uint64_t fragments) {
  const std::uint64_t rows = std::min(static_cast<std::uint64_t>(local.batch), fragments);
  return fragments <= kMostFragmentsOfRenderedTask && shape.window <= kLargestInputOfPart &&
         rows * bytes_of_row(shape) <= kMostBytesOfRenderedBatch;
}

std::unique_ptr<TaskBatches> batches_of_task(const Json& request, const BatchSource& source) {
  const Fields fields(request, "the request's body");
  const rounds::Lease lease = rounds::lease_from_json(fields.at("lease"));
  const InputShape shape = requested_shape(fields.at("input"));
  if (lease.dataset != source.catalog.id()) fields.fail("lease", "is for another dataset");
  if (!lease.compute) return std::make_unique<TrainingBatches>(lease, shape, source);
  if (lease.compute->kind == kPredictedParts)
    return std::make_unique<ParcelBatches>(lease.compute->parts.front(), source);
  if (lease.compute->kind != kFeatureParts)
    fields.fail("lease", "is neither for training nor for features or predictions");
  return std::make_unique<FeatureBatches>(lease.compute->parts.front(), shape, source);
}

}  // namespace frag::trainer
