"""Takes the turns of one run, and replays those that the cluster has recorded."""

import copy
import functools
import threading
import time
from collections.abc import Callable, Container, Iterable, Sequence
from typing import Any, NamedTuple

from pawl._declared.delivery import Warnings
from pawl._declared.operations import Json, WorkflowCodeError, given
from pawl._function.changes import Changes, rename_digest
from pawl._function.commands import shown
from pawl._function.declaration import Function
from pawl._function.errors import Uncaught, defect
from pawl._function.excess import oversized_state
from pawl._function.inline import Inline
from pawl._function.program import Program
from pawl._function.runtime import RUNTIME, find_reordering
from pawl._values import encode, to_json
from pawl._values.encoding import CutText, repaired
from pawl._values.renames import Rename

RULES = 2
"""The version of the protocol's rules that this SDK follows."""

_COMMANDS_MAX = 512
_TURN_BYTES_MAX = 900_000
_STATE_BYTES_MAX = 16384
_NAMES_OF_INPUT = ("input", "id", "signal", "at")
_REMEDY = "restore the code or make it deterministic, and retry"


def _displayed(state: object) -> Any:
    try:
        return to_json(state, object)
    except CutText:
        return to_json(repaired(state))


class Activity(NamedTuple):
    """The function's own code is running."""

    workflow_id: str
    thread: int
    started_at: float


