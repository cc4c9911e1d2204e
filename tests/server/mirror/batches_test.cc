// SPDX-License-Identifier: Apache-2.0
#include "server/mirror/batches.h"

#include <catch2/catch.hpp>
#include <sstream>

#include "libfrag/export/threads.h"
#include "libfrag/ingest/cut/cut.h"
#include "libfrag/rounds/rules/catalog.h"
#include "server/mirror/mirror.h"
#include "tests/support/support.h"
#include "trainer/data/task_plan.h"

namespace frag::trainer {
namespace {

std::filesystem::path cut_real_images(const test::TempDir& dir, Fit fit) {
  test::copy_real_images(dir / "images");
  CutOptions options = test::small_cut(dir);
  if (fit == Fit::whole) options.recipe = parse_recipe("fit = 'whole'", "recipe");
  const ThreadLimit alone(1);  // as in small_dataset()
  cut(options);
  return dir / "dataset";
}

struct BatchBench {
  explicit BatchBench(Fit fit = Fit::largest) : folder(cut_real_images(dir, fit)) {
    lease.task = "1-3-1-1";
    lease.round = 3;
    lease.dataset = folder.catalog().id();
    lease.rule = rounds::complete({});
    lease.sample.count = 53;
    lease.sample.round = 2;
    lease.sample.repeats = Repeats::allow;
    lease.local.batch = 8;
  }

  http::Response post(const InputShape& shape, std::uint64_t skip = 0) const {
    const Json input{{"edge", shape.edge},
                     {"channels", shape.channels},
                     {"bits", shape.bits},
                     {"pads", shape.pads}};
    std::stringbuf body(Json{{"lease", to_json(lease)}, {"input", input}}.dump());
    http::Request request;
    request.method = "POST";
    request.path = kBatchesPath;
    request.params = {{"skip", std::to_string(skip)}};
    request.body = [&](char* buffer, std::size_t size) {
      return static_cast<std::size_t>(body.sgetn(buffer, static_cast<std::streamsize>(size)));
    };
    http::Response response = mirror.handle(request);
    if (response.stream) response.stream([&](std::string_view piece) { response.body += piece; });
    return response;
  }

  std::vector<Batch> served(const InputShape& shape, const Normaliser& normaliser) {
    std::vector<Batch> batches;
    for (Json head{{"batches", 1}}; batches.size() < head["batches"]; ++answers) {
      std::istringstream answer(post(shape, batches.size()).body);
      answer >> head;
      INFO(head);
      while (batches.size() < head.at("end")) {
        Json facts;
        (answer >> facts).ignore();
        Batch& batch = batches.emplace_back();
        for (const std::uint32_t label : facts.at("labels")) {
          Image pixels(shape.edge, shape.edge, shape.channels, shape.bits);
          for (std::int64_t y = 0; y < shape.edge; ++y)
            answer.read(reinterpret_cast<char*>(pixels.row(y)), shape.edge * pixels.pixel_bytes());
          normaliser.add(pixels, 0, label, 0, batch);
        }
      }
      CHECK(answer.peek() == EOF);
    }
    return batches;
  }

  void compare_with_loader(const InputShape& shape) {
    ModelCard card;
    card.channels = shape.channels;
    card.bits = shape.bits;
    card.mean = card.deviation = {1, 2, 3};
    const Normaliser normaliser(card);
    const std::vector<Batch> batches = served(shape, normaliser);

    const TaskPlan task = plan_task(lease);
    const TaskSample sample = draw_task_sample(open_access({folder.path()}), lease.sample);
    const LoaderPlan plan = plan_of_task(sample, settings_of_task(task, sample.list.size()), shape,
                                         earlier_tasks(task));
    FragmentLoader loader(*sample.access, normaliser, plan);
    std::size_t next = 0;
    for (std::int64_t epoch = 0; epoch < plan.epochs; ++epoch) {
      loader.begin(epoch, 0);
      for (; const Batch* batch = loader.next(); ++next) {
        CHECK(batch->labels == batches.at(next).labels);
        CHECK((batch->pixels == batches.at(next).pixels));
      }
    }
    CHECK(next == batches.size());
  }

  const test::TempDir dir;
  const DatasetFolder folder;
  const Mirror mirror{folder, 1 << 26};
  rounds::Lease lease;
  int answers = 0;
};

}  // namespace

TEST_CASE("a mirror's batches are those that fragtrain makes for itself") {
  const Fit fit = GENERATE(Fit::largest, Fit::whole);
  BatchBench bench(fit);
  TrainSpec& local = bench.lease.local;
  local.pad = fit == Fit::whole;
  local.steps = 20;
  local.augment = "rotate,turns,shift,stain,blur,noise,erase";
  bench.compare_with_loader({24, 3, 8, local.pad});

  local.batches = BatchOrder::even;
  local.augment = "alternate,light";
  bench.answers = 0;
  bench.compare_with_loader({200, 1, 16, local.pad});
  CHECK(bench.answers == 2);

  local.steps = 3;
  local.onward = true;
  bench.compare_with_loader({17, 3, 16, local.pad});
}

TEST_CASE("a mirror refuses batches beyond its limits before it renders any") {
  BatchBench bench;
  const auto refuses = [&](const char* why, InputShape shape = {}, std::uint64_t skip = 0) {
    const http::Response response = bench.post(shape, skip);
    CHECK(response.status == 400);
    CHECK_THAT(response.body, Catch::Matchers::Contains(why));
  };
  refuses("smaller batch", {.edge = 4096});
  refuses("edge", {.edge = 4097});
  refuses("8 or 16", {.bits = 12});
  refuses("number of batches, 7", {}, 7);
  bench.lease.sample.count = kMostFragmentsOfRenderedTask + 1;
  refuses("set the sample's count");
  bench.lease.compute = {"features", {}, {Json::parse("[[99, 0, 32, 0, [0]]]")}, 1};
  refuses("does not fit the dataset");
  bench.lease.dataset = "other";
  refuses("another dataset");
  CHECK(bench.mirror.gate().stats().fragments == 0);
}

}  // namespace frag::trainer
