# SPDX-License-Identifier: Apache-2.0
"""The programs in bin/ of boinc_project.py. They start once per file, so they import little.

boinc_programs.py PROJECT NAME ARGUMENTS...     in the project's folder
"""

import contextlib
import shutil
import sqlite3
import sys
from pathlib import Path

TABLE = """CREATE TABLE IF NOT EXISTS units (
    name TEXT PRIMARY KEY, task TEXT, weights TEXT, template TEXT, state TEXT DEFAULT 'unsent',
    host INTEGER DEFAULT 0, failures INTEGER DEFAULT 0)"""


def database(project):
    connection = sqlite3.connect(project / "units.sqlite", timeout=60, isolation_level=None)
    connection.execute(TABLE)
    return connection


def stage_file_native(project, copy, file):
    assert copy == "--copy"
    target = project / "download" / Path(file).name
    if target.exists() and target.read_bytes() != Path(file).read_bytes():
        sys.exit("There is already a file with that name, but with different contents.")
    shutil.copy(file, target)


def dir_hier_path(project, name):
    print(project / "download" / name)


def create_work(project, *words):
    assert words[-1] == "--stdin" and "--delay_bound" in words, words
    rows = []
    for line in sys.stdin:
        name_option, name, template_option, template, task, weights = line.split()
        assert (name_option, template_option) == ("--wu_name", "--result_template"), line
        for file in (task, weights):
            assert (project / "download" / file).exists(), file
        rows.append((name, task, weights, template))
    with contextlib.closing(database(project)) as units:
        insert = "INSERT INTO units (name, task, weights, template) VALUES "
        try:
            units.execute(insert + ",".join(["(?, ?, ?, ?)"] * len(rows)), sum(rows, ()))
        except sqlite3.IntegrityError:
            sys.exit("wu.insert_batch() failed: -1\nMySQL error: Duplicate entry for key 'name'")


def cancel_jobs(project, option, name):
    assert option == "--name"
    with contextlib.closing(database(project)) as units:
        if not units.execute("SELECT 1 FROM units WHERE name = ?", (name,)).fetchall():
            sys.exit(f"No workunit named '{name}'")
        open_states = "('unsent', 'sent')"
        change = f"UPDATE units SET state = 'cancelled' WHERE name = ? AND state IN {open_states}"
        units.execute(change, (name,))


PROGRAMS = (stage_file_native, dir_hier_path, create_work, cancel_jobs)


if __name__ == "__main__":
    called = {function.__name__: function for function in PROGRAMS}[sys.argv[2]]
    called(Path(sys.argv[1]), *sys.argv[3:])
