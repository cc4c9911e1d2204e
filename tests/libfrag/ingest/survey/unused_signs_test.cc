// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/survey/unused_signs.h"

#include <catch2/catch.hpp>
#include <map>
#include <set>

#include "frag/cut.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/folder.h"
#include "libfrag/ingest/survey/folder_survey.h"
#include "tests/support/support.h"

using namespace frag;
using namespace frag::test;
using Catch::Contains;

namespace {

using Cuts = std::vector<std::string>;

// A folder with 12 images in each of some folders. Each two of them are of one patient.
class Clinic {
 public:
  explicit Clinic(const std::string& folders) {
    for (const std::string& folder : split_text(folders, ' ')) {
      for (int i = 0; i < 12; ++i) {
        const std::string own = folder.substr(folder.rfind('/') + 1);
        names_.push_back(folder + "/" + own + "_" + std::to_string(names_.size()) + ".png");
        write_png(images() / names_.back(), noise_image(16, 16, 1, names_.size()));
      }
    }
  }

  std::filesystem::path images() const { return dir_ / "images"; }

  // In `row`, F is the file's name, C its folder, A and B the words of that, N its number, P its
  // patient and S a split.
  void write_table(const std::string& file, const std::string& header, const std::string& row,
                   std::size_t first = 0) const {
    std::string text = header + "\n";
    for (std::size_t i = first; i < names_.size(); ++i) {
      const std::filesystem::path path = names_[i];
      const std::string folder = path.parent_path().filename();
      const std::vector<std::string> words = split_text(folder + "_", '_');
      const std::map<char, std::string> cells{{'F', path.filename()},
                                              {'C', folder},
                                              {'A', words[0]},
                                              {'B', words[1]},
                                              {'N', std::to_string(i)},
                                              {'P', "p" + std::to_string(i % 6 + i / 12 * 6)},
                                              {'S', i % 6 < 2 ? "test" : "train"}};
      for (const char c : row) text += cells.contains(c) ? cells.at(c) : std::string(1, c);
      text += "\n";
    }
    write_text(images() / file, text);
  }

  FolderSurvey survey(const std::vector<KeyText>& keys = {}, bool is_local = true) const {
    return survey_folder(images(), AskedRecipe({}, keys),
                         {.unused = UnusedScope{.is_local = is_local}});
  }

  // The classes, the number of groups, and the folders that lie in one split if one is the test.
  std::string cut_with(const std::vector<KeyText>& keys) const {
    CutRequest request{
        .images = images(), .dataset = dir_ / "set", .keys = {{"fit", "whole"}}, .survey = true};
    std::filesystem::remove_all(request.dataset);
    for (const KeyText& key : keys) {
      if (key.first == "groups") request.groups = key.second;
      if (key.first != "groups") request.keys.push_back(key);
    }
    cut(request);
    const DatasetFolder folder(request.dataset);
    std::set<std::string> groups;
    std::map<std::string, std::set<std::string>> splits;  // by folder
    for (const Source& source : folder.catalog().sources()) {
      groups.insert(source.group);
      splits[source.name.substr(0, source.name.rfind('/'))].insert(source.split);
    }
    std::string text =
        join(folder.catalog().classes(), " ") + ", " + count_of(groups.size(), "group");
    for (const auto& [name, its] : splits) {
      if (its.size() == 1 && names_.back().contains("test/"))
        text += ", " + name + " in " + *its.begin();
    }
    return text;
  }

  // What each answer gives.
  Cuts answers(const std::vector<KeyText>& stated = {}) const {
    Cuts cuts;
    for (const Proposal& reading : survey(stated).readings) {
      CHECK_FALSE(std::ranges::contains(stated, reading.key, &KeyText::first));
      std::vector<KeyText> keys = stated;
      keys.emplace_back(reading.key, reading.value);
      keys.insert(keys.end(), reading.more.begin(), reading.more.end());
      const bool asks = reading.key != "groups" && !survey(keys).problem.empty();
      cuts.push_back(asks ? "a further question" : cut_with(keys));
    }
    return cuts;
  }

 private:
  TempDir dir_;
  std::vector<std::string> names_;
};

}  // namespace

TEST_CASE("a table that only adds the specimens to the folders is taken without a question") {
  const Clinic clinic("a b");
  clinic.write_table("t.csv", "file,label,patient", "F,C,P");
  CHECK(clinic.cut_with({}) == "a b, 12 groups");
  CHECK(clinic.cut_with({{"group", ""}}) == "a b, 24 groups");
  CHECK(clinic.answers({{"labels", "folder"}}) == Cuts{"a b, 12 groups", "a b, 24 groups"});
}

TEST_CASE("a table of specimens that cannot replace the folders is a question") {
  const Clinic clinic("a b");
  clinic.write_table("t.csv", "file,patient", "F,P");
  CHECK(clinic.answers() == Cuts{"a b, 12 groups", "a b, 24 groups"});
  CHECK_FALSE(std::ranges::contains(clinic.survey({}, false).readings, "groups", &Proposal::key));
  clinic.write_table("t.csv", "file,label,patient", "F,C,P", 1);
  CHECK(clinic.answers() == Cuts{"a b, 13 groups", "a b, 12 groups", "a b, 24 groups"});
  clinic.write_table("t.csv", "file,pid", "F,P");
  CHECK_THAT(clinic.survey().problem, Contains("\"pid\"") && Contains("the title specimen"));
}

