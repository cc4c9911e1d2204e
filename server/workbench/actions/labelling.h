// SPDX-License-Identifier: Apache-2.0
//
// The views Labels and Paint: a person's labels and strokes, and fragtrain's live proposals for
// them. server/workbench/requests.md has the keys of the requests. Thread-safe.
#pragma once

#include <atomic>
#include <string>

#include "server/workbench/labels/strokes.h"
#include "server/workbench/project/project.h"
#include "server/workbench/tasks/assistant.h"

namespace frag::workbench {

class Labelling {
 public:
  explicit Labelling(Project& project);  // `project` must outlive this object

  // Returns the labelling state (settings, classes, labels, strokes) and the names of all `images`.
  Json describe();
  // change_class() adds, renames or removes a class, label() stores labels of images, and paint()
  // draws or undoes a stroke. Each returns the new state, as describe() does but without `images`.
  Json change_class(const Json& asked);
  Json label(const Json& asked, const std::string& person);
  Json paint(const Json& asked, const std::string& person);

  // sorting() asks `fragtrain sort` for proposed labels, and preview() asks `fragtrain paint` for
  // the map of one image. Both answer as Assistant::ask().
  Json sorting();
  Json preview(const Json& question);
  void stop_if_starting();  // ends `sort` and `paint` if they are not ready yet
  // Frees resources before a task: ends `sort` and `paint` if they are still starting, and `paint`
  // also if it holds the features of a slide, about a gigabyte.
  void make_room();
  // Ends `fragtrain sort` and `fragtrain paint`, and deletes their copies of the images.
  void forget_images();

 private:
  Json state();
  void use_own(const char* kind);
  void rename_class(const std::string& own, const std::string& from, const std::string& to);
  void remove_class(const std::string& own, const std::string& name);
  AssistantPlan plan(const Settings& settings, const char* name);

  Project& project_;
  Brush brush_;
  Assistant sorter_, painter_;
  std::atomic<bool> has_shown_slide_ = false;
};

}  // namespace frag::workbench
