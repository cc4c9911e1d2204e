// SPDX-License-Identifier: Apache-2.0
#include "trainer/study/assignment.h"

#include <algorithm>
#include <list>
#include <map>
#include <optional>
#include <set>

#include "frag/error.h"
#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/ingest/read/group_rule.h"
#include "libfrag/ingest/read/old_sources.h"
#include "libfrag/labels/image_table.h"
#include "libfrag/labels/scan_notes.h"
#include "libfrag/labels/tables/label_table.h"
#include "libfrag/labels/tables/table_cells.h"
#include "trainer/study/design_table.h"

namespace frag::trainer::studies {
namespace {

constexpr const char* kEveryImage = "all";
constexpr const char* kOfAnswer = "(?P<folders>";  // begins the expressions that end a question

// An expression for `count` folders, above which the image has `below` more.
std::string expression_of_folders(std::size_t count, std::size_t below) {
  const auto times = [](std::size_t n) {
    return n == 0 ? "" : "(?:/[^/]+){" + std::to_string(n) + "}";
  };
  return kOfAnswer + ("[^/]+" + times(count - 1) + ")" + times(below) + "/[^/]*$");
}

// One of --factor. Without an expression, it is a column of the table, or else a folder.
struct StatedFactor {
  explicit StatedFactor(const std::string& text)
      : title(text.substr(0, text.find('='))),
        rule(text.substr(std::min(text.size(), title.size() + 1))) {}

  std::string title;
  GroupRule rule;
};

class Assignment {
 public:
  Assignment(const std::vector<StudyImage>& images, const StudyOptions& options)
      : options_(options), of_specimen_(options.specimen), of_condition_(options.condition) {
    std::vector<const GroupRule*> rules{&of_specimen_, &of_condition_};
    std::vector<std::string> plain;
    for (const StatedFactor& factor : factors_) {
      rules.push_back(&factor.rule);
      if (!factor.rule.is_given()) plain.push_back(factor.title);
    }
    check_factors();
    std::set<std::string> files;
    for (const StudyImage& image : images) {
      files.insert(file_of(image));
      if (!image.left_out.empty()) continue;
      levels_ = std::max(levels_, folders_of(image).size());
      for (const GroupRule* rule : rules) {
        if (rule->group_if_any(image.name)) fits_names_.emplace(rule, image.result);
      }
    }
    warn_of_unused({{"columns", !options.columns.empty() && options.table.empty()}},
                   "there is no table");
    if (!options.table.empty()) {
      require_design(files);
      table_.emplace(options, plain, std::vector(files.begin(), files.end()));
    } else {
      folders_of_factors_ = plain.size();
    }
    const bool lists_specimens = table_ && table_->has_specimens(),
               lists_conditions = table_ && table_->has_conditions();
    if ((lists_specimens && of_specimen_.is_given()) ||
        (lists_conditions && of_condition_.is_given()))
      throw Error(Errc::usage,
                  "both the table and an expression name the specimens, or the conditions; leave "
                  "out the expression");
    const bool is_stated = lists_specimens || of_specimen_.is_given();
    knows_specimens_ = is_stated || levels_ > 0;
    levels_ = is_stated
                  ? 0
                  : std::min<std::size_t>(
                        levels_,
                        lists_conditions || of_condition_.is_given() || !factors_.empty() ? 1 : 2);
    require_fit(of_specimen_, "specimen", images);
    require_fit(of_condition_, "condition", images);
    for (const StatedFactor& factor : factors_) require_fit(factor.rule, "factor", images);
  }

