// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/cut/cut.h"

#include <oneapi/tbb/parallel_pipeline.h>

#include <algorithm>
#include <functional>
#include <memory>
#include <set>
#include <utility>

#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/processors.h"
#include "libfrag/base/progress.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/dataset/folder.h"
#include "libfrag/dataset/image_places.h"
#include "libfrag/dataset/layout.h"
#include "libfrag/dataset/mixed_scales.h"
#include "libfrag/dataset/user_record.h"
#include "libfrag/ingest/cut/cut_report.h"
#include "libfrag/ingest/cut/existing.h"
#include "libfrag/ingest/cut/new_companions.h"
#include "libfrag/ingest/cut/revision.h"
#include "libfrag/ingest/cut/table_builder.h"
#include "libfrag/ingest/cut/update.h"
#include "libfrag/ingest/cut/withdrawn_filter.h"
#include "libfrag/ingest/groups/arrivals.h"
#include "libfrag/ingest/groups/group_notes.h"
#include "libfrag/ingest/read/channel_files.h"
#include "libfrag/ingest/read/early_split.h"
#include "libfrag/ingest/read/label_notes.h"
#include "libfrag/ingest/read/old_sources.h"
#include "libfrag/ingest/read/remarks.h"
#include "libfrag/ingest/read/tile_notes.h"
#include "libfrag/ingest/split/found_groups.h"
#include "libfrag/ingest/split/moved_splits.h"
#include "libfrag/ingest/split/splits.h"
#include "libfrag/ingest/store/journal.h"
#include "libfrag/ingest/store/new_version.h"
#include "libfrag/ingest/store/resume.h"
#include "libfrag/ingest/store/staging.h"
#include "libfrag/ingest/store/store_repack.h"
#include "libfrag/labels/labels.h"
#include "libfrag/labels/scan_notes.h"

namespace frag {
namespace {

namespace fs = std::filesystem;

fs::path file_beside(const fs::path& dataset, const char* ending) {
  return (dataset.has_filename() ? dataset : dataset.parent_path()).string() + ending;
}

// The dataset's own recipe if there is one, with what the options say about the dataset.
Recipe recipe_of(const CutOptions& options, const DatasetFolder* old) {
  if (old == nullptr) return options.recipe;
  Recipe recipe = recipe_of_version(*old);
  if (!options.recipe.about.empty()) recipe.about = options.recipe.about;
  return recipe;
}

class Cutter {
 public:
  // For a new dataset, or with `old` and `update` for the next version of one.
  explicit Cutter(const CutOptions& options, const DatasetFolder* old = nullptr,
                  const UpdateOptions* update = nullptr)
      : options_(options),
        old_(old),
        update_(update),
        recipe_(recipe_of(options, old)),
        angles_(old != nullptr ? old->catalog().angles() : recipe_.make_angles()),
        scan_(scan_for_split(options.images, recipe_,
                             old != nullptr && update->as_cut ? nullptr : old, compares())),
        builder_(recipe_, angles_, options, old),
        withdrawn_(options),
        comparison_(
            options.dataset, old,
            {{scan_, {recipe_, angles_, Storage::copy, options.whole_bytes, builder_.decoder()}}}) {
    for (const Notice& one : scan_.notes) note(one);
    note(note_on_unlisted(scan_));
    if (old == nullptr && !options.replaces_any) require_replaceable(options.dataset, scan_.files);
    for (const PassedOver& passed : scan_.passed) report_.add_left_out(passed.name, passed.text);
    for (const LeftOut& left : scan_.left_out) {
      report_.add_left_out(left.name, left.why.text());
      if (left.reason != LeftOutFor::unlisted) skip(left.name, left.why);
      if (is_fault(left.reason) && options.on_bad_image == OnBadImage::stop)
        throw Error(Errc::bad_input, left.why.after(left.name + ": "));
    }
    if (old == nullptr) {
      checked_.emplace(options.dataset);
    } else {
      withdrawn_.admit(update->admit, scan_);
      revision_.emplace(*old, *update, scan_);
    }
    choose_jobs();
    if (old != nullptr) return;
    explain_groups(scan_, [this] { require_possible_split(scan_.files, recipe_); });
    note(note_on_shares(recipe_.split));
  }

