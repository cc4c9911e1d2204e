// SPDX-License-Identifier: Apache-2.0
//
// The authority that signs the certificate of an operator's own proxy. Invitations hold the
// authority, because it outlasts a renewal of that certificate.
#pragma once

#include <filesystem>
#include <string>

namespace frag {

// The root certificates in a file, in PEM, without the keys and other certificates that it may
// have. Errc::usage if there is none, or more than an invitation can hold; errors as read_file().
std::string read_authority(const std::filesystem::path& file);

}  // namespace frag
