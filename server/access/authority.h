// SPDX-License-Identifier: Apache-2.0
//
// Reads the certificate authority (CA) of an operator's own proxy. Invitations hold the CA, because
// it outlasts a renewal of the proxy's certificate.
#pragma once

#include <filesystem>
#include <string>

namespace frag {

// Returns the root certificates in `file` as PEM, without any keys or other certificates.
// Errc::usage if there is none, or more than an invitation can hold; errors as read_file().
std::string read_authority(const std::filesystem::path& file);

}  // namespace frag
