// SPDX-License-Identifier: Apache-2.0
//
// The notices of records that earlier releases wrote, whose texts can no longer change. Those of
// 0.6.0 do not say where their texts stand, and earlier ones have only texts.
const KINDS = [
  ["no_labels", /^its label file does not exist/],
  ["other_class", /is not among labels\.classes$/],
  ["mixed_scales", /differ in pixel size/],
  ["copies_in_two_classes", /^the same image is in two/],
  ["all_doubtful", /"doubt"/],
  ["drawn_points", /fragtrain count /],
];

// Verdicts up to 0.5.0 say "share" for an area fraction.
const in_plain_words = (text) =>
  text
    .replaceAll(/\bshares(?: of area)?\b(?! an? )/g, "area fractions")
    .replaceAll(/\bShares(?: of area)?\b/g, "Area fractions");

function reword(record) {
  const { verdict } = record;
  for (const key of ["notes", "warnings"]) record[key] &&= record[key].map(in_plain_words);
  if (!verdict) return;
  verdict.summary &&= verdict.summary.map(in_plain_words);
  verdict.headline &&= in_plain_words(verdict.headline);
  for (const warning of verdict.warnings ?? []) warning.text = in_plain_words(warning.text);
}

// The notices of any record, each with its place. It may change the words of an earlier one.
export function placed_notices(record) {
  const { notices } = record;
  if (notices?.length && notices.every((one) => one.in)) return notices;
  if (!notices) reword(record);
  const notice_of = (text) =>
    notices?.find((one) => one.text === text) ?? {
      kind: KINDS.find(([, pattern]) => pattern.test(text))?.[0] ?? "",
    };
  return ["notes", "warnings", "skipped", "left_out"].flatMap((key) =>
    (Array.isArray(record[key]) ? record[key] : [])
      .map((one, index) => ({ ...notice_of(one.reason ?? one), in: key, index }))
      .filter(({ kind }) => kind),
  );
}
