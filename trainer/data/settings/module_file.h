// SPDX-License-Identifier: Apache-2.0
//
// A TorchScript module in a file, used as a model: `--model path/to/network.pt`.
#pragma once

#include <filesystem>
#include <string>

namespace frag::trainer {

// The model name in the cards of all such models; module_sha256 tells them apart.
inline constexpr char kTorchScript[] = "torchscript";

struct ModuleFile {
  std::string name;  // in messages
  std::string bytes;
  std::string sha256;  // 64 hexadecimal digits
};

// Whether a model's name is a file: it contains a slash or ends in ".pt".
bool names_module_file(const std::string& model);

// Throws Errc::not_found if there is no such file. Does not parse it: Network's constructor does.
ModuleFile read_module_file(const std::filesystem::path& path);

// What a model card calls the weights that the module brings.
inline std::string published_name(const ModuleFile& module) {
  return "module " + module.sha256.substr(0, 12);
}

}  // namespace frag::trainer
