// SPDX-License-Identifier: Apache-2.0
#include "libfrag/fetch/mirrors.h"

#include <catch2/catch.hpp>

#include "libfrag/base/file.h"
#include "libfrag/fetch/file_transfer.h"
#include "tests/libfrag/fetch/test_mirror.h"
#include "tests/support/support.h"

using namespace frag;
using frag::test::error_of;
using frag::test::TempDir;
using frag::test::TestMirror;

namespace fs = std::filesystem;

namespace {

// A file server. Each file of `folder` is at `path` of its name; others get `missing`.
class Archive {
 public:
  using PathOf = std::function<std::string(const fs::path& name)>;
  Archive(fs::path folder, PathOf path, http::Response missing)
      : folder_(std::move(folder)),
        path_(std::move(path)),
        missing_(std::move(missing)),
        server_({}, [this](http::Request& request) { return answer(request); }) {}

  std::string url() const { return server_.url(); }

 private:
  http::Response answer(const http::Request& request) const {
    for (const auto& file : fs::recursive_directory_iterator(folder_)) {
      if (!file.is_regular_file() ||
          path_(fs::relative(file.path(), folder_)) != request.path.substr(1))
        continue;
      const std::string bytes = read_file(file.path());
      return serve(request, http::readable(bytes.size(), "x", "text/plain",
                                           [bytes](std::uint64_t from, std::uint64_t count) {
                                             return bytes.substr(from, count);
                                           }));
    }
    return missing_;
  }

  const fs::path folder_;
  const PathOf path_;
  const http::Response missing_;
  http::Server server_;
};

std::string in_gels(const fs::path& name) {
  return ("gels.frag" / name).string();
}

}  // namespace

TEST_CASE("an archive that has no folders is a mirror") {
  const TempDir dir;
  const Archive archive(
      test::small_dataset(dir), [](const fs::path& name) { return name.filename().string(); },
      http::Response::problem(404, "no such file"));
  const Mirrors mirrors({archive.url()}, {});
  const Shard& shard = mirrors.catalog().shards().front();
  const std::string bytes = FileTransfer(mirrors).get({shard.file, {0, shard.bytes}, shard.sha256});
  CHECK(bytes.size() == shard.bytes);
}

TEST_CASE("a server that refuses or invents missing files is a mirror too") {
  const TempDir dir;
  const fs::path dataset = test::small_dataset(dir);
  for (const http::Response& missing :
       {http::Response::problem(403, "no"), http::Response::text("<html>Log in</html>")}) {
    const Archive archive(dataset, in_gels, missing);
    CHECK(Mirrors({archive.url() + "/gels.frag"}, {}).has_tables());
    CHECK(Mirrors({archive.url(), TestMirror(dataset).url()}, {}).has_tables());
  }
}

TEST_CASE("a file server's dataset must have the required name") {
  const TempDir dir;
  const Archive archive(test::small_dataset(dir), in_gels, http::Response::problem(404, "no"));
  const std::string url = archive.url() + "/gels.frag";
  CHECK(Mirrors({url}, {.dataset = "gels"}).has_tables());
  CHECK_THAT(error_of([&] { Mirrors({url}, {.dataset = "cells"}); }).what(),
             Catch::Contains("called gels, not cells"));
}

TEST_CASE("a file server whose dataset.json is nonsense is named") {
  const http::Server server({}, [](http::Request& request) {
    return request.path == "/dataset.json" ? http::Response::json({{"recipe", 5}, {"store", 7}})
                                           : http::Response::problem(404, "no such file");
  });
  for (const char* name : {"", "gels"}) {
    const Error error = error_of([&] { Mirrors({server.url()}, {.dataset = name}); });
    CHECK_THAT(error.what(), Catch::Contains(server.url()));
  }
}

TEST_CASE("an address may name the dataset") {
  const TempDir dir;
  const fs::path gels = test::small_dataset(dir), cells = test::small_dataset(dir, 3, 4, 2);
  const TestMirror mirror(std::vector<fs::path>{gels, cells});
  const Mirrors mirrors({mirror.url() + "?dataset=" + cells.filename().string()}, {});
  CHECK(mirrors.dataset() == DatasetFolder(cells).catalog().id());
}
