"""The accepted differences from the last release. README.md has the rules."""

from suites.results import Change

CHANGES: tuple[Change, ...] = ()