  CutResult make_dataset() {
    record_place(PlaceKind::dataset, options_.dataset);
    Staging staging(options_.dataset, fs::exists(options_.dataset) ? Staging::Target::replaced
                                                                   : Staging::Target::fresh);
    resumable(staging, [&] {
      read_all(staging);
      finish(staging);
    });
    return std::move(result_);
  }

  UpdateResult make_version() {
    SourceChanges changes;
    if (update_->dry_run) {
      read_from(0, [this](Examination& examined) {
        revision_->finds_stored(examined);
        for (ExaminedSource& source : examined.sources) std::string().swap(source.mask_file);
      });
      const Catalog planned(old_->catalog().id(), revise(changes));
      changes.any() ? conclude(planned) : describe(planned);
      result_.parent = old_->catalog().parent();
    } else {
      record_place(PlaceKind::dataset, options_.dataset);
      Staging staging(options_.dataset, Staging::Target::grown);
      resumable(staging, [&] {
        read_all(staging);
        finish_update(staging, changes);
      });
    }
    if (update_->only_adds) result_.added = changes.added.size();
    return {old_->catalog().id(), std::move(result_), std::move(changes)};
  }

 private:
  // The images of a new version are always compared with the stored ones.
  bool compares() const { return options_.search || (old_ != nullptr && !update_->as_cut); }

  void choose_jobs() {
    std::set<std::string> companions;
    if (revision_ && !update_->as_cut && !update_->takes_companions)
      companions =
          new_companions(old_->catalog(), *revision_, options_.images, scan_, result_.notes);
    for (const FileEntries entries : entries_by_file(scan_.files)) {
      const std::string& name = entries.front().name;
      if (companions.contains(name)) {
        report_.add_left_out(name, "it only accompanies an image");
        continue;
      }
      const bool is_kept = revision_ && revision_->keeps(entries);
      if (is_kept || is_known_to_cut(name)) {
        ++result_.known;
        report_.add_known(name);
      }
      if (is_kept) continue;
      for (const LabelledFile& entry : entries) builder_.require_group(entry);
      if (checked_) checked_->look_at(entries, recipe_.labels);
      jobs_.push_back(entries);
    }
  }

  bool is_known_to_cut(const std::string& file) const {
    return revision_ && update_->only_adds && revision_->has(file);
  }

  static void resumable(Staging& staging, const std::function<void()>& work) {
    try {
      work();
    } catch (const Error& error) {
      if (!staging.give_up(error.code())) throw;
      throw Error(error.code(), error.what() +
                                    ("; finished work is kept in " + staging.folder().string()) +
                                    ", run the same command again to resume");
    }
  }

  void note(const Notice& notice) {
    if (!notice.statement.empty()) result_.notes.push_back(result_.notices.add(notice));
  }

  void skip(const std::string& name, const Notice& reason) {
    unused_.push_back({name, reason});
    result_.skipped.push_back({name, result_.notices.add(reason)});
  }

  // Identifies the cut: an interrupted cut can be resumed only if all of this is equal.
  Json title() const {
    Json json = {{"journal", 1},
                 {"recipe", to_json(recipe_)},
                 {"images", printable(fs::canonical(options_.images).string())},
                 {"storage", static_cast<int>(options_.storage)},
                 {"adds_to", builder_.parent()}};
    if (builder_.decoder() != Decoder::v1) json["decoder"] = static_cast<int>(builder_.decoder());
    if (recipe_.labels.within_sources()) json["masks"] = true;
    if (!withdrawn_.admitted().empty()) json["admits"] = withdrawn_.admitted();
    return json;
  }

