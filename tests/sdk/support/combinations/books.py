"""What the services and clients have seen of a case, and how its runs have ended.

Times are milliseconds since the start of the case. A run is named `JOB#INDEX`.
"""
from dataclasses import dataclass, field

FINISHED = ('completed', 'faulted', 'cancelled', 'terminated')


def name_of(input):
    return f'{input["job"]}#{input["index"]}'


@dataclass
class Work:
    """One call of a service. The label of a compensation is `undo LABEL`."""

    label: str
    run: str
    begin: int
    end: int
    is_done: bool = True  # It has had its effect.
    is_revoked: bool = False
    version: str | None = None


@dataclass
class Request:
    act: str  # start, cancel or signal
    at: int
    run: str | None  # The run that it starts, or the open run that it addresses.
    rejection: str | None = None


@dataclass
class Ending:
    """What pawl shows to an operator. The judge checks these claims, and derives nothing from
    them about the work."""

    status: str
    calls: list[str] = field(default_factory=list)  # incidents, and whatever makes it unsettled
    notes: list[str] = field(default_factory=list)  # listed work that needs no operator
    has_incident: bool = False


@dataclass
class Books:
    works: list[Work] = field(default_factory=list)
    requests: list[Request] = field(default_factory=list)
    asked: dict[str, int] = field(default_factory=dict)  # when each run was requested
    endings: dict[str, Ending] = field(default_factory=dict)
    commands: set[str] = field(default_factory=set)  # what the SDK has used, as in test_census.py

    def summary(self):
        """Returns the lines that must be the same in every SDK."""
        works = sorted(self.works, key=lambda work: (work.begin, work.run, work.label))
        return [
            *(f'{each.at} {each.act} {each.run}: {each.rejection or "accepted"}'
              for each in self.requests),
            *(f'{each.begin}-{each.end} {each.label} of {each.run}'
              + ', revoked' * each.is_revoked + ', without effect' * (not each.is_done)
              for each in works),
            *(f'{run} is {ending.status}' + ', and calls an operator' * bool(ending.calls)
              for run, ending in sorted(self.endings.items())),
        ]
