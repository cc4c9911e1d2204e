// SPDX-License-Identifier: Apache-2.0
#include "libfrag/dataset/recipe/path_rule.h"

#include <re2/re2.h>

#include <array>

#include "libfrag/base/error.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/dataset/recipe/label_key_error.h"

namespace frag {
namespace {

enum Part { kClassPart, kGroupPart, kSplitPart, kParts };
constexpr std::array<std::string_view, kParts> kPartNames = {"class", "group", "split"};

}  // namespace

struct PathRule::Impl {
  explicit Impl(const std::string& text) : expression(normal_form(text), RE2::Quiet) {}

  RE2 expression;
  std::array<std::size_t, kParts> capture{};  // capture number of each part, 0 for none
};

PathRule::PathRule(const std::string& expression) : impl_(std::make_unique<Impl>(expression)) {
  const auto fail = [&expression](const std::string& why) {
    throw LabelKeyError("expression", "= \"" + expression + "\" " + why);
  };
  if (!impl_->expression.ok()) fail("is not a regular expression: " + impl_->expression.error());
  const auto& named = impl_->expression.NamedCapturingGroups();
  for (const auto& [name, number] : named) {
    bool known = false;
    for (std::size_t part = 0; part < kParts; ++part) {
      if (name != kPartNames[part]) continue;
      impl_->capture[part] = static_cast<std::size_t>(number);
      known = true;
    }
    if (!known) fail("captures \"" + name + "\"; the possible captures are class, group and split");
  }
  if (named.empty()) {
    fail("has no named capture; add one as in (?P<class>[^/]+) or (?P<group>patient-\\d+)");
  }
}
PathRule::~PathRule() = default;

bool PathRule::captures_class() const {
  return impl_->capture[kClassPart] != 0;
}

std::optional<PathParts> PathRule::match(std::string_view name) const {
  const RE2& expression = impl_->expression;
  std::vector<re2::StringPiece> found(
      static_cast<std::size_t>(expression.NumberOfCapturingGroups()) + 1);
  const std::string path = normal_form(name);
  const re2::StringPiece text(path);
  if (!expression.Match(text, 0, text.size(), RE2::UNANCHORED, found.data(),
                        static_cast<int>(found.size()))) {
    return std::nullopt;
  }
  const auto part = [&](Part which) {
    const std::size_t capture = impl_->capture[which];
    return capture == 0 ? std::string() : std::string(found[capture].data(), found[capture].size());
  };
  PathParts parts{part(kClassPart), part(kGroupPart), part(kSplitPart)};
  const bool no_class = impl_->capture[kClassPart] != 0 && parts.class_name.empty();
  const bool no_group = impl_->capture[kGroupPart] != 0 && parts.group.empty();
  if (no_class || no_group) return std::nullopt;
  return parts;
}

std::optional<std::string> split_named(std::string_view text) {
  if (text.starts_with("fold")) {
    const auto number = parse_integer(text.substr(4));
    // Leading zeros are refused: fold07 would be a different split than fold7.
    const bool is_fold =
        number && *number >= 0 && *number < 100 && text.substr(4) == std::to_string(*number);
    return is_fold ? std::optional(std::string(text)) : std::nullopt;
  }
  static const RE2 kUsual(
      R"((?i)(?:(?:images?|imgs?|data(?:set)?)[-_ ]*)?)"
      R"((?:(train(?:ing)?)|(val(?:id(?:ation)?)?|dev)|(test(?:ing)?)))"
      R"((?:[-_ ]*(?:sets?|images?|imgs?|data(?:set)?|samples?|split|crops?))?[-_ ]*\d*)");
  if (text == "imagesTr" || text == "imagesTs")  // nnU-Net
    return text == "imagesTr" ? "train" : "test";
  std::string train, val, test;
  if (!RE2::FullMatch(re2::StringPiece(text.data(), text.size()), kUsual, &train, &val, &test))
    return std::nullopt;
  return !train.empty() ? "train" : !val.empty() ? "val" : "test";
}

}  // namespace frag
