// SPDX-License-Identifier: Apache-2.0
//
// The tables are described in elf(5) and in "Symbol Versioning" of the Linux Standard Base.
#include "trainer/distributed/boinc/bridge/shared_object.h"

#include <elf.h>

#include <algorithm>
#include <cstring>

#include "libfrag/base/error.h"
#include "libfrag/base/file.h"

namespace frag::bridge {

// The versions of symbols that are needed from one library.
struct SharedObject::Versions {
  Elf64_Verneed head;
  std::vector<Elf64_Vernaux> versions;
};

void SharedObject::throw_damaged() const {
  throw Error(Errc::bad_input, path_.string() + " is damaged; install it again");
}

void SharedObject::expect_inside(std::uint64_t offset, std::uint64_t size) const {
  if (offset > bytes_.size() || size > bytes_.size() - offset) throw_damaged();
}

template <class T>
T SharedObject::read(std::uint64_t offset) const {
  expect_inside(offset, sizeof(T));
  T value;
  std::memcpy(&value, &bytes_[offset], sizeof(T));
  return value;
}

template <class T>
std::vector<T> SharedObject::read(const Table& table) const {
  std::vector<T> values;
  for (std::uint64_t at = 0; at < table.size; at += sizeof(T))
    values.push_back(read<T>(table.offset + at));
  return values;
}

template <class T>
void SharedObject::write(std::uint64_t offset, const T* values, std::size_t count) {
  expect_inside(offset, count * sizeof(T));
  std::copy_n(reinterpret_cast<const char*>(values), count * sizeof(T), &bytes_[offset]);
}

SharedObject::SharedObject(const std::filesystem::path& path)
    : SharedObject(path, read_file(path)) {}

SharedObject::SharedObject(std::filesystem::path path, std::string bytes)
    : path_(std::move(path)), bytes_(std::move(bytes)) {
  if (bytes_.starts_with(ELFMAG "\2\1")) find_tables();  // ELFCLASS64, ELFDATA2LSB
  if (dynamic_.size == 0)
    throw Error(Errc::bad_input, path_.string() + " is not a shared object of 64 bits");
}

void SharedObject::find_tables() {
  const auto file = read<Elf64_Ehdr>(0);
  const auto table_at = [&](std::uint32_t number) {
    const std::uint64_t header = file.e_shoff + number * sizeof(Elf64_Shdr);
    const auto section = read<Elf64_Shdr>(header);
    expect_inside(section.sh_offset, section.sh_size);
    return Table{header, section.sh_offset, section.sh_size};
  };
  for (std::uint32_t number = 0; number < file.e_shnum; ++number) {
    const auto section = read<Elf64_Shdr>(file.e_shoff + number * sizeof(Elf64_Shdr));
    if (section.sh_type == SHT_DYNAMIC) {
      dynamic_ = table_at(number);
      texts_ = table_at(section.sh_link);
    }
    if (section.sh_type == SHT_DYNSYM) symbols_ = table_at(number);
    if (section.sh_type == SHT_GNU_versym) symbol_versions_ = table_at(number);
    if (section.sh_type == SHT_GNU_verneed) needed_versions_ = table_at(number);
  }
}

std::string SharedObject::text_at(std::uint64_t offset) const {
  expect_inside(texts_.offset, offset);
  return bytes_.c_str() + texts_.offset + offset;
}

std::string SharedObject::loaded_bytes() const {
  auto file = read<Elf64_Ehdr>(0);
  const Table segments{.offset = file.e_phoff, .size = file.e_phnum * sizeof(Elf64_Phdr)};
  std::uint64_t end = std::max(sizeof file, segments.offset + segments.size);
  for (const Elf64_Phdr& segment : read<Elf64_Phdr>(segments)) {
    expect_inside(segment.p_offset, segment.p_filesz);
    end = std::max(end, segment.p_offset + segment.p_filesz);
  }
  file.e_shoff = file.e_shnum = file.e_shstrndx = 0;
  std::string loaded = bytes_.substr(0, end);
  std::memcpy(loaded.data(), &file, sizeof file);
  return loaded;
}

std::vector<std::string> SharedObject::needed() const {
  std::vector<std::string> names;
  for (const Elf64_Dyn& entry : read<Elf64_Dyn>(dynamic_))
    if (entry.d_tag == DT_NEEDED) names.push_back(text_at(entry.d_un.d_val));
  return names;
}

void SharedObject::stop_needing(const Choice& chosen) {
  if (std::ranges::none_of(needed(), chosen)) return;
  weaken_imports();
  const std::vector<Versions> kept = drop_versions(chosen);
  write_versions(kept);
  drop_libraries(chosen, kept.size());
}

// The loader binds a weak import like any other, but accepts that no library defines it.
void SharedObject::weaken_imports() {
  auto symbols = read<Elf64_Sym>(symbols_);
  for (Elf64_Sym& symbol : symbols) {
    if (symbol.st_shndx == SHN_UNDEF && ELF64_ST_BIND(symbol.st_info) == STB_GLOBAL)
      symbol.st_info = ELF64_ST_INFO(STB_WEAK, ELF64_ST_TYPE(symbol.st_info));
  }
  write(symbols_.offset, symbols.data(), symbols.size());
}

// The imports from the chosen libraries lose their versions. Returns the other libraries.
std::vector<SharedObject::Versions> SharedObject::drop_versions(const Choice& chosen) {
  auto of_symbols = read<Elf64_Versym>(symbol_versions_);
  std::vector<Versions> kept;
  for (const Versions& library : read_versions()) {
    if (!chosen(text_at(library.head.vn_file))) {
      kept.push_back(library);
      continue;
    }
    for (const Elf64_Vernaux& version : library.versions)
      std::ranges::replace(of_symbols, version.vna_other, Elf64_Versym{VER_NDX_GLOBAL});
  }
  write(symbol_versions_.offset, of_symbols.data(), of_symbols.size());
  return kept;
}

// The table is a linked list of libraries, each with a linked list of its versions.
std::vector<SharedObject::Versions> SharedObject::read_versions() const {
  std::vector<Versions> libraries;
  if (needed_versions_.size == 0) return libraries;
  std::uint64_t size = 0;
  for (std::uint64_t at = needed_versions_.offset;; at += libraries.back().head.vn_next) {
    Versions& library = libraries.emplace_back(Versions{read<Elf64_Verneed>(at), {}});
    // Lists that overlap would take any memory, and be written back over the next table.
    size += sizeof(Elf64_Verneed) + library.head.vn_cnt * sizeof(Elf64_Vernaux);
    if (size > needed_versions_.size) throw_damaged();
    std::uint64_t next = at + library.head.vn_aux;
    while (library.versions.size() < library.head.vn_cnt)
      next += library.versions.emplace_back(read<Elf64_Vernaux>(next)).vna_next;
    if (library.head.vn_next == 0) return libraries;
  }
}

void SharedObject::write_versions(std::vector<Versions> libraries) {
  if (needed_versions_.size == 0) return;
  std::uint64_t at = needed_versions_.offset;
  for (Versions& library : libraries) {
    auto& [head, versions] = library;
    const auto size = static_cast<Elf64_Word>(sizeof head + versions.size() * sizeof versions[0]);
    head.vn_aux = sizeof head;
    head.vn_next = &library == &libraries.back() ? 0 : size;
    for (Elf64_Vernaux& version : versions)
      version.vna_next = &version == &versions.back() ? 0 : sizeof version;
    write(at, &head, 1);
    write(at + sizeof head, versions.data(), versions.size());
    at += size;
  }
  const auto count = static_cast<Elf64_Word>(libraries.size());
  write(needed_versions_.header + offsetof(Elf64_Shdr, sh_info), &count, 1);
}

void SharedObject::drop_libraries(const Choice& chosen, std::size_t with_versions) {
  auto entries = read<Elf64_Dyn>(dynamic_);
  const std::size_t count = entries.size();
  std::erase_if(entries, [&](const Elf64_Dyn& entry) {
    if (entry.d_tag == DT_NEEDED) return chosen(text_at(entry.d_un.d_val));
    return with_versions == 0 && (entry.d_tag == DT_VERNEED || entry.d_tag == DT_VERSYM);
  });
  for (Elf64_Dyn& entry : entries)
    if (entry.d_tag == DT_VERNEEDNUM) entry.d_un.d_val = with_versions;
  entries.resize(count);  // with DT_NULL, which ends the table
  write(dynamic_.offset, entries.data(), count);
}

}  // namespace frag::bridge