  // Reuses the work of an interrupted cut and does the rest.
  void read_all(Staging& staging) {
    JournalState done =
        accept_journal(staging, title(), jobs_, recipe_.labels, builder_.store_begin());
    JournalWriter journal(staging.journal(), title(), done);
    StoreWriter store(staging.folder(),
                      done.entries.empty() ? builder_.store_begin() : done.entries.back().store,
                      [&](const Shard& shard) {
                        journal.add(shard);
                        builder_.add(shard);
                      });
    for (const Shard& shard : done.shards) builder_.add(shard);
    for (JournalEntry& entry : done.entries) {
      require_good(entry.examined);
      if (!is_known_to_cut(entry.examined.name)) ++result_.resumed;
      take(std::move(entry.examined));
    }
    read_from(done.entries.size(), [&](Examination& examined) {
      if (!revision_ || !revision_->finds_stored(examined)) put_or_leave_out(examined, store);
      require_good(examined);
      put_masks(examined, store);
      journal.add({examined, store.position()});
    });
    store.finish();
  }

  // Decodes in parallel and writes the store in name order. Files in flight are a window of
  // consecutive files, held in a ring of slots, because the pipeline itself would leak its items on
  // an error.
  void read_from(std::size_t next, const std::function<void(Examination&)>& write) {
    namespace tbb = oneapi::tbb;
    Progress progress("cut", jobs_.size(), "images");
    progress.add(next);
    ExamineSettings settings{.recipe = recipe_,
                             .angles = angles_,
                             .storage = options_.storage,
                             .whole_bytes = options_.whole_bytes,
                             .decoder = builder_.decoder(),
                             .keeps_masks = true};
    // The images of a set are small, and may turn out to be too many to compare.
    if (compares() && recipe_.labels.from != LabelsFrom::set) {
      const bool has_groups =
          !recipe_.group.empty() || (!options_.groups.empty() && options_.search) ||
          std::ranges::all_of(scan_.files, [](const auto& file) { return file.group.has_value(); });
      settings.show = [this, has_groups](const Source& row, const Image& picture) {
        comparison_.look_at(row, picture, has_groups ? Sought::copies : Sought::overlaps);
      };
    }
    struct Slot {
      FileEntries entries;
      Examination examined;
    };
    std::vector<Slot> ring(static_cast<std::size_t>(usable_processors()) * 2);
    const auto start = [&](tbb::flow_control& flow) -> Slot* {
      if (next == jobs_.size()) {
        flow.stop();
        return nullptr;
      }
      Slot& slot = ring[next % ring.size()];
      slot = {jobs_[next++], {}};
      return &slot;
    };
    const auto decode = [&](Slot* slot) {
      slot->examined = examine(slot->entries, settings);
      return slot;
    };
    const auto finish = [&](Slot* slot) {
      throw_if_stopped();
      withdrawn_.apply(slot->examined);
      require_good(slot->examined);
      write(slot->examined);
      take(std::move(slot->examined));
      progress.add(1);
    };
    using tbb::filter_mode;
    tbb::parallel_pipeline(ring.size(),
                           tbb::make_filter<void, Slot*>(filter_mode::serial_in_order, start) &
                               tbb::make_filter<Slot*, Slot*>(filter_mode::parallel, decode) &
                               tbb::make_filter<Slot*, void>(filter_mode::serial_in_order, finish));
    for (const std::string& text : withdrawn_.notes()) note(text);
  }

  void require_good(const Examination& examined) const {
    if (examined.problems.empty() || options_.on_bad_image != OnBadImage::stop) return;
    const Notice& problem = examined.problems.front();
    throw Error(Errc::bad_input, with_tile_auto(problem).after(examined.name + ": "));
  }

  // A file may vanish or change after it was examined.
  void put_or_leave_out(Examination& examined, StoreWriter& store) {
    try {
      put(examined, store);
    } catch (const Error& error) {
      if (error.code() != Errc::not_found && error.code() != Errc::bad_input) throw;
      examined.problems.push_back(error.notice());
      examined.sources.clear();
    }
  }

  // Stores the bodies of a file and records their position in the journal.
  void put(Examination& examined, StoreWriter& store) {
    std::vector<ExaminedSource>& sources = examined.sources;
    if (sources.empty()) return;
    if (options_.storage == Storage::in_place) {
      for (ExaminedSource& source : sources) {
        source.row.file.name = examined.name;
        source.row.file.shard = kNoShard;
      }
      return;
    }
    if (options_.storage == Storage::strip) {
      for (std::size_t i = 0; i < sources.size(); ++i) {
        store.add(examined.bodies[i], sources[i].row.file);
        result_.bytes += sources[i].row.file.bytes;
      }
    } else {
      SourceFile file = sources.front().row.file;
      examined.stored_from_path ? store.add_alone(examined.file.path, examined.extension, file)
                                : store.add(examined.bodies.front(), file);
      result_.bytes += file.bytes;
      for (ExaminedSource& source : sources) source.row.file = file;
    }
    examined.bodies.clear();
    store.flush();
  }

