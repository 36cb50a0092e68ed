"""Serves functions in a worker: their cache, their turns, and the turns that reports carry."""

import asyncio
import collections
import functools
import queue
import threading
import time
from collections.abc import Awaitable, Callable
from typing import Any, NamedTuple

import msgspec

from pawl._declared.operations import Json, WorkflowCodeError
from pawl._errors import PawlError, StepCancelled, StepError
from pawl._function.errors import CODE_ERROR_TYPE, defect, incident
from pawl._function.excess import check_turn
from pawl._function.execution import Activity, Execution, read_turns
from pawl._function.registry import Registry
from pawl._function.threads import TurnThreads
from pawl._function.watchdog import Watchdog
from pawl._handlers import failed
from pawl._held import Job
from pawl._logs import current_step, log
from pawl._responses import LARGE_BODY_BYTES
from pawl._values import encode

# A result waits this long for its turn. That must exceed the queue of a busy worker, because a
# result that is sent alone needs a turn step, which makes the worker busier still.
_CARRY_SECONDS_MAX = 1.0
_OVERDUE_CHECK_SECONDS = 0.025
_LONG_RUN_TURNS = 10_000
_DEFECTS_MAX = 1000
TURN_TIMEOUT = 10.0


class _LateTurn(NamedTuple):
    """A turn whose result was sent alone meanwhile. The turn step for that result can send it."""

    turn: Json
    operation: int
    report: bytes

    def answers(self, offer: Json) -> bool:
        follows = offer["fence"] == self.turn["previous"]
        first: Json = next(iter(offer["inputs"]), {})
        if not follows or (first.get("input"), first.get("id")) != ("result", self.operation):
            return False

        # The recorded result can be that of another attempt, or of an operator.
        return encode(first.get("value")) == encode(_as_recorded(self.report)["output"])


class _Run:
    """The work on one run happens one piece at a time. Only that piece may use `execution`."""

    __slots__ = ("confirmed_id", "execution", "id", "is_busy", "late", "waiting")

    def __init__(self, id: str) -> None:
        self.id = id
        self.execution: _Shared | None = None
        self.is_busy = False  # also while the report with a turn has no answer
        self.waiting: list[Callable[[], None]] = []
        self.confirmed_id = 0  # the last operation before the turn in flight
        self.late: _LateTurn | None = None  # `execution` is ahead of the history by this turn


class _Shared:
    """An execution with its users: the cache, and the inline steps that read its variables."""

    __slots__ = ("execution", "users")

    def __init__(self, execution: Execution) -> None:
        self.execution = execution
        self.users = 1


class _Result:
    """The report of a completed step. It is sent once, with a turn or alone."""

    def __init__(self, job: Job, report: bytes) -> None:
        self.job = job
        self.report = report
        self._claim = threading.Lock()

        # Most of the time until the step's timeout must remain for the report.
        now = time.monotonic()
        self.deadline = now + min((job.expires_at - now) / 4, _CARRY_SECONDS_MAX)

    @property
    def is_claimed(self) -> bool:
        return self._claim.locked()

    def claim(self) -> bool:
        return self._claim.acquire(blocking=False)

    def send_alone(self) -> None:
        if self.claim():
            self.job.held.finish(self.job, self.report)


def _recorded_number(text: str) -> float:
    number = float(text)
    if number.is_integer() and (abs(number) > 2**53 or text == "-0.0"):
        raise ValueError(text)
    return int(number) if number.is_integer() else number


_decode_recorded = msgspec.json.Decoder(float_hook=_recorded_number).decode


def _as_recorded(report: bytes) -> Json:
    """Return a report as a replay will read it, where 3.0 is 3. It is empty if that is unsure."""
    try:
        members: Json = _decode_recorded(report)
    except ValueError:
        return {}
    return members


def _turn_report(report: bytes, turn: Json) -> bytes:
    return b'%b,"turn":%b}' % (report[:-1], encode(turn))


