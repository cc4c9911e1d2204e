// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/pixels/network/tested_network.h"

#include "libfrag/base/digest.h"
#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/json.h"
#include "trainer/auto/prepare/model_folder.h"

namespace frag::trainer {

std::optional<TestedNetwork> read_tested_network(const std::filesystem::path& folder) {
  const std::string record = folder / kTrainingTestedRecord;
  TestedNetwork network{folder / kTrainingTested, {}};
  if (!std::filesystem::exists(record) || !std::filesystem::exists(network.weights))
    return std::nullopt;
  try {
    const Json json = parse_json(read_file(record), record);
    // A stop may have come between the two files.
    if (json_get<std::string>(json, "weights", record) != xxh3_128_hex(read_file(network.weights)))
      return std::nullopt;
    network.learned = json_get<std::set<std::string>>(json, "learned", record);
    network.fragments = json_get<std::uint64_t>(json, "fragments", record);
    network.start = json_get<std::string>(json, "start", record);
    network.is_warm = json_get<bool>(json, "warm", record);
  } catch (const Error& error) {
    if (error.code() != Errc::bad_input) throw;
    return std::nullopt;
  }
  if (std::filesystem::exists(folder / kTrainingTestedKey))
    network.key = read_file(folder / kTrainingTestedKey);
  return network;
}

void keep_tested_network(const std::filesystem::path& folder, TestedNetwork& network,
                         const std::string& file) {
  network.weights = folder / kTrainingTested;
  std::filesystem::remove(folder / kTrainingTestedKey);
  write_file_atomic(network.weights, file);
  const Json record{{"weights", xxh3_128_hex(file)},
                    {"learned", network.learned},
                    {"fragments", network.fragments},
                    {"start", network.start},
                    {"warm", network.is_warm}};
  write_file_atomic(folder / kTrainingTestedRecord, json_text(record) + "\n");
  write_file_atomic(folder / kTrainingTestedKey, network.key);
}

}  // namespace frag::trainer
