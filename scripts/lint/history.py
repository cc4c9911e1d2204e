# SPDX-License-Identifier: Apache-2.0
"""Asks git which files are new: added after a commit, and not just moved."""

from pathlib import Path

from project import ROOT, LintError, output_of, run

# Percent of a file that a commit must keep for it to count as moved. A file of another name needs
# more, because short files share their license line and includes with any deleted neighbour.
KEPT_WITH_SAME_NAME = 50
KEPT_WITH_OTHER_NAME = 80


def git_fields(command: str, *arguments: str) -> list[str]:
    return output_of("git", command, "-z", *arguments).split("\0")[:-1]


def all_files() -> set[Path]:
    """The files of the work tree that git tracks or does not ignore."""
    if not (ROOT / ".git").exists():
        raise LintError(f"{ROOT} has no .git, whose history tells new files from old; use a clone")
    names = git_fields("ls-files", "--cached", "--others", "--exclude-standard")
    return {ROOT / name for name in names if (ROOT / name).is_file()}


def old_files(base: str) -> set[Path]:
    """The paths that the files of commit `base` have now, with staged moves."""
    if run("git", "merge-base", "--is-ancestor", base, "HEAD").returncode != 0:
        shallow = output_of("git", "rev-parse", "--is-shallow-repository").strip() == "true"
        advice = "this clone is shallow: run git fetch --unshallow" if shallow else "use a clone"
        raise LintError(f"the history lacks commit {base}, which tells new from old; {advice}")

    old_at: dict[str, set[str]] = {}

    def old_in(commit: str) -> set[str]:
        if commit in old_at:
            return old_at[commit]
        return set(git_fields("ls-tree", "-r", "--name-only", commit))  # `base` or an ancestor

    head = output_of("git", "rev-parse", "HEAD").strip()  # once, since it may move meanwhile
    # One comparison with `base` would lose the files that were moved and later rewritten.
    log = output_of("git", "rev-list", "--topo-order", "--reverse", "--parents", f"{base}..{head}")
    for commit, *parents in map(str.split, log.splitlines()):
        old_at[commit] = set()
        for parent in parents:
            old_at[commit] |= follow(old_in(parent), parent, commit)
    return {ROOT / name for name in follow(old_in(head), "--cached", head)}


def follow(names: set[str], *change: str) -> set[str]:
    """What `names` are called after a change, which is given as arguments of git diff."""
    options = ["--name-status", "--diff-filter=DR", f"-M{KEPT_WITH_SAME_NAME}%", "-l0"]
    fields = iter(git_fields("diff", *options, *change, "--"))
    gone, arrived = set(), set()
    for status in fields:
        source = next(fields)
        gone.add(source)
        if status.startswith("R"):
            target, kept = next(fields), int(status[1:])
            same_name = Path(source).name == Path(target).name
            if source in names and (same_name or kept >= KEPT_WITH_OTHER_NAME):
                arrived.add(target)
    return (names - gone) | arrived