class Host:
    """Turns run on threads of their own, so that slow handlers do not delay them.

    HeldSteps calls back under its lock, so no method of it is called under the lock of the host.
    """

    def __init__(
        self, registry: Registry, cache_size: int, run_handlers: Callable[[list[Job]], None],
        loop: asyncio.AbstractEventLoop | None, turn_timeout: float = TURN_TIMEOUT,
    ) -> None:
        self._registry = registry
        self._cache_size = cache_size
        self._run_handlers = run_handlers
        self._loop = loop
        self._lock = threading.Lock()
        self._may_carry = True
        self._runs: dict[str, _Run] = {}
        self._idle: collections.OrderedDict[str, _Run] = collections.OrderedDict()
        # These wait for a turn step, by their run and the fence of its last turn.
        self._defects: dict[tuple[str, str], WorkflowCodeError] = {}
        self._wake: Callable[[str, str], None] | None = None  # of the latest session
        self._threads = TurnThreads()
        self._results: queue.SimpleQueue[_Result | None] = queue.SimpleQueue()
        self.watchdog = Watchdog(turn_timeout, self._activities, self._threads.replace_stuck)
        if registry.functions:
            self._threads.start()
            self.watchdog.start()
            threading.Thread(target=self._send_overdue, name="pawl-turn", daemon=True).start()

    def submit(self, jobs: list[Job]) -> None:
        """Serve the steps of a poll."""
        others = []
        for job in jobs:
            if job.operation is not None and self._registry.functions:
                job.on_result = self._offer_result
            if job.step.type not in self._registry.functions:
                others.append(job)
                continue
            serve = self._serve_turn if job.operation is None else self._prepare_inline
            with self._lock:
                self._wake = job.held.wake
                run = self._runs.get(job.step.run) or _Run(job.step.run)
                self._runs[run.id] = run
                self._enqueue(run, functools.partial(serve, run, job))
        self._run_handlers(others)

    def flush_results(self) -> None:
        """Send the results that wait for their turns, and let no later one wait."""
        with self._lock:
            self._may_carry = False
        self._results.put(None)

    def close(self) -> None:
        with self._lock:
            self._cache_size = 0
            self._evict()
            self._threads.close()
        self.watchdog.close()

    def _activities(self) -> list[Activity]:
        with self._lock:
            cached = [run.execution for run in self._runs.values() if run.is_busy]
        return [activity for each in cached if each and (activity := each.execution.activity)]

    def _send_overdue(self) -> None:
        waiting: list[_Result] = []
        while True:
            while not (waiting and self._results.empty()):
                if (result := self._results.get()) is None:
                    for each in waiting:
                        each.send_alone()
                    return
                waiting.append(result)

            time.sleep(_OVERDUE_CHECK_SECONDS)
            now = time.monotonic()
            for result in waiting:
                if result.deadline <= now:
                    result.send_alone()
            waiting = [each for each in waiting if not each.is_claimed]
            result = None  # An idle thread must not keep a large payload alive.

    # The order of work, and the cache

    def _enqueue(self, run: _Run, work: Callable[[], None]) -> None:
        """The work must lead to one call of `_release`. The caller has the lock."""
        if run.is_busy:
            run.waiting.append(work)
        else:
            run.is_busy = True
            self._idle.pop(run.id, None)
            self._threads.post(work)

    def _release(self, run: _Run, *, keep: bool) -> None:
        with self._lock:
            execution = run.execution and run.execution.execution
            is_spent = execution and (execution.is_finished or not execution.is_usable)
            if execution and not keep:
                execution.is_usable = False
            if not keep or (is_spent and not run.late):
                self._discard(run)
            run.confirmed_id = execution.last_id if execution else 0
            if run.waiting:
                if not self._cache_size:
                    self._discard(run)
                self._threads.post(run.waiting.pop(0))
                return

            run.is_busy = False
            if run.execution:
                self._idle[run.id] = run
                self._evict()
            else:
                del self._runs[run.id]

    def _evict(self) -> None:
        while len(self._idle) > self._cache_size:
            _, run = self._idle.popitem(last=False)
            del self._runs[run.id]
            self._discard(run)

    def _discard(self, run: _Run) -> None:
        if run.execution:
            self._drop(run.execution)
            run.execution = run.late = None

    def _drop(self, shared: _Shared) -> None:
        shared.users -= 1
        if not shared.users:
            self._threads.post(shared.execution.close)

    def _drop_user(self, shared: _Shared) -> None:
        with self._lock:
            self._drop(shared)

    def _catch_up(self, run: _Run, job: Job, number: int, fence: str | None) -> _Shared:
        """Return the function after at least `number` turns. `fence` is that of the last one."""
        if run.late:
            with self._lock:
                self._discard(run)

        if shared := run.execution:
            cached = shared.execution
            is_current = cached.number == number and fence in (None, cached.fence)
            if is_current or cached.number > number:
                return shared
            turns, accepted = self._read_turns(job, max(cached.number - 1, 0))
            if turns and (turns[0]["number"], turns[0]["fence"]) == (cached.number, cached.fence):
                cached.replay(turns[1:], accepted)
                return shared
            with self._lock:
                self._discard(run)

        run.execution = shared = _Shared(self._registry.execution(job.step.type))
        shared.execution.unrecorded.on_defect = functools.partial(self._note_defect, run.id,
                                                                  shared.execution)
        if number:
            shared.execution.replay(*self._read_turns(job, 0))
        return shared

    def _read_turns(self, job: Job, after: int) -> tuple[list[Json], list[str]]:
        assert job.held.read_turns
        self._threads.hand_over()
        return read_turns(functools.partial(job.held.read_turns, job.step), after)

    # Defects between turns

    def _note_defect(self, id: str, execution: Execution, defect: WorkflowCodeError) -> None:
        """Any thread can call this, also after the function has left the cache."""
        with self._lock:
            run = self._runs.setdefault(id, _Run(id))
            self._enqueue(run, functools.partial(self._request_turn, run, execution, defect))

    def _request_turn(self, run: _Run, execution: Execution, defect: WorkflowCodeError) -> None:
        if not execution.is_usable:  # It has already failed, or its last turn does not count.
            return self._release(run, keep=True)

        with self._lock:
            self._defects[run.id, execution.fence] = defect
            if len(self._defects) > _DEFECTS_MAX:
                del self._defects[next(iter(self._defects))]
        threading.Thread(target=self._wake, args=(run.id, execution.fence), name="pawl-wake",
                         daemon=True).start()
        self._release(run, keep=not run.execution or run.execution.execution is not execution)

    # Steps of the type NAME:VERSION

    def _serve_turn(self, run: _Run, job: Job) -> None:
        if not job.held.begin(job):
            return self._release(run, keep=True)
        current_step.set(job.step)
        try:
            turn = self._take_turn(run, job)
            report = job.encode_report("completed", **({"turn": turn} if turn else {}))
            if turn:
                check_turn(turn, len(report))
        except BaseException as error:
            self._release(run, keep=False)
            return job.held.finish(job, self._failure(job, error))

        if turn:
            self._await_answer(run, job, turn)
        else:
            self._release(run, keep=True)
        job.held.finish(job, report)

    def _take_turn(self, run: _Run, job: Job) -> Json | None:
        offer = job.step.input
        with self._lock:
            if noted := self._defects.pop((run.id, offer["fence"]), None):
                raise noted

        if run.late and run.late.answers(offer):
            assert run.execution
            turn, run.late = run.late.turn, None
            run.execution.execution.fence = job.step.fence
            return turn

        execution = self._catch_up(run, job, offer["turn"], offer["fence"]).execution
        return execution.take_turn(offer["turn"], offer["inputs"], job.step.fence)

    def _prepare_inline(self, run: _Run, job: Job) -> None:
        current_step.set(job.step)
        try:
            shared = self._catch_up(run, job, job.step.input["turn"], None)
            inline = shared.execution.inline(job.step.input["inline"])
        except BaseException as error:
            self._release(run, keep=False)
            if job.held.begin(job):
                job.held.finish(job, self._failure(job, error))
            return

        if inline is None:
            self._release(run, keep=True)
            if job.held.begin(job):
                ended = StepError("the function has ended the step", retryable=False, effect="none")
                job.held.finish(job, failed(job, ended))
            return

        with self._lock:
            shared.users += 1
        job.held.watch(job, functools.partial(self._drop_user, shared))
        job.step.input = None
        job.handler = inline.handler(functools.partial(self._wait, job), self._registry.warnings)
        self._release(run, keep=True)
        self._run_handlers([job])

    @staticmethod
    def _failure(job: Job, error: BaseException) -> bytes | None:
        if isinstance(error, PawlError):
            if error.code == "STALE":
                return job.encode_report("returned")
            return failed(job, StepError(f"cannot read the turns: {error}", type=CODE_ERROR_TYPE,
                                         status=503, effect="none", temporary=True))
        if not isinstance(error, WorkflowCodeError):
            error = defect(error, job.step.type)
        described = incident(error)
        described.__cause__ = error.__cause__
        return failed(job, described)

    def _wait(self, job: Job, awaitable: Awaitable[Any]) -> Any:
        """Run the coroutine of an inline step on the worker's loop."""
        async def wait() -> Any:
            task = asyncio.current_task()
            assert task
            job.cancel_with(task)
            if job.step.cancelled:
                task.cancel()
            try:
                return await awaitable
            except asyncio.CancelledError:
                raise StepCancelled from None

        assert self._loop
        return asyncio.run_coroutine_threadsafe(wait(), self._loop).result()

    # Turns in the reports of steps

    def _offer_result(self, job: Job, report: bytes) -> None:
        assert job.operation is not None
        result = _Result(job, report)
        with self._lock:
            may_carry = self._may_carry and len(report) <= LARGE_BODY_BYTES
            run = self._runs.get(job.step.run) if may_carry else None
            # A step can finish before the answer to the turn that issued it has arrived.
            if run and (not run.is_busy or (job.operation > run.confirmed_id and not run.waiting)):
                self._enqueue(run, functools.partial(self._carry, run, result))
                return self._results.put(result)
        result.send_alone()

    def _carry(self, run: _Run, result: _Result) -> None:
        job, execution = result.job, run.execution and run.execution.execution
        assert job.operation is not None
        current_step.set(job.step)
        members = _as_recorded(result.report)
        if not (execution and not run.late and execution.can_carry(job.operation)
                and members.get("outcome") == "completed" and not result.is_claimed):
            result.send_alone()
            return self._release(run, keep=True)

        at = job.now + int((time.monotonic() - job.received_at) * 1000)
        input = {"input": "result", "id": job.operation, "at": at, "value": members["output"]}
        try:
            turn = execution.take_turn(execution.number, [input], job.step.fence)
            assert turn
            report = _turn_report(result.report, turn)
        except BaseException:  # The turn step that follows reports the error.
            turn, report = None, b""

        if not turn:
            result.send_alone()
            return self._release(run, keep=False)
        if len(report) > LARGE_BODY_BYTES:  # The result must not wait for that upload.
            result.send_alone()
        if not result.claim():  # A replay would make this busy worker busier still.
            run.late = _LateTurn(turn, job.operation, result.report)
            return self._release(run, keep=True)

        job.report_alone = result.report
        self._await_answer(run, job, turn)
        job.held.finish(job, report)

    def _await_answer(self, run: _Run, job: Job, turn: Json) -> None:
        if turn["number"] == _LONG_RUN_TURNS:
            log.warning("workflow %r has taken %d turns, which slows its replay; call "
                        "ctx.continue_with", job.step.workflow_id, _LONG_RUN_TURNS)
        job.held.watch(job, lambda: self._release(run, keep=job.answer.get("turn") == "accepted"))
