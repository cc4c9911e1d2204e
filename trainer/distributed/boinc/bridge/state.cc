// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/boinc/bridge/state.h"

#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"

namespace frag::bridge {
namespace {

constexpr std::int64_t kFormat = 1;
constexpr std::size_t kIdBytes = 4;

Json to_json(const Unit& unit) {
  return {{"name", unit.name},
          {"member", unit.member},
          {"lease", unit.lease},
          {"task", unit.task},
          {"job", unit.job},
          {"round", unit.round},
          {"ends_with_round", unit.ends_with_round},
          {"lease_s", unit.lease_s},
          {"weights", unit.weights},
          {"created", unit.created},
          {"over", unit.over}};
}

Unit unit_from_json(const Json& json, const std::string& what) {
  return {.name = json_get<std::string>(json, "name", what),
          .member = json_get<std::string>(json, "member", what),
          .lease = json_get<std::string>(json, "lease", what),
          .task = json_get<std::string>(json, "task", what),
          .job = json_get<std::int64_t>(json, "job", what),
          .round = json_get<std::int64_t>(json, "round", what),
          .ends_with_round = json_get<bool>(json, "ends_with_round", what),
          .lease_s = json_get<double>(json, "lease_s", what),
          .weights = json_get<std::string>(json, "weights", what),
          .created = json_get<bool>(json, "created", what),
          .over = json_get<bool>(json, "over", what)};
}

}  // namespace

State read_state(const std::filesystem::path& path) {
  if (!std::filesystem::exists(path)) return {.id = random_hex(kIdBytes)};
  const std::string what = path.string();
  const Json json = parse_json(read_file(path), what);
  if (json_get<std::int64_t>(json, "format", what) != kFormat)
    throw Error(Errc::bad_input, what + ": written by a newer fragboinc; update this one");
  State state{.id = json_get<std::string>(json, "id", what),
              .units_made = json_get<std::int64_t>(json, "units_made", what)};
  for (const Json& member : json_get<Json>(json, "members", what)) {
    state.members.push_back({json_get<std::string>(member, "name", what),
                             json_get<std::string>(member, "token", what)});
  }
  for (const Json& unit : json_get<Json>(json, "units", what))
    state.units.push_back(unit_from_json(unit, what));
  return state;
}

void write_state(const std::filesystem::path& path, const State& state) {
  Json members = Json::array(), units = Json::array();
  for (const Member& member : state.members)
    members.push_back({{"name", member.name}, {"token", member.token}});
  for (const Unit& unit : state.units) units.push_back(to_json(unit));
  const Json json{{"format", kFormat},
                  {"id", state.id},
                  {"units_made", state.units_made},
                  {"members", std::move(members)},
                  {"units", std::move(units)}};
  write_file_atomic(path, json.dump(1) + "\n");
}

}  // namespace frag::bridge
