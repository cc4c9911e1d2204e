// SPDX-License-Identifier: Apache-2.0
//
// The environment variables of huggingface_hub, the hub's own client, in its order of preference.
#pragma once

#include <filesystem>
#include <string>

#include "libfrag/http/client/client.h"

namespace frag::trainer {

std::string address_of_hub();
bool hub_is_offline();

// The folder with all models.
std::filesystem::path hub_cache_folder();
bool hub_cache_has_links();

enum class HubRequest { listing, download };

// Token, authorities and timeouts. An invalid value gets a note, and the default applies.
http::ClientOptions options_for_hub(HubRequest request);

}  // namespace frag::trainer
