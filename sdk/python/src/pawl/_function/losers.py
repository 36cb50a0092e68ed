"""The completed work that a function's return names, for the cluster to list.

That is the work of the tasks that the function has cancelled, left running or left unread, and work
that may be late (`late_work`).
"""

from dataclasses import dataclass

from pawl._function.tasks import Branch

_LOSERS_MAX = 1024  # The cluster accepts no more.


@dataclass(eq=False, slots=True)
class Work:
    """A completed operation that can be compensated."""

    id: int
    name: str
    source: str
    branches: list[Branch]
    may_be_late: bool
    is_committed: bool = False


class Losers:
    def __init__(self) -> None:
        self._work: list[Work] = []
        self._pending: list[Work] = []  # since the last commit or compensation

    def note_result(self, work: Work) -> None:
        self._work.append(work)
        self._pending.append(work)

    def note_compensation(self) -> None:
        self._pending.clear()

    def note_commit(self, lineage: list[Branch]) -> None:
        """A task that commits means to keep its own work, however it ends."""
        for work in self._pending:
            work.is_committed, work.may_be_late = True, False
            work.branches = [each for each in work.branches if each not in lineage]
        self._pending.clear()

    def committed(self) -> list[Work]:
        """Return the losers whose compensations are gone."""
        return [work for work in self._lost() if work.is_committed]

    def members(self) -> dict[str, list[int]]:
        """Return the members of the command `return`."""
        ids = sorted(work.id for work in self._lost()[-_LOSERS_MAX:])
        return {"losers": ids} if ids else {}

    def _lost(self) -> list[Work]:
        return [
            work
            for work in self._work
            if work.may_be_late or any(branch.is_abandoned for branch in work.branches)
        ]
