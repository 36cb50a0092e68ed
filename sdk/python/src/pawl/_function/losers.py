"""The completed work of the tasks that a function has cancelled, left running or left unread."""

from dataclasses import dataclass

from pawl._function.tasks import Branch

_LOSERS_MAX = 1024  # A run holds no more compensations.


@dataclass(eq=False, slots=True)
class Work:
    """A completed operation that can be compensated."""

    id: int
    name: str
    source: str
    branches: list[Branch]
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

    def note_commit(self) -> None:
        for work in self._pending:
            work.is_committed = True
        self._pending.clear()

    def committed(self) -> list[Work]:
        """Return the losers that the cluster cannot list, because their compensations are gone."""
        return [work for work in self._lost() if work.is_committed]

    def members(self) -> dict[str, list[int]]:
        """Return the members of the command `return`."""
        ids = sorted(work.id for work in self._lost()[-_LOSERS_MAX:])
        return {"losers": ids} if ids else {}

    def _lost(self) -> list[Work]:
        return [work for work in self._work if any(branch.is_abandoned for branch in work.branches)]
