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

// The cache of all models: $HF_HUB_CACHE, else $HUGGINGFACE_HUB_CACHE, else hub/ in $HF_HOME.
std::filesystem::path hub_cache_folder();
bool hub_cache_has_links();

enum class HubRequest { listing, download };

// The token, CA certificates and timeouts from the environment. Logs and ignores invalid values.
http::ClientOptions options_for_hub(HubRequest request);

}  // namespace frag::trainer
