// SPDX-License-Identifier: Apache-2.0
#include "server/mirror/mirror.h"

#include <catch2/catch.hpp>

#include "libfrag/base/digest.h"
#include "libfrag/dataset/layout.h"
#include "libfrag/dataset/renderer.h"
#include "libfrag/http/client/client.h"
#include "libfrag/http/server/server.h"
#include "libfrag/image/formats/read.h"
#include "libfrag/ingest/split/splits.h"
#include "tests/support/support.h"

using namespace frag;
using frag::test::TempDir;

namespace {

struct Served {
  TempDir dir;
  DatasetFolder folder{test::small_dataset(dir)};
  Mirror mirror{folder, 1 << 24};
  http::Server server{{}, [this](http::Request& request) { return mirror.handle(request); }};
  http::Client client;

  http::Answer get(const std::string& path) { return client.get(server.url() + path); }
};

}  // namespace

TEST_CASE("the dataset is described with its id, classes and splits") {
  Served served;
  const Json json = served.get("/v1/dataset").json("dataset");
  CHECK(json["id"] == served.folder.catalog().id());
  CHECK(json["fragments"] == served.folder.catalog().fragments());
  CHECK(json["splits"]["train"]["sources"] == 6);
  CHECK(served.get("/v1/datasets").json("datasets")["datasets"].size() == 1);
}

TEST_CASE("of several datasets, one is found by its name or by an earlier version") {
  const TempDir dir;
  const auto first = test::small_dataset(dir);
  const std::string parent = DatasetFolder(first).catalog().id();
  for (const char* name : {"gels.frag", "cells.frag"})
    std::filesystem::copy(first, dir / name, std::filesystem::copy_options::recursive);
  resplit(dir / "gels.frag", {.split = "60/40"});
  resplit(dir / "cells.frag", {.split = "train"});
  resplit(dir / "cells.frag", {.split = "50/50"});
  const DatasetFolder gels(dir / "gels.frag"), cells(dir / "cells.frag"), original(first);
  const Mirror mirror({&cells, &gels}, {});
  const auto found = [&mirror](const std::string& key, const std::string& value) {
    http::Request request;
    request.method = "GET";
    request.path = "/v1/dataset";
    request.params = {{key, value}};
    const http::Response response = mirror.handle(request);
    return response.status == 200 ? parse_json(response.body, "answer")["name"].get<std::string>()
                                  : std::to_string(response.status);
  };
  CHECK(found("dataset", "gels") == "gels");
  CHECK(found("newest", "gels") == "gels");
  CHECK(found("newest", parent) == "gels");
  CHECK(found("dataset", parent) == "cells");  // both keep it; the first answers
  CHECK(found("newest", "textures") == "409");

  // while the original is served too, another split is not its newest version
  const Mirror all({&cells, &gels, &original}, {});
  http::Request request;
  request.method = "GET";
  request.path = "/v1/dataset";
  request.params = {{"newest", parent}};
  CHECK(parse_json(all.handle(request).body, "answer")["id"] == parent);
}

TEST_CASE("two mirrors answer the same raw request with equal bytes") {
  Served one, two;
  const std::string path = "/v1/sample?split=train&count=40&seed=9";
  CHECK(sha256_hex(one.get(path).body) == sha256_hex(two.get(path).body));
}

TEST_CASE("skip continues a sample where another mirror stopped") {
  Served served;
  const std::string whole = served.get("/v1/sample?split=test&count=20&seed=1").body;
  const std::string head = served.get("/v1/sample?split=test&count=20&seed=1&limit=8").body;
  const std::string tail = served.get("/v1/sample?split=test&count=20&seed=1&skip=8").body;
  CHECK(head.substr(0, head.size() - 1024) + tail == whole);
}

TEST_CASE("a fragment's PNG decodes to its pixels") {
  Served served;
  FragmentRenderer renderer(served.folder);
  const http::Answer answer = served.get("/v1/fragments/17.png");
  CHECK(answer.headers.at("content-type") == "image/png");
  CHECK(decode_image(answer.body).packed() == renderer.render(17).packed());
}

TEST_CASE("files are served byte for byte with content tags") {
  Served served;
  const http::Answer json = served.get("/files/dataset.json");
  CHECK(json.body == served.folder.dataset_json());
  CHECK(json.headers.at("etag") == "\"" + served.folder.catalog().id() + "\"");
  CHECK(sha256_hex(served.get("/files/store/00000.tar").body) ==
        served.folder.files().back().sha256);
}

TEST_CASE("the dataset's folders are listed as links, so that programs can copy them") {
  Served served;
  const http::Answer root = served.get("/files/");
  CHECK(root.headers.at("content-type") == "text/html; charset=utf-8");
  CHECK_THAT(root.body, Catch::Contains("<a href=\"dataset.json\">") &&
                            Catch::Contains("<a href=\"store/\">"));
  CHECK_THAT(served.get("/files/store/").body, Catch::Contains("<a href=\"00000.tar\">"));
  CHECK(served.get("/files/" + served.folder.catalog().id() + "/dataset.json").body ==
        served.folder.dataset_json());
  CHECK(served.get("/files/none/").status == 404);
}

TEST_CASE("a link in the store is not followed out of the dataset") {
  const TempDir dir;
  const auto dataset = test::small_dataset(dir);
  std::filesystem::rename(dataset / "store/00000.tar", dir / "elsewhere.tar");
  std::filesystem::create_symlink(dir / "elsewhere.tar", dataset / "store/00000.tar");
  CHECK_THAT(test::error_of([&] { DatasetFolder folder(dataset); }).what(),
             Catch::Contains("outside the dataset"));
}

TEST_CASE("bad requests get a problem with the reason") {
  Served served;
  const std::pair<const char*, int> cases[] = {{"/v1/sample?split=trian&count=5", 404},
                                               {"/v1/sample?split=train&count=99999999", 400},
                                               {"/v1/sample?split=train&count=-1", 400},
                                               {"/v1/sample?split=train&cuont=5", 400},
                                               {"/v1/sample?split=train&count=5&format=gif", 400},
                                               {"/v1/sample?split=train&count=5&dataset=0123", 409},
                                               {"/v1/fragments/99999999.png", 404},
                                               {"/v1/fragments/-1.png", 400},
                                               {"/files/store/00001.tar", 404},
                                               {"/files/../../etc/passwd", 404},
                                               {"/files/%2e%2e/%2e%2e/etc/passwd", 404},
                                               {"/nothing", 404}};
  for (const auto& [path, status] : cases) {
    const http::Answer answer = served.get(path);
    INFO(path);
    CHECK(answer.status == status);
    CHECK(answer.headers.at("content-type") == "application/problem+json");
    CHECK(answer.json("problem")["detail"].get<std::string>().size() > 5);
  }
}

TEST_CASE("health checks are answered") {
  Served served;
  CHECK(served.get("/healthz").body == "ok\n");
}
