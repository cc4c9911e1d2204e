// SPDX-License-Identifier: Apache-2.0
//
// The audit section of a report.
#include <algorithm>
#include <cctype>
#include <map>

#include "libfrag/base/shell_word.h"
#include "libfrag/base/text.h"
#include "libfrag/report/html.h"
#include "libfrag/report/on_screen.h"
#include "libfrag/report/report_parts.h"

namespace frag {
namespace {

constexpr std::size_t kMostFindings = 200, kMostWarnings = 5;  // warnings per kind

std::string what_of(const Finding& finding) {
  switch (finding.kind) {
    case FindingKind::group:
      return "one group, " + finding.group;
    case FindingKind::file:
      return "equal files";
    case FindingKind::pixels:
      return "equal pixels in different files";
    case FindingKind::picture:
      break;
  }
  return "the same view, the second " + std::string(finding.alike.symmetry) +
         (finding.alike.cropped ? ", cropped" : "");
}

std::string verdict(const AuditReport& audit) {
  const std::string mark = !audit.clean()            ? " bad\">\u26a0 "
                           : audit.splits.size() > 1 ? " good\">\u2713 "
                                                     : "\">";
  std::string text = verdict_of(audit);
  text[0] = static_cast<char>(std::toupper(static_cast<unsigned char>(text[0])));
  return "<p class=\"verdict" + mark + text + ".</p>\n";
}

std::string compared(const AuditReport& audit) {
  const auto row = [&](const char* what, std::uint64_t looked_at, const char* unit,
                       FindingKind kind) {
    return std::vector<std::string>{what, format_count(looked_at) + " " + unit,
                                    format_count(audit.count(kind))};
  };
  return html_table("What was compared, over " + format_count(audit.pairs_across) +
                        " pairs of sources in different splits",
                    {"Compared", "Examined", "#In two splits"},
                    {row("Groups", audit.groups, "groups", FindingKind::group),
                     row("Files, by SHA-256", audit.files, "files", FindingKind::file),
                     row("Pixels, by digest", audit.sources, "sources", FindingKind::pixels),
                     row("Images, also turned and mirrored", audit.candidates, "candidates",
                         FindingKind::picture)});
}

std::string cure(const DatasetFolder& folder, const AuditReport& audit) {
  const std::filesystem::path& path = folder.path();
  const std::string name =
      html_text(shell_word((path.has_filename() ? path : path.parent_path()).filename()));
  const bool only_groups = audit.count(FindingKind::group) == audit.findings.size();
  return "<p>A test on this split would look too good. To cure it, split again, so that images "
         "that belong together stay together, and then train again:</p>\n<pre><code>" +
         (only_groups ? "frag split " + name
                      : "frag check " + name + " --groups groups.csv\nfrag split " + name +
                            " --groups groups.csv") +
         "</code></pre>\n";
}

std::string pairs(const DatasetFolder& folder, const AuditReport& audit) {
  constexpr std::size_t kShown = 12;
  constexpr std::int64_t kEdge = 320;
  const SourceTable& sources = folder.catalog().sources();
  std::map<std::string_view, std::uint32_t> number_of;
  for (std::uint32_t i = 0; i < sources.size(); ++i) number_of.emplace(sources.name(i), i);
  const auto figure = [&](const std::string& name, const std::string& split) {
    const Image image = on_screen(folder.open_source(number_of.at(name)).overview(kEdge));
    return "<figure>" + html_zoomable(image, name) + "<figcaption><b>" + html_text(split) +
           "</b> " + html_text(name) + "</figcaption></figure>";
  };
  std::string html = "<div class=\"leaks\">\n";
  for (std::size_t i = 0; i < std::min(kShown, audit.findings.size()); ++i) {
    const Finding& leak = audit.findings[i];
    html += "<div>" + figure(leak.first, leak.first_split) +
            figure(leak.second, leak.second_split) + "</div>\n";
  }
  return html + "</div>\n";
}

std::string findings(const AuditReport& audit) {
  std::vector<std::vector<std::string>> rows;
  for (const Finding& finding : audit.findings) {
    if (rows.size() == kMostFindings) break;
    rows.push_back({html_text(what_of(finding)),
                    html_text(finding.first_split) + ": " + html_text(finding.first),
                    html_text(finding.second_split) + ": " + html_text(finding.second),
                    format_count(finding.pairs)});
  }
  std::string html = html_table("Leaks", {"What", "First", "Second", "#Pairs"}, rows);
  if (audit.findings.size() > rows.size()) {
    html += "<p class=\"soft\">and " + format_count(audit.findings.size() - rows.size()) +
            " more, listed by <code>frag check --json</code></p>\n";
  }
  return html;
}

std::string warnings(const AuditReport& audit) {
  if (audit.warnings.empty()) return "";
  std::map<WarningKind, std::vector<const AuditWarning*>> by_kind;
  for (const AuditWarning& warning : audit.warnings) by_kind[warning.kind].push_back(&warning);
  std::vector<std::vector<std::string>> rows;
  for (const auto& [kind, all] : by_kind) {
    std::string subjects;
    for (std::size_t i = 0; i < std::min(all.size(), kMostWarnings); ++i)
      subjects += (i > 0 ? "<br>" : "") + html_text(all[i]->subject + " (" + all[i]->what + ")");
    if (all.size() > kMostWarnings)
      subjects += "<br>and " + format_count(all.size() - kMostWarnings) + " more";
    rows.push_back({meaning_of(kind), format_count(all.size()), subjects});
  }
  return html_table("Worth checking before the dataset is shared; these are not leaks",
                    {"Warning", "#Count", "Which"}, rows);
}

std::string notes(const AuditReport& audit) {
  std::string html;
  const auto note = [&html](std::uint64_t count, const char* what) {
    if (count > 0) html += "<p class=\"soft\">" + format_count(count) + what + "</p>\n";
  };
  note(audit.alike_within,
       " pairs within one split show the same view but are in different groups: not a leak.");
  note(audit.shared_files,
       " files have pages, regions or records in several splits: not a leak by itself.");
  note(audit.even, " images were too uniform to compare except by digest.");
  return html;
}

}  // namespace

std::string leaks_section(const DatasetFolder& folder, const AuditReport& audit) {
  if (audit.clean()) return verdict(audit);
  return verdict(audit) + cure(folder, audit) + pairs(folder, audit) + findings(audit);
}

std::string audit_section(const AuditReport& audit) {
  return "<h2>Audit of the split</h2>\n" + compared(audit) + notes(audit) + warnings(audit);
}

}  // namespace frag
