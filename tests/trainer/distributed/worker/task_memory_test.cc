// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/worker/task_memory.h"

#include <catch2/catch.hpp>
#include <set>

#include "tests/support/support.h"

using namespace frag;
using namespace frag::trainer;

namespace {

TaskKey key_after(std::int64_t round, const std::string& accepted, std::int64_t job = 1) {
  rounds::Lease lease;
  lease.task = std::to_string(job) + "-" + std::to_string(round) + "-0-1";
  lease.job = job;
  lease.round = round;
  lease.accepted = accepted;
  return key_of(lease);
}

const KeptTask kKeptOnce{
    .before = {{"w", {1, 2}}}, .taken = {{"w", {3, 4}}}, .refused = {{"w", {5}}, {"v", {}}}};

std::string kept_name(int job) {
  return "fragtrain-kept-of-job-" + std::to_string(job) + ".safetensors";
}

std::set<std::string> names_in(const std::filesystem::path& folder) {
  std::set<std::string> names;
  for (const auto& entry : std::filesystem::directory_iterator(folder)) {
    names.insert(entry.path().filename().string());
  }
  return names;
}

}  // namespace

TEST_CASE("the next lease selects the kept state, also in another process") {
  const test::TempDir folder;
  for (const bool on_disk : {false, true}) {
    TaskMemory first(on_disk ? folder / "keep" : std::filesystem::path());
    CHECK(first.begin(key_after(1, "")).empty());
    first.keep(key_after(1, ""), kKeptOnce);
    TaskMemory again(folder / "keep");
    TaskMemory& memory = on_disk ? again : first;
    CHECK(memory.begin(key_after(2, "1-1-0-1")) == kKeptOnce.taken);
    CHECK(memory.begin(key_after(2, "")) == kKeptOnce.refused);
    CHECK(memory.begin(key_after(1, "")) == kKeptOnce.before);  // the same task again
  }
}

TEST_CASE("once it is known whether a result counts, only that state stays in memory") {
  for (const auto state : {&KeptTask::taken, &KeptTask::refused}) {
    TaskMemory memory;
    memory.keep(key_after(1, ""), kKeptOnce);
    memory.keep_only("1-1-0-1", state);
    CHECK(memory.begin(key_after(1, "")).empty());
    CHECK(memory.begin(key_after(2, state == &KeptTask::taken ? "1-1-0-1" : "")) ==
          kKeptOnce.*state);
  }
}

TEST_CASE("the fate of another task's result does not change the newest state") {
  TaskMemory memory;
  memory.keep(key_after(1, ""), kKeptOnce);
  memory.keep_only("1-2-0-1", &KeptTask::refused);
  CHECK(memory.begin(key_after(2, "1-1-0-1")) == kKeptOnce.taken);
}

TEST_CASE("state from another history of the job is ignored") {
  const test::TempDir folder;
  TaskMemory memory(folder / "keep");
  memory.keep(key_after(5, "1-4-0-1"), kKeptOnce);
  CHECK(memory.begin(key_after(6, "1-5-0-1")) == kKeptOnce.taken);
  CHECK(memory.begin(key_after(7, "1-6-2-1")).empty());  // another process did a task in between
  CHECK(memory.begin(key_after(2, "1-4-0-1")).empty());  // the job started again
  TaskKey other = key_after(6, "1-5-0-1");
  other.fingerprint = "that of a job with another seed";
  CHECK(memory.begin(other).empty());
}

TEST_CASE("only the newest job's file is kept, until the job ends") {
  const test::TempDir folder;
  TaskMemory memory(folder / "keep");
  memory.keep(key_after(1, "", 1), kKeptOnce);
  test::write_text(folder / "keep" / "notes.txt", "the user's own");
  memory.forget_others(2);
  memory.keep(key_after(1, "", 2), kKeptOnce);
  CHECK(names_in(folder / "keep") == std::set<std::string>{kept_name(2), "notes.txt"});
  memory.forget_others(TaskMemory::kNoJob);
  CHECK(names_in(folder / "keep") == std::set<std::string>{"notes.txt"});
}

TEST_CASE("state in memory ends with its job") {
  TaskMemory memory;
  memory.keep(key_after(1, "", 1), kKeptOnce);
  memory.forget_others(1);
  CHECK(memory.begin(key_after(2, "1-1-0-1", 1)) == kKeptOnce.taken);
  memory.forget_others(2);
  CHECK(memory.begin(key_after(2, "1-1-0-1", 1)).empty());
}

TEST_CASE("files that a worker did not write are kept, even if their names are similar") {
  const test::TempDir folder;
  const std::set<std::string> names{"job-final.safetensors", "job-1.safetensors",
                                    "fragtrain-kept-of-job-best.safetensors",
                                    "fragtrain-kept-of-job-.safetensors"};
  for (const std::string& name : names) test::write_text(folder / name, "the user's own");
  TaskMemory(folder.path()).forget_others(TaskMemory::kNoJob);
  CHECK(names_in(folder.path()) == names);
}

TEST_CASE("a folder that cannot be written is reported before the training") {
  const test::TempDir folder;
  test::write_text(folder / "taken", "a file");
  const Error error =
      test::error_of([&] { TaskMemory(folder / "taken" / "keep").begin(key_after(1, "")); });
  CHECK(error.code() == Errc::io);
  CHECK(std::string(error.what()).find("pass a writable folder with --keep") != std::string::npos);
}

TEST_CASE("a damaged file is ignored") {
  const test::TempDir folder;
  TaskMemory memory(folder / "keep");
  memory.keep(key_after(1, ""), kKeptOnce);
  test::write_text(folder / "keep" / kept_name(1), "half of it");
  CHECK(memory.begin(key_after(2, "1-1-0-1")).empty());
}

TEST_CASE("each worker has its own folder for each aggregator") {
  const auto folder = usual_memory_folder("http://lab:8090", "bench 3/x");
  CHECK(folder.filename().string().starts_with("bench_3_x-"));
  CHECK(folder.parent_path().filename() == "http___lab_8090");
  CHECK(usual_memory_folder("http://lab:8091", "bench 3/x") != folder);
}

TEST_CASE("a slash at the end of an aggregator's address does not change the folder") {
  CHECK(usual_memory_folder("http://lab:8090/", "x") ==
        usual_memory_folder("http://lab:8090", "x"));
}

TEST_CASE("names that differ only in replaced characters have different folders") {
  CHECK(usual_memory_folder("http://lab:8090", "Jörg") !=
        usual_memory_folder("http://lab:8090", "Jürg"));
}
