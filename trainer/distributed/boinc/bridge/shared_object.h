// SPDX-License-Identifier: Apache-2.0
//
// Reads and edits the dependencies of an ELF program or library (64 bits, little-endian) in memory.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <vector>

namespace frag::bridge {

// All methods throw Errc::bad_input if the file is damaged or has another format.
class SharedObject {
 public:
  using Choice = std::function<bool(const std::string& library)>;

  explicit SharedObject(const std::filesystem::path& path);
  SharedObject(std::filesystem::path path, std::string bytes);  // the path is only for errors

  const std::string& bytes() const { return bytes_; }

  // The file stripped to what the loader reads: without debug symbols and the table of sections.
  std::string loaded_bytes() const;

  // The libraries that the file depends on directly (DT_NEEDED), by names such as "libz.so.1".
  std::vector<std::string> needed() const;

  // Removes the dependencies on the `chosen` libraries, whose functions then have the address 0
  // (see absent_library.h). Changes only the loader's tables, and nothing if none is needed.
  void stop_needing(const Choice& chosen);

 private:
  // The file offsets of a section and its header; `size` is 0 if the file lacks the section.
  struct Table {
    std::uint64_t header = 0, offset = 0, size = 0;
  };
  struct Versions;

  void find_tables();
  void weaken_imports();
  std::vector<Versions> drop_versions(const Choice& chosen);
  std::vector<Versions> read_versions() const;
  void write_versions(std::vector<Versions> libraries);
  void drop_libraries(const Choice& chosen, std::size_t with_versions);
  std::string text_at(std::uint64_t offset) const;

  [[noreturn]] void throw_damaged() const;
  void expect_inside(std::uint64_t offset, std::uint64_t size) const;
  template <class T>
  T read(std::uint64_t offset) const;
  template <class T>
  std::vector<T> read(const Table& table) const;
  template <class T>
  void write(std::uint64_t offset, const T* values, std::size_t count);

  std::filesystem::path path_;
  std::string bytes_;
  Table dynamic_, texts_, symbols_, symbol_versions_, needed_versions_;
};

}  // namespace frag::bridge
