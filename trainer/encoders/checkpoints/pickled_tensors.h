// SPDX-License-Identifier: Apache-2.0
//
// Which tensors a pickle of PyTorch describes: names, shapes, and where their numbers are.
//
// Pure functions; any thread.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace frag::trainer {

// A tensor's place in a storage, numbers that are kept apart from the pickle.
struct PickledTensor {
  std::string name;
  std::string storage;               // the name of that file
  std::string type;                  // of its numbers: "Float", "Half", "Long", ...
  std::int64_t offset = 0;           // of the first number, in numbers
  std::vector<std::int64_t> shape;   // none is negative
  std::vector<std::int64_t> stride;  // as many as the shape has; none is negative
};

struct Pickled {
  // Those of a state dict, or of the state dict in a checkpoint, in their order.
  std::vector<PickledTensor> tensors;
  // The types of all storages by their names, also of those for other tensors in a checkpoint.
  std::map<std::string, std::string> storages;
};

// Reads the pickle at the beginning of `rest`, and removes it there. Throws Errc::bad_input if it
// is damaged, would start a program, or has no tensors outside of objects.
Pickled take_tensors(std::string_view& rest);

// The same for a list of texts, and for a pickle whose content does not matter.
std::vector<std::string> take_texts(std::string_view& rest);
void skip_pickle(std::string_view& rest);

}  // namespace frag::trainer
