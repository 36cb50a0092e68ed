"""The accepted differences from the last release. README.md has the rules."""

from behaviour.comparison import Change

ACCEPTED: tuple[Change, ...] = ()