  // Masks are stored also if their images are used in place, or are in the store already.
  void put_masks(Examination& examined, StoreWriter& store) {
    for (ExaminedSource& source : examined.sources) {
      if (!source.row.mask) continue;
      const std::string bytes = std::exchange(source.mask_file, {});
      SourceFile& file = source.row.mask->file;
      if (revision_ && revision_->finds_stored_mask(file)) continue;
      store.add(bytes, kMaskExtension, file);
      store.flush();
      result_.bytes += bytes.size();
    }
  }

  void take(Examination examined) {
    if (withdrawn_.skips(examined)) return;
    for (const Notice& problem : examined.problems) skip(examined.name, problem);
    remarks_.add(examined);
    label_notes_.add(examined);
    if (!is_known_to_cut(examined.name)) report_.add(examined);
    result_.added += examined.sources.size();
    for (const ExaminedSource& source : examined.sources)
      ++sizes_[{source.row.width, source.row.height}];
    if (revision_) return revision_->add(std::move(examined));
    if (is_unremarkable(examined)) {
      CheckedFiles::Sources sources;
      for (const ExaminedSource& source : examined.sources) sources.push_back(&source);
      checked_->confirm(examined.name, sources);
    }
    for (ExaminedSource& source : examined.sources) builder_.add(std::move(source));
  }

  bool states_splits() const {
    return std::ranges::any_of(scan_.files,
                               [](const auto& file) { return file.split.has_value(); });
  }

  // Groups the sources, and only then splits them.
  Tables build() {
    std::optional<SourceGroups> groups;
    const auto regroup = [&](const Tables& tables, StatedSplits& stated) {
      const SpecimenSearch& search = *options_.search;
      groups = find_groups(tables, builder_.originals(),
                           {.listed = builder_.listed(),
                            .scan = &scan_,
                            .has_history = search.has_history,
                            .independent = search.independent,
                            .earlier = EarlierGroups(options_.dataset)},
                           comparison_);
      if (!search.unites) return partition_of(groups->given);
      // Splits that an earlier cut has drawn give way to the groups.
      if (revision_ && !states_splits() && recipe_.labels.from != LabelsFrom::set)
        return partition_of(groups->united);
      return reconcile_splits(tables, search.asks, stated, *groups);
    };
    const auto draws_by_guess = [&] {
      return groups && groups->are_guessed() && options_.search->unites && !revision_ &&
             !states_splits();
    };
    Tables tables;
    try {
      explain_groups(scan_, [&] {
        tables = builder_.finish(options_.search ? regroup : TableBuilder::Regroup());
      });
    } catch (const Error& error) {
      if (error.code() != Errc::bad_input || !error.notice().kind.empty()) throw;
      if (draws_by_guess())
        ask_about_groups("all images seem to show too few specimens for the splits", *groups);
      throw Error(error.code(), error.what() + why_groups_are_few(groups));
    }
    if (groups && options_.search->unites && !revision_) require_channels_together(tables, *groups);
    if (draws_by_guess())
      require_classes_in_splits(tables, *groups, groups_file_of(options_.dataset));
    if (groups && !groups->hidden.taken.empty()) {  // the search has tried those columns
      std::erase_if(result_.notes, [this](const std::string& one) {
        return result_.notices.of(one).kind == "unused_columns";
      });
    }
    if (groups && options_.search->show) options_.search->show(*groups);
    return tables;
  }

