// SPDX-License-Identifier: Apache-2.0
#include "server/access/public_address.h"

#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "server/access/certificate.h"

namespace frag {

std::string PublicAddress::text() const {
  return (host.contains(':') ? "[" + host + "]" : host) + ":" + std::to_string(port);
}

PublicAddress parse_public_address(const std::string& text) {
  constexpr int kDefaultPort = 8443;
  constexpr const char* kOfNames =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-";
  const std::size_t colon = text.ends_with(']') ? std::string::npos : text.rfind(':');
  const auto port =
      colon == std::string::npos ? kDefaultPort : parse_integer(text.substr(colon + 1));
  std::string host = text.substr(0, colon);
  const bool in_brackets = host.starts_with('[') && host.ends_with(']');
  if (in_brackets) host = host.substr(1, host.size() - 2);
  if (!port || *port < 1 || *port > 65535 || host.empty() || host == "0.0.0.0" || host == "::" ||
      host.find_first_not_of(in_brackets ? "0123456789abcdefABCDEF:" : kOfNames) !=
          std::string::npos) {
    throw Error(Errc::usage, "--address " + in_quotes(text) +
                                 " must be the name under which others reach this machine, "
                                 "and a port, as in centre.example.org:8443");
  }
  return {host, static_cast<int>(*port)};
}

std::string prepare_tls(const std::filesystem::path& folder, const PublicAddress& address) {
  if (!std::filesystem::exists(folder / "address")) {
    const Certificate made = make_certificate(address.host);
    make_folders(folder);
    write_file_atomic(folder / "key.pem", made.key);
    write_file_atomic(folder / "certificate.pem", made.certificate);
    write_file_atomic(folder / "address", address.text());
  }
  if (const std::string before = read_file(folder / "address"); before != address.text()) {
    throw Error(Errc::usage, "the invitations in " + folder.parent_path().string() + " are for " +
                                 before + "; give that --address, or another --state");
  }
  return read_file(folder / "certificate.pem");
}

}  // namespace frag
