// SPDX-License-Identifier: Apache-2.0
//
// The views Sort and Paint: a person's labels and strokes, and what fragtrain makes of them
// meanwhile. server/workbench/requests.md has the keys of the requests. Thread-safe.
#pragma once

#include <atomic>
#include <string>

#include "server/workbench/labels/strokes.h"
#include "server/workbench/project/project.h"
#include "server/workbench/tasks/assistant.h"

namespace frag::workbench {

class Labelling {
 public:
  // `project` must outlive it.
  explicit Labelling(Project& project);

  // All images of the folder, with the classes, labels and strokes so far.
  Json describe();
  // These store a change, and return all of that but the images.
  Json change_class(const Json& asked);
  Json label(const Json& asked, const std::string& person);
  Json paint(const Json& asked, const std::string& person);

  // As Assistant::ask().
  Json sorting();
  Json preview(const Json& question);
  void stop_if_starting();
  // Before a task. It also ends a painter that holds the features of a slide, about a gigabyte.
  void make_room();
  // Ends both commands, and removes their copies of the images.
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