class Execution:
    """A function after `number` turns. Close it after any error, and once `is_usable` is false."""

    def __init__(
        self, function: Function[Any, Any], version: str, warnings: Warnings,
        check_served: Callable[[Any], None] = lambda _step: None,
    ) -> None:
        self.is_usable = True
        self.activity: Activity | None = None
        self._workflow_id = ""
        self._name = function.name
        self._source = function._source
        self._new_program = functools.partial(Program, function, version, warnings, check_served)
        self._begin()

    def _begin(self) -> None:
        self.number = 0
        self.fence = ""
        self._program = self._new_program()
        self._known_renames: set[str] = set()  # the digests that need no further report
        self._has_extra_members = True  # The turn that is being replayed lists all of them.
        self._operations = self._program.operations
        self.unrecorded = self._program.loop.unrecorded
        self._recorded: Json = {}  # `signals` and `state`, as it has sent them
        self._gained_at = 0  # the last turn after which the function wanted another signal
        self._took_last_turn = False
        self._is_state_oversized = False

    @property
    def is_finished(self) -> bool:
        return self._program.is_finished and not self._operations.outbox

    @property
    def last_id(self) -> int:
        return self._operations.last_id

    def close(self) -> None:
        self._program.close()

    def can_carry(self, id: int) -> bool:
        """Whether the report of this operation can carry a turn.

        Only one of several workers' turns is accepted, and the others must replay from the start.
        A worker that has replayed the last turn therefore leaves the next one to a turn step.
        """
        return (self._took_last_turn and not self._operations.outbox
                and self._program.accepts({"input": "result", "id": id}))

    def inline(self, id: int) -> Inline | None:
        """Return an inline step, unless the function has cancelled it."""
        entry = self._operations.open.get(id)
        declaration = entry and entry.operation and entry.operation.declaration
        return declaration if isinstance(declaration, Inline) else None

    def take_turn(self, offered_at: int, inputs: Sequence[Json], fence: str) -> Json | None:
        """Deliver the inputs that were pending after turn `offered_at`. None means that none is.

        Raises WorkflowCodeError.
        """
        if self._gained_at > offered_at:
            return None  # An older signal may now have to come first.
        turn = _Turn(self.number + 1, self.fence)
        members = None
        self._add_commands(turn)

        for input in inputs:
            if turn.is_full:
                break
            if not self._program.accepts(input):
                continue
            signals = sorted(self._program.wanted_signals()) if input["input"] == "error" else []
            _, subject = self._place_of(input)
            try:
                has_gained = self._deliver(input, turn.number)
            except Uncaught as uncaught:
                self.is_usable = False
                members = self._members() | {"signals": signals, "uncaught": uncaught.id}
                break
            turn.events.append({key: input[key] for key in _NAMES_OF_INPUT if key in input})
            self._note_extra_members(turn, subject)
            self._add_commands(turn)
            if has_gained:
                break

        if not (turn.events or members):
            return None
        if self.is_usable and not self._program.is_finished:
            self.unrecorded.check()
        return self._close_turn(turn, members, fence)

    def _close_turn(self, turn: _Turn, members: Json | None, fence: str) -> Json:
        if members is None:
            members = self._members() | ({"more": True} if self._operations.outbox else {})
        members["memo"] = given(defaults=self._program.defaults.take_unrecorded() or None,
                                extraMembers=turn.extra_members or None,
                                twins=self._program.twins.take_unrecorded() or None,
                                runtime=RUNTIME, **self._program.misdelivery.take_memo())
        if turn.number == 1:
            members["rules"] = RULES
        if "oversizedState" in members:
            self._recorded.pop("state", None)
        for key in members.keys() & {"signals", "state"}:
            # As values, a state of 1 would equal one of true.
            current = encode(members[key]) if key == "state" else members[key]
            if self._recorded.get(key) == current:
                del members[key]
            self._recorded[key] = current

        self.number, self.fence = turn.number, fence
        self._took_last_turn = True
        return {"number": turn.number, "previous": turn.previous, "events": turn.events} | members

    def _deliver(self, input: Json, number: int) -> bool:
        """Return whether the function now wants another type of signal."""
        wanted = self._program.wanted_signals()
        self._workflow_id = self._workflow_id or input["workflowId"]
        self._watched(self._program.deliver, input)
        has_gained = not self._program.wanted_signals() <= wanted
        if has_gained:
            self._gained_at = number
        return has_gained

    def _watched(self, code: Callable[..., Any], *arguments: Any) -> Any:
        self.activity = Activity(self._workflow_id, threading.get_ident(), time.monotonic())
        try:
            return code(*arguments)
        finally:
            self.activity = None

    def _add_commands(self, turn: _Turn) -> None:
        outbox = self._operations.outbox
        while outbox and turn.add(outbox[0].members):
            outbox.popleft()

    def _members(self) -> Json:
        members: Json = {"signals": sorted(self._program.wanted_signals())}
        if self._program.exposed is None:
            return members

        try:
            members["state"] = _displayed(self._watched(self._program.exposed))
        except Exception as error:
            raise defect(error, self._source, " (in ctx.expose)") from error

        size = len(encode(members["state"]))
        if size > _STATE_BYTES_MAX:
            del members["state"]
            members["oversizedState"] = size
            if not self._is_state_oversized:
                self._program.checks.warn(oversized_state(self._program.exposed_at, size))
        self._is_state_oversized = "oversizedState" in members
        return members

    def replay(self, turns: Sequence[Json], accepted: Container[str] = ()) -> None:
        """Repeat recorded turns. Raises WorkflowCodeError if the function does something else.

        `accepted` has the digests of the changed arguments that an operator has accepted.
        """
        is_from_start = self.number == 0
        # The function may change the values of its inputs, which a second replay needs again.
        is_old = is_from_start and any("runtime" not in (turn.get("memo") or {}) for turn in turns)
        try:
            self._replay(copy.deepcopy(turns) if is_old else turns, accepted)
        except WorkflowCodeError:
            may_be_of_0_8 = is_from_start and self._program.loop.has_departed_from_0_8
            if not (may_be_of_0_8 and self._replays_as_0_8(turns, accepted)):
                raise

    def _replays_as_0_8(self, turns: Sequence[Json], accepted: Container[str]) -> bool:
        """Start again, with asyncio as release 0.8.0 ran it. The run then keeps that behaviour."""
        on_defect, self.unrecorded.on_defect = self.unrecorded.on_defect, None
        self.close()
        self._begin()
        self.unrecorded.on_defect = on_defect
        self._program.loop.follows_0_8 = True

        try:
            self._replay(turns, accepted)
        except WorkflowCodeError:
            return False
        return True

    def _replay(self, turns: Sequence[Json], accepted: Container[str]) -> None:
        changes = Changes(accepted)
        try:
            self._repeat_turns(turns, changes)
        except WorkflowCodeError as error:
            raise changes.followed_by(error) from error.__cause__
        changes.check()

    def _repeat_turns(self, turns: Sequence[Json], changes: Changes) -> None:
        for turn in turns:  # A turn can have the defaults of an earlier input.
            self._program.defaults.load((turn.get("memo") or {}).get("defaults", {}))

        self._program.is_replaying = True
        for turn in turns:
            if turn["number"] != self.number + 1:
                raise WorkflowCodeError(f"{self._source}: the history lacks turn {self.number + 1}")
            self.number, self.fence = turn["number"], turn["fence"]
            self._took_last_turn = False
            if self.number == 1:
                self._check_rules(turn.get("rules", 1))
                self._program.has_accepted_input = not any(
                    event.get("command") == "fail" for event in turn["events"][1:2])
            memo = turn.get("memo") or {}
            self._known_renames.update(memo.get("extraMembers", ()))
            self._has_extra_members = "runtime" in memo  # Release 0.8.0 recorded neither.
            for index, event in enumerate(turn["events"]):
                if "command" in event:
                    self._repeat_command(event, changes)
                    continue
                self._repeat_input(event, changes)
                outbox = self._operations.outbox
                if len(outbox) > 1 and (found := find_reordering(outbox, turn, index + 1)):
                    raise self._mismatch(*found)
            if not turn.get("more"):
                self._check_sent()
            self._program.twins.compare(memo.get("twins", {}))
            self._recorded = {}
        self._program.is_replaying = False

    def _check_rules(self, rules: int) -> None:
        if rules != RULES:
            needed = "the SDK of 0.8.0" if rules < RULES else "a newer SDK"
            raise WorkflowCodeError(f"{self._source}: the run follows rules {rules}, which this "
                                    f"SDK cannot replay; start a worker with {needed}, and retry")

    def _repeat_input(self, input: Json, changes: Changes) -> None:
        self._check_sent()
        if not self._program.accepts(input):
            subject = input.get("type") or f"operation {input.get('id')}"
            raise self._mismatch(None, f"no longer waits for {subject}")

        source, subject = self._place_of(input)
        try:
            self._deliver(input, self.number)
        except Uncaught as uncaught:
            message = f"no longer catches the error of operation {uncaught.id}"
            raise self._mismatch(None, message) from None

        self._note_renames(self._program.renames, source, subject, changes)
        self._program.renames.clear()

    def _place_of(self, input: Json) -> tuple[str, str]:
        """Return the source line that reads an input, and a name for the input."""
        entry = self._operations.open.get(input.get("id", 0))
        if entry and entry.operation:
            return entry.operation.source, f"the result of {entry.operation.name}"
        subject = f"the message {input['type']}" if input["input"] == "signal" else "the input"
        return self._source, subject

    def _note_extra_members(self, turn: _Turn, subject: str) -> None:
        """Record what looks like a rename on arrival, so that unchanged code replays it."""
        for rename in self._program.renames:
            if (digest := rename_digest(subject, rename)) not in self._known_renames:
                self._known_renames.add(digest)
                turn.extra_members.append(digest)
        self._program.renames.clear()

    def _note_renames(
        self, found: Iterable[Rename], source: str, subject: str, changes: Changes
    ) -> None:
        """The same rename usually shows in many operations, and only the first is named."""
        for rename in found:
            if rename.is_by_type and not (rename.gained and self._has_extra_members):
                continue
            lost, gained = ", ".join(rename.lost), ", ".join(rename.gained)
            title = f"{self._name} has probably renamed {lost} to {gained}"
            if (digest := rename_digest(subject, rename)) not in self._known_renames:
                self._known_renames.add(digest)
                changes.add_rename(subject, rename, f"{source}: {title} in {subject}: {rename}, "
                                   "and accepting continues the run without that value")

    def _repeat_command(self, recorded: Json, changes: Changes) -> None:
        outbox = self._operations.outbox
        issued = outbox.popleft().for_replay() if outbox else None
        found = issued.compare(recorded) if issued else None
        if issued and found is not None and "arguments" in issued.members:
            subject = f"the arguments of {issued.members['name']}"
            self._note_renames(issued.renames(recorded), issued.members["source"], subject, changes)
        if found == []:
            return

        now = issued.members if issued else None
        origin = f" from {recorded['source']}" if "source" in recorded else ""
        action = f"issues {shown(now, recorded)}" if now else "waits"
        message = f"now {action}, but the history has {shown(recorded, now)}{origin}"
        if not (now and found and "id" in now):
            raise self._mismatch(now, message)
        changes.add(now, found, self._located(now, message))

    def _check_sent(self) -> None:
        if self._operations.outbox:
            now = self._operations.outbox[0].for_replay().members
            raise self._mismatch(now, f"now issues {shown(now)}, which the history lacks")

    def _mismatch(self, command: Json | None, message: str) -> WorkflowCodeError:
        return WorkflowCodeError(f"{self._located(command, message)}; {_REMEDY}")

    def _located(self, command: Json | None, message: str) -> str:
        source = (command or {}).get("source", self._source)
        return f"{source}: in turn {self.number}, the function {message}"


class _Turn:
    def __init__(self, number: int, previous: str) -> None:
        self.number = number
        self.previous = previous
        self.events: list[Json] = []
        self.extra_members: list[str] = []
        self.is_full = False
        self._commands: list[Json] = []
        self._size = 0

    def add(self, command: Json) -> bool:
        """Return whether the command fits. The cluster rejects one that is too large by itself."""
        self._commands.append(command)
        if len(self._commands) > 1:  # Most turns have one command, which needs no measuring.
            self._size = (self._size or len(encode(self._commands[0]))) + len(encode(command))

        self.is_full = self._size > _TURN_BYTES_MAX or len(self._commands) > _COMMANDS_MAX
        if not self.is_full:
            self.events.append(command)
        return not self.is_full


def read_turns(read_page: Callable[[int], Any], after: int) -> tuple[list[Json], list[str]]:
    """Return all recorded turns after the given number, and the digests of accepted changes."""
    turns: list[Json] = []
    while True:
        page = read_page(after + len(turns))
        turns += page["turns"]
        if not page["turns"] or after + len(turns) >= page["count"]:
            return turns, page.get("accepted", [])
