// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/project/consents.h"

#include <utility>

#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "libfrag/http/invitation.h"
#include "libfrag/http/message.h"

namespace frag::workbench {
namespace {

constexpr const char* kInvitationFile = "invitation.json";

}  // namespace

Consents::Consents(bool is_shared, std::filesystem::path invitation)
    : is_shared_(is_shared),
      given_invitation_(std::move(invitation)),
      address_(given_invitation_.empty() ? "" : http::read_invitation(given_invitation_).address) {}

void Consents::check_module(const std::filesystem::path& folder, bool trusts) {
  if (!std::filesystem::exists(folder / kModuleFile)) return;
  if (is_shared_)
    throw http::HttpError(403,
                          "this model holds a TorchScript module. That is a program, and a shared "
                          "workbench runs no programs of its users");
  const FileReader module(folder / kModuleFile);
  const std::string digest = sha256_of(module, 0, module.size());
  const std::lock_guard lock(mutex_);
  if (trusts) modules_.insert(digest);
  if (modules_.contains(digest)) return;
  throw http::HttpError(412,
                        "this model holds a TorchScript module. That is a program, and can do "
                        "anything that you can; run it only if you trust its maker");
}

void Consents::take_invitation(const Json& invitation) {
  if (is_shared_) throw http::HttpError(403, "the operator chooses the grid of a laboratory");
  const auto has_text = [&](const char* key) { return invitation.value(key, Json()).is_string(); };
  if (!invitation.is_null() &&
      !(invitation.is_object() && has_text("address") && has_text("token")))
    throw Error(Errc::bad_input,
                "this is no invitation; ask the operator of the grid for an owner's");
  const std::lock_guard lock(mutex_);
  address_.clear();
  if (invitation.is_null()) return secrets_.reset();
  if (!secrets_) secrets_.emplace("frag-workbench");
  write_file_atomic(secrets_->path() / kInvitationFile, json_text(invitation));
  address_ = invitation["address"];
}

std::string Consents::grid_address() const {
  const std::lock_guard lock(mutex_);
  return address_;
}

std::filesystem::path Consents::invitation_file() const {
  const std::lock_guard lock(mutex_);
  if (secrets_) return secrets_->path() / kInvitationFile;
  if (!given_invitation_.empty()) return given_invitation_;
  if (is_shared_)
    throw http::HttpError(409, "the grid is off for this project; turn it on under Project");
  throw http::HttpError(409,
                        "training on other computers needs your invitation file; choose it under "
                        "Model, and train again");
}

}  // namespace frag::workbench
