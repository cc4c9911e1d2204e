// SPDX-License-Identifier: Apache-2.0
#include "server/laboratory/front.h"

#include <ctime>
#include <utility>

#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/folder_change.h"

namespace frag::workbench {

namespace fs = std::filesystem;

Front::Front(const LaboratoryOptions& options, PublicAddress address, int port)
    : options_(options),
      address_(std::move(address)),
      port_(port),
      folder_(options.certificate.empty() ? tls_folder_in(options.state)
                                          : options.state / "tls-given") {
  const bool is_given = !options.certificate.empty();
  if (is_given || !fs::exists(folder_ / "address") ||
      read_file(folder_ / "address") != address_.text())
    remove_tree(folder_);
  show(wanted());
  if (is_given) return;
  tell_note(
      "browsers warn of this certificate, because it signs itself; give your own with "
      "--certificate and --key, or let people trust " +
      (folder_ / "certificate.pem").string());
  if (facts_.suits_apple) return;
  tell_note(
      "Apple's systems cannot be told to trust it; for one that they can, end the server and "
      "delete " +
      folder_.string());
}

Certificate Front::wanted() const {
  if (!options_.certificate.empty())
    return {read_file(options_.certificate), read_file(options_.key)};
  if (fs::exists(folder_ / "address")) {
    Certificate own{read_file(folder_ / "certificate.pem"), read_file(folder_ / "key.pem")};
    if (facts_of(own, address_.host).ends > std::time(nullptr)) return own;
  }
  return make_certificate(address_.host, CertificateUse::browsers);
}

void Front::show(const Certificate& certificate) {
  facts_ = facts_of(certificate, address_.host);
  nginx_.reset();
  make_folders(folder_);
  if (options_.certificate.empty()) {
    fs::remove(folder_ / "address");
    write_file_atomic(folder_ / "key.pem", certificate.key);
    write_file_atomic(folder_ / "certificate.pem", certificate.certificate);
    write_file_atomic(folder_ / "address", address_.text());
  } else if (shown_.empty()) {
    fs::create_symlink(options_.certificate, folder_ / "certificate.pem");
    fs::create_symlink(options_.key, folder_ / "key.pem");
  }
  shown_ = certificate.certificate;
  nginx_.emplace(folder_, address_, InnerPorts{.server = port_, .is_for_people = true});
}

void Front::retry_withdrawals() {
  nginx_->require_running();
  Certificate now;
  try {
    now = wanted();
    if (now.certificate == shown_) return;
    facts_of(now, address_.host);  // checks it
  } catch (const Error&) {         // a renewal replaces its two files one after the other
    return;
  }
  show(now);
  tell_status("the server now shows a renewed certificate");
}

}  // namespace frag::workbench