  void assign(StudyImage& image) {
    const std::vector<std::string> folders = folders_of(image);
    if (folders.size() < levels_ + folders_of_factors_)
      throw Error(
          Errc::bad_input,
          file_of(image) +
              (folders_of_factors_ > 0
                   ? " lacks a folder for each factor and for its specimen; give <factor "
                     "TITLE=EXPRESSION> or <table>"_spelled
                   : " lies in fewer folders than other images, so its specimen is unclear; give " +
                         rules()));
    image.specimen = levels_ > 0 ? folders.back() : found_by(of_specimen_, image);
    image.condition = levels_ > 1 ? folders[folders.size() - 2] : found_by(of_condition_, image);
    if (image.specimen.empty() || image.condition.empty())
      throw Error(Errc::bad_input, "an expression finds nothing in " + in_quotes(image.name));
    std::size_t next = folders.size() - levels_ - folders_of_factors_;
    for (const StatedFactor& factor : factors_) {
      const bool is_given = factor.rule.is_given();
      image.levels.push_back(is_given ? found_by(factor.rule, image)
                             : table_ ? ""
                                      : folders[next++]);
      if (is_given && image.levels.back().empty())
        throw Error(Errc::bad_input, "an expression finds nothing in " + in_quotes(image.name));
    }
    if (!factors_.empty()) image.condition = join(image.levels, "/");
    const std::string file = file_of(image);
    if (table_) table_->assign(image, file);
    if (specimens_of_files_.try_emplace(file, image.specimen).first->second != image.specimen)
      divided_file_ = file;
  }

  // WT/drug/mouse1 and KO/drug/mouse1 may be two mice. They stay apart unless the user has named
  // the specimens.
  void treat_namesakes(std::vector<StudyImage>& images) const {
    warn_of_folders_above_factors(images);
    if (levels_ == 0) return warn_of_stated_namesakes(images);
    std::map<std::pair<std::string, std::string>, std::set<std::string>> of_specimens;
    std::map<std::string, std::set<std::string>> of_conditions;
    std::size_t depth = SIZE_MAX;
    for (const StudyImage& image : images) {
      if (!image.left_out.empty()) continue;
      std::vector<std::string> folders = folders_of(image);
      depth = std::min(depth, folders.size());
      of_specimens[{image.condition, image.specimen}].insert(join(folders, "/"));
      folders.pop_back();
      if (levels_ > 1) of_conditions[image.condition].insert(join(folders, "/"));
    }
    const auto has_several = [](const auto& one) { return one.second.size() > 1; };
    const auto specimen = std::ranges::find_if(of_specimens, has_several);
    const auto condition = std::ranges::find_if(of_conditions, has_several);
    const bool would_pool = specimen != of_specimens.end();
    if (!would_pool && condition == of_conditions.end()) return;
    const std::string both = some_of(would_pool ? specimen->second : condition->second);
    const std::size_t shared = shared_folders(images), own = std::max(depth - shared, levels_);
    for (StudyImage& image : images) {
      std::vector<std::string> folders = folders_of(image);
      if (!would_pool || image.specimen.empty() || folders.size() < shared + levels_) continue;
      folders.erase(folders.begin(), folders.begin() + static_cast<std::ptrdiff_t>(shared));
      if (levels_ > 1) folders.pop_back();
      (levels_ > 1 ? image.condition : image.specimen) = join(folders, "/");
    }
    Notice question("namesakes", "the folders " + both + " have one name. " +
                                     (!would_pool   ? "They count as one condition"
                                      : levels_ > 1 ? "They count as different specimens, and all "
                                                      "folders above them as the condition"
                                                    : "They count as different specimens") +
                                     ", unless you say otherwise");
    const auto offer = [&](const std::string& text, const std::string& of_specimen,
                           const std::string& of_condition) {
      question.answers.push_back({text, {{"specimen", of_specimen}}});
      if (levels_ > 1) question.answers.back().settings.push_back({"condition", of_condition});
    };
    const std::string last = expression_of_folders(1, 0), above = expression_of_folders(1, 1);
    if (levels_ > 1)
      offer("each is a specimen, and all folders above it name its condition", last,
            expression_of_folders(own - 1, 1));
    offer(levels_ > 1 ? "each is a specimen, and only the folder above it is its condition"
                      : "each is a specimen",
          expression_of_folders(own, 0), above);
    if (would_pool) offer("folders of one name show the same specimen", last, above);
    if (levels_ > 1 && own > 2)
      offer("the last folders are parts of a specimen, which is the folder above them", above,
            expression_of_folders(own - 2, 2));
    if (levels_ > 1 && !table_) question.answers.push_back(answer_by_table());
    ask_or_warn(question);
  }

