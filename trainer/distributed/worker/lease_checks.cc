// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/worker/lease_checks.h"

namespace frag::trainer {
namespace {

ModelCard card_of_version(std::int64_t version, const Json& json, const std::string& model,
                          const std::string& module_sha256) {
  const std::string name = "weights version " + std::to_string(version);
  ModelCard card = model_card_from_json(json, name);
  if (card.model != model) {
    throw Error(Errc::bad_input,
                name + " has model " + card.model + ", but the job trains " + model);
  }
  if (card.module_sha256 != module_sha256) {
    throw Error(Errc::bad_input, name + " has module " + card.module_sha256 +
                                     ", but the job trains " + module_sha256);
  }
  return card;
}

}  // namespace

ModelCard card_of_lease(const rounds::Lease& lease, const rounds::TensorLayout& weights) {
  return card_of_version(lease.weights, weights.card, lease.model, lease.module_sha256);
}

ModelCard card_of_lease(const rounds::EvaluationLease& lease, const rounds::TensorLayout& weights) {
  return card_of_version(lease.weights, weights.card, lease.model, lease.module_sha256);
}

void check_digest(const std::string& what, std::int64_t version, const std::string& wanted,
                  const std::string& found) {
  if (wanted.empty() || wanted == found) return;
  const std::string number = std::to_string(version);
  throw Error(Errc::bad_input, what + " is not weights version " + number +
                                   ", which the lease names; fetch /v1/weights/" + number +
                                   " from the aggregator");
}

std::vector<ModuleFile> read_modules(const std::vector<std::string>& paths) {
  std::vector<ModuleFile> modules;
  for (const std::string& path : paths) modules.push_back(read_module_file(path));
  return modules;
}

const ModuleFile* module_of_job(std::int64_t job, const std::string& sha256,
                                const std::vector<ModuleFile>& modules) {
  if (sha256.empty()) return nullptr;
  std::string given;
  for (const ModuleFile& module : modules) {
    if (module.sha256 == sha256) return &module;
    given += (given.empty() ? "" : ", ") + module.name + " (" + module.sha256.substr(0, 12) + ")";
  }
  throw Error(Errc::refused,
              "job " + std::to_string(job) + " trains the TorchScript module with SHA-256 " +
                  sha256 + ", but --module allows " + (given.empty() ? "none" : "only " + given) +
                  ". Get the file from the person who submitted the job. If you trust it, pass it "
                  "with --module");
}

}  // namespace frag::trainer