  // For the end of an error; may be empty.
  std::string why_groups_are_few(const std::optional<SourceGroups>& groups) const {
    if (revision_) return {};
    std::string text;
    if (groups && groups->with_copies != groups->given) {
      const auto [one, other] = groups->copies.front();
      text +=
          "; copies are one group, such as " + groups->names[one] + " and " + groups->names[other];
    }
    if (result_.skipped.empty()) return text;
    const SkippedImage& first = result_.skipped.front();
    return text + "; " + count_of(result_.skipped.size(), "image") +
           " left out before, for example " + first.name + ": " + first.reason;
  }

  // The tables of the next version, with the store as it was read.
  Tables revise(SourceChanges& changes) {
    std::vector<ExaminedSource> next = revision_->settle();
    if (!update_->as_cut) {
      Arrivals placed = place_arrivals(*old_, revision_->as_next(next),
                                       {.images = options_.images,
                                        .scan = scan_,
                                        .has_table_of_groups = !options_.groups.empty(),
                                        .follows_moves = !update_->only_adds,
                                        .is_literal = update_->is_literal},
                                       comparison_);
      for (const std::string& text : placed.notes) note(text);
      builder_.unite(std::move(placed.ties));
    }
    builder_.replace_old(std::move(next));
    if (update_->as_cut) builder_.renumber_classes();
    Tables tables = build();
    changes = revision_->changes(tables, builder_.originals());
    for (const std::string& text : revision_->notes()) note(text);
    if (update_->show) update_->show(changes);
    return tables;
  }

  void finish_update(Staging& staging, SourceChanges& changes) {
    const DatasetFolder& old = *old_;
    note(note_on_small_images(unused_));
    Tables tables = revise(changes);
    record_admission(options_.dataset, withdrawn_.lifted());
    if (!update_->admit.empty()) heed_recorded_withdrawals(old.catalog(), options_.dataset);
    if (update_->as_cut) note(note_on_moved_splits(options_.dataset, tables));
    comparison_.keep(tables.sources);
    if (update_->as_cut && !changes.any_but_groups()) {
      staging.tidy(old);
      const std::string id = amend_version(old, tables);
      conclude_stored(Catalog(id, std::move(tables)));
    } else if (changes.any() || recipe_.about != old.catalog().recipe().about) {
      repack_store(old, staging.folder(), tables);
      builder_.save_key();
      const std::string id = staging.publish_next(old, tables, update_->keep_days);
      conclude_stored(Catalog(id, std::move(tables)));
    } else {
      staging.tidy(old);
      delete_ended_versions(options_.dataset);
      describe(old.catalog());
    }
    report_.save(report_file_of(options_.dataset), options_.anonymous);
    revision_->save_checked();
    record_origin(options_.dataset, options_.images);
  }

  void finish(Staging& staging) {
    note(note_on_small_images(unused_));
    if (result_.added == 0) {
      report_.save(report_file_of(options_.dataset), options_.anonymous);
      if (result_.skipped.empty())
        throw Error(Errc::bad_input, options_.images.string() +
                                         ": all of its images were withdrawn from " +
                                         options_.dataset.string());
      const Notice small = note_on_small_images(unused_);
      // Files without a label come first among the skipped ones, but are not among the jobs.
      const auto unlabelled = static_cast<std::size_t>(std::ranges::count_if(
          scan_.left_out, [](const LeftOut& one) { return one.reason != LeftOutFor::unlisted; }));
      const UnusedImage& first = unused_[unlabelled % unused_.size()];
      const Notice why =
          small.kind.empty() ? first.reason : small.after(first.reason.text() + "; ");
      throw Error(
          Errc::bad_input,
          why.after(options_.images.string() + ": none of its " + std::to_string(jobs_.size()) +
                    " images can be used; the first is " + first.name + ": "));
    }
    Tables tables = build();
    builder_.save_key();
    note(note_on_moved_splits(options_.dataset, tables));
    const std::string id = staging.publish(tables, withdrawn_.marks());
    checked_->save();
    comparison_.keep(tables.sources);
    record_origin(options_.dataset, options_.images);
    report_.save(report_file_of(options_.dataset), options_.anonymous);
    conclude_stored(Catalog(id, std::move(tables)));
  }

  // A new image may have been withdrawn from a dataset of another folder.
  void conclude_stored(const Catalog& catalog) {
    heed_recorded_withdrawals(catalog, options_.dataset);
    conclude(catalog);
  }

