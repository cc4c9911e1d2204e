// SPDX-License-Identifier: Apache-2.0
//
// The table of training settings. The options of `fragtrain fit`, fit.toml, sweeps, [local] of job
// files, leases and the reference pages all come from it.
//
// Constants and pure functions; any thread.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "libfrag/base/fields.h"
#include "libfrag/base/json.h"
#include "libfrag/settings/train_spec.h"

namespace frag {

// A setting's allowed values, and the functions that read and write its member of TrainSpec.
struct TrainValue {
  enum class Type { integer, number, truth, text };

  Type type = Type::text;
  double least = 0, most = 0;           // of integers and numbers, inclusive
  std::vector<std::string> words = {};  // if not empty, the only allowed values
  // Stores the value at `key` of `fields` in `spec`. Errc::bad_input if it is not allowed.
  std::function<void(const Fields& fields, const char* key, TrainSpec& spec)> read;
  std::function<Json(const TrainSpec& spec)> write;
};

struct TrainKey {
  const char* name = nullptr;  // key in files; the option of `fit` has dashes for its underscores
  TrainValue value;
  const char* help = nullptr;
  const char* value_name = nullptr;  // the placeholder in --help
  const char* usual = nullptr;       // the default in words, if it is not a constant
  const char* job_help = nullptr;    // replaces `help` for jobs, if set
  const char* job_usual = nullptr;   // replaces `usual` for jobs, if set
  bool jobs_only = false;
  const char* alias = nullptr;
  // Whether the setting has an effect in `spec`; null if it always has one.
  bool (*applies)(const TrainSpec& spec) = nullptr;

  bool has_effect(const TrainSpec& spec) const { return applies == nullptr || applies(spec); }
  // Returns this setting's value in `spec`, as a user would type it.
  std::string text_in(const TrainSpec& spec) const;
};

std::span<const TrainKey> train_keys();

// Returns the training setting with this name (not its alias); nullptr if there is none.
const TrainKey* find_train_key(std::string_view name);

// Sets the members of `spec` that the object `json` names. For an unknown key or an invalid value,
// throws Errc::bad_input that begins with `what` and names the key.
void read_train_keys(const Json& json, const std::string& what, TrainSpec& spec);

// Returns as JSON the settings named in `always`, and all others that change the training, in the
// order of the table. So a new setting changes no stored run or job that does not use it.
Json write_train_keys(const TrainSpec& spec, std::span<const std::string_view> always = {});

// Throws Errc::bad_input if `spec` gives class weights, but not exactly one for each of `classes`.
void check_class_weights(const TrainSpec& spec, const std::vector<std::string>& classes);

}  // namespace frag
