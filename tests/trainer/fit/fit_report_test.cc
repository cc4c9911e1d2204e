// SPDX-License-Identifier: Apache-2.0
#include "trainer/fit/fit_report.h"

#include <catch2/catch.hpp>

#include "tests/libfrag/base/formats/widest_line.h"

using namespace frag::trainer;
using frag::testing::widest_line;

namespace {

HistoryLine reported_line() {
  return {.epoch = 2,
          .loss = 0.6931,
          .train_accuracy = 0.5,
          .val_loss = 0.6,
          .val_accuracy = 0.75,
          .images_per_second = 250,
          .seconds = 1.5};
}

}  // namespace

TEST_CASE("an epoch's line has training, validation, speed and time") {
  CHECK(epoch_line(reported_line(), 10) ==
        "epoch 2/10  loss 0.6931  acc 0.500  val 0.750, loss 0.6000  250 img/s  1.5 s");
}

TEST_CASE("an epoch's line without a validation is shorter") {
  HistoryLine line = reported_line();
  line.val_accuracy = line.val_loss = -1;
  CHECK(epoch_line(line, 10) == "epoch 2/10  loss 0.6931  acc 0.500  250 img/s  1.5 s");
}

TEST_CASE("an epoch's line with long numbers drops the speed and fits 80 columns") {
  HistoryLine line = reported_line();
  line.epoch = 1000;
  line.loss = line.val_loss = 10.1234;
  line.images_per_second = 123456;
  line.seconds = 3599;
  CHECK(epoch_line(line, 1000) ==
        "epoch 1000/1000  loss 10.1234  acc 0.500  val 0.750, loss 10.1234  59 min 59 s");
  CHECK(widest_line(epoch_line(line, 1000)) <= 80);
}