  // More than two columns make one factor.
  std::vector<std::string> titles() const {
    std::vector<std::string> all;
    all.reserve(factors_.size());
    for (const StatedFactor& factor : factors_) all.push_back(factor.title);
    if (all.empty() && table_) all = table_->titles_of_conditions();
    if (all.size() > 2) return {join(all, "/")};
    return all.empty() ? std::vector<std::string>{"Condition"} : all;
  }

  void tell_assumptions() const {
    if (table_) table_->warn_of_unused();
    if (!divided_file_.empty())
      tell_warning("the pages of one file, such as " + divided_file_ +
                   ", count as different specimens; if they show one, change <specimen>"_spelled);
    if (!knows_specimens_) {
      tell_warning({"no_specimens",
                    "nothing says which images show one specimen, so all count as one",
                    {"give " + rules()}});
    } else if (levels_ > 0) {
      tell_fact({"design_by_folders",
                 std::string("the folder of an image is taken as its specimen") +
                     (levels_ > 1 ? ", and the folder above that as its condition"
                      : folders_of_factors_ > 0
                          ? ", and the folders above that as its " + join(titles(), " and ")
                          : ""),
                 {"otherwise, give " + rules()}});
    }
  }

 private:
  void check_factors() const {
    if (factors_.empty()) return;
    if (of_condition_.is_given())
      throw Error(Errc::usage, "give either <condition> or <factor>"_spelled);
    const std::string &first = factors_.front().title, &last = factors_.back().title;
    if (factors_.size() > 2 || first.empty() || last.empty() ||
        (factors_.size() > 1 && first == last))
      throw Error(Errc::usage,
                  "a study has one or two factors, each with its own title; for more, join two of "
                  "them in one column of <table>"_spelled);
  }

  std::string rules() const {
    return "<specimen> and "_spelled +
           (factors_.empty() ? spelled("condition") : spelled("factor", "TITLE=EXPRESSION")) +
           ", or <table>"_spelled;
  }

  static std::vector<std::string> folders_of(const StudyImage& image) {
    std::vector<std::string> folders = split_text(normal_form(image.name), '/');
    folders.pop_back();
    std::erase_if(folders,
                  [](const std::string& one) { return one.empty() || one == "." || one == ".."; });
    return folders;
  }

  // The number of those with which the paths of all measured images begin.
  static std::size_t shared_folders(const std::vector<StudyImage>& images) {
    std::optional<std::vector<std::string>> shared;
    for (const StudyImage& image : images) {
      if (!image.left_out.empty()) continue;
      const std::vector<std::string> own = folders_of(image);
      if (!shared) shared = own;
      shared->erase(std::ranges::mismatch(*shared, own).in1, shared->end());
    }
    return shared ? shared->size() : 0;
  }

  // Below the name of its result, and without its page.
  std::string file_of(const StudyImage& image) const {
    return normal_form(options_.names[image.result] + "/" + file_of_source(image.name));
  }

  // As with the table of images, one that does not exist is written for the user to fill in.
  void require_design(const std::set<std::string>& files) const {
    const std::filesystem::path& table = options_.table;
    if (exists(table) || lower_extension(table.string()) != ".csv" ||
        !exists(absolute(table).parent_path()))
      return;
    ImageCells cells{{"path", "specimen", "condition", kNotUsed}};
    for (const std::string& file : files) cells.push_back({file, "", "", ""});
    write_file_atomic(table, csv_of_table(cells));
    throw Error(
        Errc::not_found,
        Notice("blank_table",
               table.string() + " did not exist, so it has been written with a row for each image",
               {"fill in the specimens and conditions, and run this command again"}));
  }

