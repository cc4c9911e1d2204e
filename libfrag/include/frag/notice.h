// SPDX-License-Identifier: Apache-2.0
//
// A note, a warning or an error as data. A program can react to the kind of a Notice, and show its
// remedy as an option, an argument or a control. The texts may change in any release.
//
//   catch (const frag::Error& error) {
//     if (error.notice().kind == "no_pixel_size") ask_for_the_pixel_size();
//   }
#pragma once

#include <map>
#include <string>
#include <vector>

namespace frag {

struct Remedy {
  // An option of a command, or the function argument of the same name, with a suggested value.
  struct Setting {
    std::string option;   // without its dashes, as "pixel-size"
    std::string value{};  // empty if the user must choose it

    bool operator==(const Setting&) const = default;
  };

  std::string words{};              // the advice, in which {} stands for the settings; may be empty
  std::vector<Setting> settings{};  // alternatives: any one of these settings helps

  bool operator==(const Remedy&) const = default;
};

struct Notice {
  // One possible answer to a Notice that asks the user a question.
  struct Answer {
    std::string text{};                       // the answer in words, for people
    std::vector<Remedy::Setting> settings{};  // the options to pass, all together, to answer so

    bool operator==(const Answer&) const = default;
  };

  // Makes a notice with an empty `kind`, which a program can show but not react to.
  Notice(std::string text = {});  // NOLINT(google-explicit-constructor): most are plain texts
  Notice(const char* text);       // NOLINT(google-explicit-constructor)
  Notice(std::string its_kind, std::string its_statement, Remedy its_remedy = {},
         std::map<std::string, double> its_figures = {});

  // Returns the whole message: the statement, then the remedy and each answer with their options.
  std::string text() const;
  // Returns a copy with `words`, such as the name of a file, put before the statement.
  Notice after(const std::string& words) const;

  bool operator==(const Notice&) const = default;

  std::string kind;       // a fixed identifier, or empty; docs/reference/events.md lists all
  std::string statement;  // what has happened or was found, without advice
  Remedy remedy;
  std::map<std::string, double> figures;  // the numbers in the statement, by name
  std::vector<Answer> answers{};          // the possible answers; empty unless it is a question
  std::string command{};  // the command line that an answer's options extend, if any
};

// Finds the Notice behind each text in a list of messages, such as the notes of a cut. Copyable.
class Notices {
 public:
  // Stores `notice` if it has a kind, and returns its text().
  std::string add(const Notice& notice);
  void add_all(const Notices& more);

  // Returns the stored notice with this text(), or else a notice of `text` with an empty kind.
  Notice of(const std::string& text) const;
  const std::map<std::string, Notice>& by_text() const { return by_text_; }

 private:
  std::map<std::string, Notice> by_text_;
};

}  // namespace frag
