// SPDX-License-Identifier: Apache-2.0
#include "libfrag/secure_aggregation/total.h"

#include <algorithm>
#include <cstring>
#include <deque>

#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "libfrag/base/text.h"

namespace frag::sums {
namespace {

constexpr std::size_t kWord = sizeof(std::uint64_t);
constexpr std::size_t kBlockWords = 1 << 15;

std::string_view view_of_words(std::span<const std::uint64_t> words) {
  return {reinterpret_cast<const char*>(words.data()), words.size_bytes()};
}

// A counted site's own seed, or a lost site's secret for the masks that it has with others.
Key revealed_secret(const Sum& sum, const Terms& terms, const std::string& site) {
  std::map<std::size_t, Key> shares;
  for (const auto& [helper, answer] : sum.of(Stage::reveal))
    shares[terms.place_of(helper)] = key_from_hex(answer.at(site).get<std::string>());
  return join_shares(shares);
}

class PartReader {
 public:
  PartReader(const std::filesystem::path& folder, std::string site)
      : site_(std::move(site)), file_(part_file(folder, site_)) {}

  void read_next(std::span<std::uint64_t> words) {
    file_.read_into(done_, reinterpret_cast<char*>(words.data()), words.size_bytes());
    digest_.update(view_of_words(words));
    done_ += words.size_bytes();
  }

  void check_rest(const Sum& sum) {
    digest_.update(file_.read(done_, file_.size() - done_));
    if (digest_.hex() != sum.of(Stage::parts).at(site_).at("digest").get<std::string>())
      throw Error(Errc::bad_input, "the part of " + site_ + " is damaged on the aggregator's disk");
  }

 private:
  std::string site_;
  FileReader file_;
  Xxh3 digest_;
  std::uint64_t done_ = 0;
};

}  // namespace

Part::Part(std::span<const std::int64_t> numbers, const Json& note) : masked_(numbers.size() + 1) {
  std::string text = json_text(note);
  text.resize((text.size() + kWord - 1) / kWord * kWord, ' ');
  const auto fits = [](std::int64_t one) {
    return one >= -kLargestNumber && one <= kLargestNumber;
  };
  if (text.size() > kMostNoteBytes || !std::ranges::all_of(numbers, fits))
    throw Error(Errc::internal, "a part of a sum has a number or a note that is too large");
  words_.reserve(masked_ + text.size() / kWord);
  words_.assign(numbers.begin(), numbers.end());
  words_.push_back(1);
  words_.resize(masked_ + text.size() / kWord);
  std::memcpy(&words_[masked_], text.data(), text.size());
}

std::string_view Part::bytes() const {
  return view_of_words(words_);
}

Json note_of_part(const std::filesystem::path& file, const Question& question) {
  const FileReader reader(file);
  const std::uint64_t numbers = bytes_of_numbers(question);
  if (reader.size() <= numbers || reader.size() > numbers + kMostNoteBytes) {
    throw Error(Errc::bad_input, "a part of " + question.title + " must have " +
                                     format_count(numbers) + " bytes of numbers and then a note");
  }
  Json note = parse_json(reader.read(numbers, reader.size() - numbers), "the note of the part");
  if (!note.is_object()) throw Error(Errc::bad_input, "the note of a part must be an object");
  return note;
}

std::vector<Mask> remaining_masks(const Sum& sum, const Terms& terms) {
  const auto keys_of = [&](const std::string& site) {
    return public_keys_from_json(sum.of(Stage::keys).at(site), sum.id, site);
  };
  std::vector<Mask> masks;
  for (const auto& [site, shares] : sum.of(Stage::shares)) {
    const Key secret = revealed_secret(sum, terms, site);
    const bool counts = sum.of(Stage::parts).contains(site);
    if (counts ? commitment_of(secret) != keys_of(site).commitment
               : public_key_of(secret) != keys_of(site).mask)
      throw Error(Errc::bad_input, "the revealed shares do not give the secret of " + site);
    if (counts) {
      masks.push_back({.seed = secret, .subtracted = true});
      continue;
    }
    // The masks that the lost site would have added cancel those of the others.
    for (const auto& [peer, part] : sum.of(Stage::parts))
      masks.push_back(mask_of_pair(sum.id, site, secret, peer, keys_of(peer).mask));
  }
  return masks;
}

std::string add_parts(const Sum& sum, const Terms& terms, const std::filesystem::path& folder,
                      const std::function<void(std::string_view)>& write) {
  const std::vector<Mask> masks = remaining_masks(sum, terms);
  std::deque<PartReader> readers;
  for (const auto& [site, part] : sum.of(Stage::parts)) readers.emplace_back(folder, site);
  const std::uint64_t length = sum.question.length;
  std::vector<std::uint64_t> total, part;
  Xxh3 digest;
  for (std::uint64_t first = 0; first <= length; first += kBlockWords) {
    total.assign(std::min<std::uint64_t>(kBlockWords, length + 1 - first), 0);
    part.resize(total.size());
    for (PartReader& reader : readers) {
      reader.read_next(part);
      std::ranges::transform(total, part, total.begin(), std::plus());
    }
    apply_masks(masks, first, total);
    const std::string_view bytes = view_of_words(total).substr(0, (length - first) * kWord);
    digest.update(bytes);
    write(bytes);
  }
  for (PartReader& reader : readers) reader.check_rest(sum);
  if (total.back() != readers.size())
    throw Error(Errc::bad_input, "the parts do not add up: a site has sent wrong numbers or masks");
  return digest.hex();
}

}  // namespace frag::sums