  // The name of its result counts only if the expression fits no name of an image in that result.
  std::string found_by(const GroupRule& rule, const StudyImage& image,
                       std::string* before = nullptr) const {
    if (!rule.is_given()) return kEveryImage;
    const bool fits = fits_names_.contains({&rule, image.result});
    return rule
        .group_if_any(fits ? image.name : options_.names[image.result] + "/" + image.name, before)
        .value_or("");
  }

  void require_fit(const GroupRule& rule, const char* option,
                   const std::vector<StudyImage>& images) const {
    std::set<std::string> others;
    for (const StudyImage& image : images) {
      if (image.left_out.empty() && found_by(rule, image).empty())
        others.insert(in_quotes(image.name));
    }
    if (!others.empty())
      throw Error(Errc::bad_input,
                  spelled(option) + " finds nothing in " + some_of(others) +
                      "; change the expression, or leave each image out with <exclude>"_spelled);
    if (rule.captures() > 1)
      tell_note("only one pair of brackets counts in " + spelled(option) +
                "; to join two parts of a name, put one pair around both");
  }

  void warn_of_folders_above_factors(const std::vector<StudyImage>& images) const {
    std::map<std::string, std::set<std::string>> paths;  // by condition
    for (const StudyImage& image : images) {
      if (!image.left_out.empty() || folders_of_factors_ == 0) continue;
      std::vector<std::string> folders = folders_of(image);
      folders.resize(folders.size() - levels_);
      std::set<std::string>& own = paths[image.condition];
      if (own.insert(join(folders, "/")); own.size() > 1)
        return tell_warning(
            {"namesakes",
             "the folders " + some_of(own) + " count as one condition",
             {"if they are two, give each level of folders its own <factor>"_spelled}});
    }
  }

  // An expression stands, but it may have missed a part of the names. What recurs before the
  // specimens, as a genotype or a plate does, is no running number.
  void warn_of_stated_namesakes(const std::vector<StudyImage>& images) const {
    if (!of_specimen_.is_given() || options_.specimen.starts_with(kOfAnswer)) return;
    std::map<std::pair<std::string, std::string>, std::map<std::string, std::string>> starts;
    std::map<std::string, std::set<std::string>> specimens;  // by the start of the name
    for (const StudyImage& image : images) {
      std::string before;
      if (!image.left_out.empty() || found_by(of_specimen_, image, &before).empty()) continue;
      starts[{image.condition, image.specimen}].emplace(before, image.name);
      specimens[before].insert(image.specimen);
    }
    for (auto& [specimen, own] : starts) {
      std::erase_if(own, [&](const auto& one) { return specimens[one.first].size() < 2; });
      if (own.size() < 2) continue;
      return tell_warning({"namesakes",
                           own.begin()->second + " and " + own.rbegin()->second +
                               " count as one specimen, " + in_quotes(specimen.second) +
                               ", although their folders or names begin differently",
                           {"if they are two, put that part into the brackets of {}",
                            {{"specimen"}, {"condition"}}}});
    }
  }

  const StudyOptions& options_;
  const GroupRule of_specimen_, of_condition_;
  const std::list<StatedFactor> factors_{options_.factors.begin(), options_.factors.end()};
  std::size_t folders_of_factors_ = 0;
  std::set<std::pair<const GroupRule*, std::size_t>> fits_names_;  // with the number of a result
  std::optional<DesignTable> table_;
  std::size_t levels_ = 0;  // of the folders above an image that name its specimen and condition
  bool knows_specimens_ = false;
  std::map<std::string, std::string> specimens_of_files_;
  std::string divided_file_;
};

}  // namespace

std::vector<std::string> assign_specimens(std::vector<StudyImage>& images,
                                          const StudyOptions& options) {
  Assignment assignment(images, options);
  for (StudyImage& image : images) {
    try {
      assignment.assign(image);
    } catch (const Error& error) {
      if (image.left_out.empty())
        throw Error(error.code(),
                    error.what() + (", or leave the image out with <exclude>"_spelled));
      image.specimen = image.condition = "";
    }
  }
  assignment.treat_namesakes(images);
  assignment.tell_assumptions();
  return assignment.titles();
}

}  // namespace frag::trainer::studies
