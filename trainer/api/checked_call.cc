// SPDX-License-Identifier: Apache-2.0
#include "trainer/api/checked_call.h"

#include <c10/util/Exception.h>

#include <algorithm>
#include <filesystem>

#include "libfrag/base/error.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"
#include "libfrag/cli/value.h"
#include "trainer/data/settings/model_card.h"
#include "trainer/nn/compute.h"
#include "trainer/nn/devices.h"

namespace frag::trainer {

void require_choice(const char* option, const std::string& value,
                    const std::vector<std::string>& choices) {
  if (!std::ranges::contains(choices, value))
    throw Error(Errc::usage, spelled(option) + ": " + is_none_of(value, choices));
}

void require_range(const char* option, double value, double low, double high) {
  if (value >= low && value <= high) return;
  throw Error(Errc::usage, spelled(option) + " is " + cli::number_text(value) + "; give " +
                               cli::number_text(low) + " to " + cli::number_text(high));
}

std::optional<Precision> precision_named(const std::string& name) {
  std::vector<std::string> names;
  for (const Precision one :
       {Precision::full, Precision::mixed, Precision::automatic, Precision::int8}) {
    if (name == names.emplace_back(name_of(one))) return one;
  }
  if (!name.empty()) require_choice("--precision", name, names);
  return std::nullopt;
}

void rethrow_as_error() {
  try {
    throw;
  } catch (const Error&) {
    throw;
  } catch (const std::filesystem::filesystem_error& error) {
    throw Error(Errc::io, error.path1().string() + ": " + error.code().message());
  } catch (const std::exception& error) {
    if (is_gpu_full(error)) {
      throw Error(Errc::internal, "the memory of " + compute_device() +
                                      " is full; use a smaller input or model, train with a "
                                      "smaller batch, or give --device cpu");
    }
    if (const auto* of_torch = dynamic_cast<const c10::Error*>(&error))
      throw Error(Errc::internal, std::string("LibTorch: ") + of_torch->what_without_backtrace());
    throw Error(Errc::internal, std::string("internal error: ") + error.what());
  }
}

}  // namespace frag::trainer
