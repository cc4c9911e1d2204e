// SPDX-License-Identifier: Apache-2.0
//
// A note, a warning or an error as data. A program reacts to its kind, and words its remedy in its
// own way: as an option, as an argument or as a control. The texts may change in any release.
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
  // An option of a command, or the argument of the same name.
  struct Setting {
    std::string option;   // without its dashes, as "pixel-size"
    std::string value{};  // empty if the user must choose it

    bool operator==(const Setting&) const = default;
  };

  std::string words{};              // the advice, in which {} stands for the settings; may be empty
  std::vector<Setting> settings{};  // any one of them helps

  bool operator==(const Remedy&) const = default;
};

struct Notice {
  // One of the answers to a question.
  struct Answer {
    std::string text{};                       // what it means
    std::vector<Remedy::Setting> settings{};  // all of them together say so

    bool operator==(const Answer&) const = default;
  };

  // Of no kind, so that it is only shown.
  Notice(std::string text = {});  // NOLINT(google-explicit-constructor): most are plain texts
  Notice(const char* text);       // NOLINT(google-explicit-constructor)
  Notice(std::string its_kind, std::string its_statement, Remedy its_remedy = {},
         std::map<std::string, double> its_figures = {});

  // The statement, and then the remedy and each answer as the options of a command.
  std::string text() const;
  // The same notice with these words before its statement, such as the name of a file.
  Notice after(const std::string& words) const;

  bool operator==(const Notice&) const = default;

  std::string kind;       // docs/reference/events.md lists them
  std::string statement;  // what is the case, without advice
  Remedy remedy;
  std::map<std::string, double> figures;
  std::vector<Answer> answers{};  // if it is a question
  std::string command{};          // to which the settings of an answer are added; may be empty
};

// The data behind lists of texts, such as the notes of a cut. A value.
class Notices {
 public:
  // Returns its text, for such a list.
  std::string add(const Notice& notice);
  void add_all(const Notices& more);

  // Of no kind if it has no data.
  Notice of(const std::string& text) const;
  const std::map<std::string, Notice>& by_text() const { return by_text_; }

 private:
  std::map<std::string, Notice> by_text_;
};

}  // namespace frag
