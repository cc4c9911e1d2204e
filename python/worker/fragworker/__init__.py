# SPDX-License-Identifier: Apache-2.0
"""A worker for a libfrag grid that runs wherever Python and torch do: `python -m fragworker`.

It is a program, not a library: the names of its modules may change with any release.
"""