  void conclude(const Catalog& catalog) {
    describe(catalog);
    // Nobody has asked for the default shares, so only a missing split is worth a note.
    if (!states_splits() && (recipe_.split != Recipe().split || catalog.splits().size() < 3))
      note(note_on_splits(catalog));
    for (const std::string& text : notes_on_groups(catalog)) note(text);
    note(note_on_scales(catalog));
    if (catalog.anonymous() && !catalog.stripped()) {
      note(
          "an earlier release made this anonymous dataset, so its images keep their metadata; "
          "before you share it, cut it again with <anonymous> <force>"_spelled);
    }
    note(note_on_empty_angles(sizes_, angles_, recipe_.tiling()));
    for (const Notice& remark : remarks_.notes()) note(remark);
    for (const std::string& text : label_notes_.notes()) note(text);
  }

  void describe(const Catalog& catalog) {
    result_.id = catalog.id();
    result_.parent = catalog.parent();
    result_.anonymous = catalog.anonymous();
    result_.sources = catalog.sources().size();
    result_.fragments = catalog.kept();
    result_.left_out = catalog.fragments() - catalog.kept();
  }

  const CutOptions& options_;
  const DatasetFolder* const old_;
  const UpdateOptions* const update_;  // null if `old_` is
  const Recipe recipe_;
  const std::vector<Angle> angles_;
  const SourceScan scan_;
  std::vector<FileEntries> jobs_;
  TableBuilder builder_;
  WithdrawnFilter withdrawn_;
  Comparison comparison_;
  std::optional<Revision> revision_;     // for a new version
  std::optional<CheckedFiles> checked_;  // for a new dataset
  CutReport report_;
  Remarks remarks_;
  LabelNotes label_notes_;
  SizeCounts sizes_;  // of the added sources
  CutResult result_;
  std::vector<UnusedImage> unused_;  // as in its `skipped`
};

}  // namespace

fs::path report_file_of(const fs::path& dataset) {
  return file_beside(dataset, ".report.csv");
}

fs::path groups_file_of(const fs::path& dataset) {
  return file_beside(dataset, ".groups.csv");
}

fs::path key_file_of(const fs::path& dataset) {
  return file_beside(dataset, ".key.csv");
}

CutResult cut(const CutOptions& options) {
  options.recipe.validate();
  if (options.anonymous && options.storage == Storage::in_place) {
    throw Error(Errc::usage,
                "<in_place> keeps file names, so the dataset cannot be <anonymous>; leave out one "
                "of the two options"_spelled);
  }
  Staging::recover(options.dataset);
  const auto old = open_existing(options);
  if (old == nullptr) {
    CutOptions fresh = options;
    if (options.anonymous) fresh.storage = Storage::strip;
    return Cutter(fresh).make_dataset();
  }
  CutOptions adopted = adopt(options, *old);
  adopted.search.reset();  // the new images follow the groups of the dataset
  const UpdateOptions adding{.images = options.images,
                             .dataset = options.dataset,
                             .only_adds = true,
                             .is_literal = !options.search};
  return Cutter(adopted, old.get(), &adding).make_version().cut;
}

UpdateResult update(const UpdateOptions& options) {
  Staging::recover(options.dataset);
  const DatasetFolder old(options.dataset, EvenIfWithdrawn());
  if (options.admit.empty()) heed_recorded_withdrawals(old.catalog(), options.dataset);
  const CutOptions adopted = adopt({.images = options.images,
                                    .dataset = options.dataset,
                                    .recipe = old.catalog().recipe(),
                                    .asked_keys = std::nullopt,
                                    .on_bad_image = options.on_bad_image,
                                    .groups = options.groups,
                                    .search = options.search},
                                   old);
  const std::string& place = old.catalog().in_place();
  std::error_code absent;
  if (!place.empty() && fs::canonical(options.images, absent) != place) {
    throw Error(Errc::usage, options.dataset.string() + ": its sources are used in place in " +
                                 place + "; name that folder");
  }
  return Cutter(adopted, &old, &options).make_version();
}

}  // namespace frag
