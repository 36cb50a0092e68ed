"""The rules of a run. Its first turn chooses them, and every replay follows them."""

import enum


class Rules(enum.IntEnum):
    FIRST = 1
    """Those of release 0.5.0, whose workers may replay the turns of this worker."""
    SECOND = 2


LATEST = max(Rules)


def known_rules(offered: int) -> dict[str, int]:
    """Return the members of a request for turns. A gateway of 0.5.0 would reject `rules`."""
    return {"rules": int(LATEST)} if offered > Rules.FIRST else {}
