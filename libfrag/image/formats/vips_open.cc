// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/formats/vips_open.h"

#include <algorithm>
#include <cstring>
#include <string>

#include "libfrag/base/error.h"
#include "libfrag/image/vips_session.h"

namespace frag {
namespace {

// A read position in a part of a file, for libvips.
struct Cursor {
  std::shared_ptr<const FileReader> file;
  std::int64_t offset = 0;  // of the part
  std::int64_t count = 0;
  std::shared_ptr<DiskTrouble> trouble;
  std::int64_t at = 0;  // in [0, count]
};

// The next two are signal handlers of a VipsSourceCustom. Exceptions must not pass through C code.
gint64 read_at_cursor(VipsSourceCustom*, void* out, gint64 wanted, void* data) {
  auto& cursor = *static_cast<Cursor*>(data);
  try {
    const std::int64_t count = std::clamp<std::int64_t>(cursor.count - cursor.at, 0, wanted);
    if (count == 0) return 0;
    const std::string bytes = cursor.file->read(
        static_cast<std::uint64_t>(cursor.offset + cursor.at), static_cast<std::uint64_t>(count));
    std::memcpy(out, bytes.data(), bytes.size());
    cursor.at += count;
    return count;
  } catch (...) {
    cursor.trouble->failure = std::current_exception();
    return -1;
  }
}

gint64 seek_cursor(VipsSourceCustom*, gint64 to, int whence, void* data) {
  auto& cursor = *static_cast<Cursor*>(data);
  const std::int64_t from = whence == SEEK_SET ? 0 : whence == SEEK_CUR ? cursor.at : cursor.count;
  // Offsets in a TIFF are untrusted and have up to 64 bits.
  if (to > cursor.count || to < -cursor.count || from + to < 0 || from + to > cursor.count)
    return -1;
  cursor.at = from + to;
  return cursor.at;
}

vips::VSource part_source(const VipsInput& input, const std::shared_ptr<DiskTrouble>& trouble) {
  VipsSourceCustom* source = vips_source_custom_new();
  const vips::VSource held(VIPS_SOURCE(source));
  auto* cursor = new Cursor{input.file, static_cast<std::int64_t>(input.offset),
                            static_cast<std::int64_t>(input.count), trouble};
  // From here on, the source owns the cursor.
  g_object_set_data_full(G_OBJECT(source), "frag-cursor", cursor,
                         [](void* held_cursor) { delete static_cast<Cursor*>(held_cursor); });
  g_signal_connect(source, "seek", G_CALLBACK(seek_cursor), cursor);
  g_signal_connect(source, "read", G_CALLBACK(read_at_cursor), cursor);
  return held;
}

// Runs a libvips loader by its name.
class Loader {
 public:
  explicit Loader(const char* name) : operation_(vips_operation_new(name)) {
    if (operation_ == nullptr) throw vips::VError();
  }
  ~Loader() {
    vips_object_unref_outputs(VIPS_OBJECT(operation_));
    g_object_unref(operation_);
  }
  Loader(const Loader&) = delete;
  Loader& operator=(const Loader&) = delete;

  template <class Value>
  void set(const char* name, Value value) {
    g_object_set(operation_, name, value, nullptr);
  }
  VipsPicture run() {
    if (vips_cache_operation_buildp(&operation_) != 0) throw vips::VError();
    VipsImage* image = nullptr;
    int flags = 0;
    g_object_get(operation_, "out", &image, "flags", &flags, nullptr);
    return {vips::VImage(image), (flags & VIPS_FOREIGN_PARTIAL) != 0, nullptr};
  }

 private:
  VipsOperation* operation_;
};

void set_part(Loader& loader, const VipsLoader& options, const VipsPart& part) {
  if (options.page_option != nullptr) loader.set(options.page_option, part.page);
  if (options.level_option != nullptr) loader.set(options.level_option, part.level);
  if (options.subifd_option != nullptr) loader.set(options.subifd_option, part.subifd);
}

VipsPicture open_as(const VipsInput& input, const VipsPart& part, VipsAccess access,
                    const std::shared_ptr<DiskTrouble>& trouble) {
  Loader loader(input.format->vips.operation);
  if (!input.slide.empty()) {
    loader.set("filename", input.slide.c_str());
  } else if (input.file) {
    loader.set("source", part_source(input, trouble).get_source());
  } else {
    loader.set("source",
               vips::VSource::new_from_memory(input.bytes.data(), input.bytes.size()).get_source());
  }
  set_part(loader, input.format->vips, part);
  loader.set("fail_on", VIPS_FAIL_ON_ERROR);
  loader.set("access", access);
  return loader.run();
}

}  // namespace

bool has_loader(const VipsLoader& loader) {
  start_vips();
  return vips_type_find("VipsOperation", loader.operation) != 0;
}

void VipsPicture::rethrow_trouble() const {
  if (trouble && trouble->failure) std::rethrow_exception(trouble->failure);
}

VipsPicture open_picture(const VipsInput& input, const VipsPart& part, VipsAccess access) {
  const auto trouble = std::make_shared<DiskTrouble>();
  try {
    VipsPicture picture = open_as(input, part, access, trouble);
    picture.trouble = trouble;
    return picture;
  } catch (const vips::VError&) {
    if (trouble->failure) std::rethrow_exception(trouble->failure);
    const Format& format = *input.format;
    if (has_loader(format.vips)) throw;
    throw Error(Errc::bad_input, std::string("this libvips cannot read the format ") + format.name +
                                     "; " + format.way_out);
  }
}

}  // namespace frag