TEST_CASE("the survey finds the columns that spell the names, also beside the folder") {
  const Clinic clinic("a_low a_high b");
  clinic.write_table("t.csv", "id,kind,grade,patient_id", "N,A,B,P");
  CHECK(clinic.cut_with({}) == "a_high a_low b, 18 groups");
  CHECK(clinic.cut_with({{"labels", "t.csv"}, {"columns", "class=kind"}}) == "a b, 18 groups");
  CHECK(clinic.cut_with({{"columns", "class=kind"}}) == "a b, 18 groups");
  std::filesystem::rename(clinic.images() / "t.csv", clinic.images() / "../t.csv");
  CHECK(clinic.answers() == Cuts{"a_high a_low b, 18 groups", "high low, 12 groups",
                                 "a b, 18 groups", "a_high a_low b, 36 groups"});
  CHECK(clinic.survey({}, false).problem.empty());
}

TEST_CASE("splits in an unused table are a question, unless the split is stated") {
  const Clinic clinic("a b");
  clinic.write_table("t.csv", "file,label,split", "F,C,S");
  CHECK(clinic.survey().readings.at(0).option() == "--labels t.csv");
  CHECK(clinic.answers().size() == 2);
  CHECK(clinic.survey({{"split", "80/20"}}).problem.empty());
  std::filesystem::remove(clinic.images() / "t.csv");
  write_text(clinic.images() / "train.txt", "a_0.png\na_1.png\nb_12.png\n");
  write_text(clinic.images() / "test.txt", "a_2.png\na_3.png\nb_13.png\n");
  CHECK_THAT(clinic.survey().problem, Contains("test.txt and train.txt"));
  CHECK(clinic.answers().size() == 1);
}

TEST_CASE("our own tables, and those without specimens or splits, are no question") {
  const auto [file, header, row] = GENERATE(table<std::string, std::string, std::string>(
      {{"t.csv", "file,label,width", "F,C,N"},
       {"t.csv", "file,group", "F,C"},
       {"t.csv", "file,sample", "F,sN"},
       {"set.frag.groups.csv", "source,group", "C/F,P"},
       {"../groups.csv", "source,group", "C/F,P"},
       {"../images.csv", "path,class,specimen,not_used_because", "C/F,C,P,"},
       {"../tested.csv", "id,source,group,truth,predicted", "N,C/F,P,C,C"},
       {"../found.csv", "image,group,class,unfamiliar", "C/F,P,C,1"}}));
  CAPTURE(file, header);
  const Clinic clinic("a b");
  clinic.write_table(file, header, row);
  CHECK(clinic.survey().problem.empty());
  CHECK(clinic.survey().proposals.empty());
}

TEST_CASE("a folder test without a folder train is a question") {
  CHECK(Clinic("a test").answers() == Cuts{"a test, 24 groups"});
  CHECK(Clinic("a b test").answers() == Cuts{"a b test, 36 groups", "a b, 24 groups"});
  CHECK(Clinic("a b test/a test/b").answers() ==
        Cuts{"a b, 48 groups, a in train, b in train, test/a in test, test/b in test",
             "a b test, 48 groups", "a b, 24 groups"});
  CHECK(Clinic("a b a/test b/test").answers() ==
        Cuts{"a b, 48 groups, a in train, a/test in test, b in train, b/test in test",
             "a b, 48 groups", "a b, 24 groups"});
  CHECK(Clinic("all/a all/b test/a test/b").answers().at(0) ==
        "a b, 48 groups, all/a in train, all/b in train, test/a in test, test/b in test");
  for (const char* folders : {"bus train", "invalid valid", "test/a test/b"})
    CHECK(Clinic(folders).survey().problem.empty());
}

TEST_CASE("if the folders of splits divide a patient, each answer still works") {
  const Clinic clinic("train/a train/b test/a test/b");
  clinic.write_table("t.csv", "file,label,patient", "F,C,CS");
  const Cuts cuts = clinic.answers();
  REQUIRE(cuts.size() == 3);
  CHECK_THAT(cuts[0], Contains("a b, 4 groups"));
  CHECK_THAT(cuts[1], Contains("a b, 4 groups"));
}

TEST_CASE("stated labels that would mix the folders of splits are a question") {
  const Clinic clinic("train/a train/b test/a test/b");
  const std::string apart = "test/a in test, test/b in test, train/a in train, train/b in train";
  CHECK(clinic.answers({{"labels", "/(?P<class>[ab])/"}}) == Cuts{"a b, 48 groups"});
  clinic.write_table("t.csv", "file,label", "F,C");
  CHECK(clinic.answers({{"labels", "t.csv"}}).at(0) == "a b, 48 groups, " + apart);
}
