"""The worker: registration of handlers, signals and shutdown."""

import asyncio
import contextlib
import os
import queue
import signal
import ssl
import sys
import threading
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from concurrent.futures import Future, wait
from typing import Any, Literal, Self, overload

import httpx

from pawl._client import Client
from pawl._declared.declarations import DeclaredStep
from pawl._errors import PawlError
from pawl._function.declaration import Function
from pawl._function.host import TURN_TIMEOUT, Host
from pawl._function.orphans import watch_orphans
from pawl._function.registry import Registry
from pawl._gateways import Gateways, Settings
from pawl._handlers import Executor, Handler
from pawl._held import HeldSteps
from pawl._logs import log
from pawl._middleware import Middleware, check
from pawl._retries import is_transient
from pawl._session import Session
from pawl._step import Step
from pawl._token import identity_of
from pawl._typed import Registration, StepType, name_of, types_of

State = Literal["starting", "serving", "stalled", "reconnecting", "draining", "stopped", "failed"]

_CONCURRENCY_MAX = 4096
_TOKEN_INTERVAL = 1.0
_CANCEL_TIMEOUT = 2.0
_LEAVE_TIMEOUT = 3.0
_DEPLOY_INTERVAL = 1.0


class _Run:
    """One run of a worker, supervised by a thread of its own until `done` is resolved.

    It opens its first session once the workflows are deployed. The last of its sessions takes
    steps. Any others have an older token, and are draining.
    """

    def __init__(self, worker: Worker, loop: asyncio.AbstractEventLoop | None) -> None:
        gateways = self._gateways = Gateways(worker._settings)
        token = gateways.token.read()
        handlers = dict(worker._handlers)
        self.done: Future[None] = Future()
        self.started: Future[None] = Future()
        """Resolved when the run opens its first session, or finishes without one."""
        self.start_advice = ""
        self.is_finished = False
        self._is_deployed = False
        self._outage: Exception | None = None
        self._drain_timeout = worker._drain_timeout
        self._stops = 0
        self._error: Exception | None = None
        # Unlike a lock, a SimpleQueue may be used by a signal handler.
        self._changes: queue.SimpleQueue[None] = queue.SimpleQueue()
        self._own_loop = None
        registry = worker._registry
        if loop is None and (registry.functions or any(h.is_async for h in handlers.values())):
            loop = self._own_loop = asyncio.new_event_loop()
            threading.Thread(target=self._run_loop, name="pawl-loop", daemon=True).start()
        self._sessions: list[Session] = []
        self._connect = worker._connect
        self._has_stopped_serving = threading.Event()
        self._has_token_failed = False
        self._executor = Executor(
            handlers, tuple(worker._middleware), lambda: sum(len(s.held) for s in self._sessions),
            worker._concurrency, loop,
        )
        self._functions = Host(registry, worker._cache_size, self._executor.submit, loop,
                               worker._turn_timeout)
        types = [*handlers, *registry.functions]
        self._description = {
            "types": types, "slots": worker._concurrency, "program": worker._name,
            "version": worker._version,
        }
        log.info("serving %s in namespace %s", ", ".join(types), gateways.namespace)
        if not registry.functions:
            self._open_session(token)
            self.started.set_result(None)
        elif not (worker._is_stop_pending or worker._early_signals):
            # During an outage, a request lasts as long as its timeout. No stop waits for it.
            threading.Thread(target=self._deploy, args=(worker._deploy,), name="pawl-deploy",
                             daemon=True).start()
        threading.Thread(target=self._supervise, name="pawl-worker", daemon=True).start()

    @property
    def state(self) -> State:
        if self._error:
            return "failed"
        if self._stops:
            return "stopped" if self.is_finished else "draining"
        if not (self._sessions and self._sessions[-1].has_served):
            return "starting"
        if self._sessions[-1].error:
            return "reconnecting"
        return "stalled" if self._functions.watchdog.error else "serving"

    @property
    def error(self) -> Exception | None:
        if self._error or self._stops:
            return self._error
        if not self._sessions:
            return self._outage
        return self._sessions[-1].error or self._functions.watchdog.error

    def stop(self, *, hurry: bool = False) -> None:
        """Start the drain. With `hurry`, end a drain that has already started."""
        self._stops = self._stops + 1 if hurry else max(self._stops, 1)
        self._changes.put(None)

    def _deploy(self, attempt: Callable[[], None]) -> None:
        while not (self._is_deployed or self._stops or self._error):
            try:
                attempt()
                self._is_deployed = True
            except Exception as error:
                if self._stops:
                    return
                if isinstance(error, PawlError) and is_transient(error):
                    self._outage = error
                    log.warning("cannot deploy the workflows, retrying: %s%s", error,
                                self.start_advice)
                    time.sleep(_DEPLOY_INTERVAL)
                else:
                    log.error("the worker stops: %s", error)
                    self._error = error
        self._changes.put(None)

    def _open_after_deployment(self) -> None:
        self._wait(lambda: self._is_deployed or self._stops or self._error, float("inf"))
        if self._stops or self._error:
            return

        try:
            self._open_session(self._gateways.token.read())
            self.started.set_result(None)
            threading.Thread(target=watch_orphans, args=(self._connect, self._has_stopped_serving),
                             name="pawl-orphans", daemon=True).start()
        except Exception as error:
            self._error = error

    def _open_session(self, token: str) -> None:
        held = HeldSteps(on_idle=lambda: self._changes.put(None))
        session = Session(self._gateways, token, held, self._functions.submit, self._description,
                          lambda error: self._fail(held, error))
        for previous in self._sessions[-1:]:
            session.has_served, session.error = previous.has_served, previous.error
            previous.held.drain()
        self._sessions = [*self._sessions, session]
        session.start()

    def _follow_token(self) -> None:
        try:
            token = self._gateways.token.read()
        except Exception as error:
            if not self._has_token_failed:
                log.warning("cannot read the token, keeping the current one: %s", error)
            self._has_token_failed = True
        else:
            self._has_token_failed = False
            if identity_of(token) == identity_of(self._sessions[-1].token):
                self._sessions[-1].token = token
            else:
                log.info("the token has changed; polling under a new worker ID")
                self._open_session(token)
        for session in self._sessions[:-1]:
            if session.held.is_idle() or session.is_rejected:
                session.held.cancel_handlers()
                session.leave(_LEAVE_TIMEOUT)
                self._sessions = [other for other in self._sessions if other is not session]

    def _is_idle(self) -> bool:
        return all(session.held.is_idle() for session in self._sessions)

    def _fail(self, held: HeldSteps, error: Exception) -> None:
        if not held.is_closed and self._error is None:
            log.error("the worker stops: %s", error)
            self._error = error
            self._changes.put(None)

    def _run_loop(self) -> None:
        assert self._own_loop
        with contextlib.closing(self._own_loop):
            self._own_loop.run_forever()

    def _wait(self, is_over: Callable[[], object], timeout: float) -> bool:
        deadline = time.monotonic() + timeout
        while not is_over() and (remaining := deadline - time.monotonic()) > 0:
            with contextlib.suppress(queue.Empty):
                self._changes.get(timeout=min(remaining, 3600))
        return bool(is_over())

    def _supervise(self) -> None:
        interval = _TOKEN_INTERVAL if self._gateways.token.can_change else float("inf")
        try:
            if not self._sessions:
                self._open_after_deployment()
            while not self._wait(lambda: self._stops or self._error, interval):
                self._follow_token()
            self._has_stopped_serving.set()
            for session in self._sessions:
                session.held.drain()
            self._wait(
                lambda: self._is_idle() or self._stops > 1 or self._error, self._drain_timeout
            )
            self._functions.flush_results()
            for session in self._sessions:
                session.held.cancel_handlers()
            self._wait(self._is_idle, _CANCEL_TIMEOUT)
            for session in self._sessions:
                session.leave(_LEAVE_TIMEOUT)
            self._executor.close()
            self._functions.close()
            if self._own_loop:
                self._own_loop.call_soon_threadsafe(self._own_loop.stop)
        except Exception as error:
            self._error = self._error or error
        self.is_finished = True
        if self._error:
            self.done.set_exception(self._error)
        else:
            self.done.set_result(None)
        if not self.started.done():
            self.started.set_result(None)

    @contextlib.contextmanager
    def entering(self, timeout: float | None) -> Iterator[None]:
        """Surround the wait of a `with` statement, and raise the error of a failed start."""
        if timeout is None:
            self.start_advice = "; to start the application meanwhile, pass start_timeout"
        try:
            yield
        except BaseException:
            self.stop()
            raise

        if not self.started.done():
            log.warning("the workflows are not deployed yet; continuing in the background")
        elif not self._sessions:
            self.done.result()


@contextlib.contextmanager
def _on_signals(action: Callable[[], None], is_wanted: bool) -> Iterator[None]:
    pid = os.getpid()

    def handle(number: int, _frame: object) -> None:
        if os.getpid() == pid:
            action()
        else:  # A child that a handler has forked, as `multiprocessing` does, must stay killable.
            signal.signal(number, previous[number] or signal.SIG_DFL)
            signal.raise_signal(number)

    previous: dict[int, Any] = {}
    if is_wanted and threading.current_thread() is threading.main_thread():
        for number in (signal.SIGTERM, signal.SIGINT):
            previous[number] = signal.signal(number, handle)
    try:
        yield
    finally:
        for signal_number, handler in previous.items():
            signal.signal(signal_number, handler or signal.SIG_DFL)


class Worker:
    """Executes the steps of one namespace.

    `url`, `token` and `namespace` default to `PAWL_URL`, `PAWL_TOKEN` or `PAWL_TOKEN_FILE`, and
    `PAWL_NAMESPACE`, which are read when the worker starts. A token function or file is read again
    every second. `concurrency` is the number of steps that the worker holds at once.
    When it stops, handlers have `drain_timeout` seconds to finish. `name` and `version` appear in
    `pawl worker ls`.

    The worker deploys and serves `workflows`, and keeps up to `cache_size` suspended functions. It
    serves the declared `steps` and those in any `calls`, with their compensations. It is
    `"stalled"` while a function has run for more than `turn_timeout` seconds without waiting.

    As a context manager, the worker runs in the background and drains at the end of the block.
    It installs no signal handlers then. With `async with`, coroutines run on the current loop.
    The block starts when the workflows are deployed, or after `start_timeout` seconds. Pass that
    option in a web service, which must also start while the cluster is unreachable.
    """

    def __init__(
        self,
        url: str | Sequence[str] | None = None,
        *,
        token: str | Callable[[], str] | None = None,
        namespace: str | None = None,
        tls: ssl.SSLContext | None = None,
        concurrency: int = 16,
        drain_timeout: float = 25.0,
        name: str | None = None,
        version: str = "",
        headers: Mapping[str, str] | None = None,
        http_client: httpx.Client | None = None,
        workflows: Sequence[Function[Any, Any]] = (),
        steps: Sequence[DeclaredStep[Any, Any]] = (),
        cache_size: int = 2000,
        turn_timeout: float = TURN_TIMEOUT,
        start_timeout: float | None = None,
    ) -> None:
        if start_timeout is not None and not 0 <= start_timeout <= threading.TIMEOUT_MAX:
            raise ValueError(f"start_timeout must be None or seconds from 0, not {start_timeout}")
        if not turn_timeout > 0:
            raise ValueError(f"turn_timeout must be more than 0, not {turn_timeout}")
        if not 1 <= concurrency <= _CONCURRENCY_MAX:
            raise ValueError(f"concurrency must be 1 to {_CONCURRENCY_MAX}, not {concurrency}")
        if cache_size < 0:
            raise ValueError(f"cache_size must not be negative, but is {cache_size}")
        self._settings = Settings(url, token, namespace, tls, headers, http_client)
        self._settings.check(httpx.Client)
        self._concurrency = concurrency
        self._drain_timeout = drain_timeout
        self._name = name or os.path.basename(sys.argv[0] if sys.argv else "") or "python"
        self._version = version
        self._handlers: dict[str, Handler] = {}
        self._middleware: list[Middleware[Step[Any]]] = []
        self._run: _Run | None = None
        self._start_error: Exception | None = None
        self._is_stop_pending = False
        self._early_signals = 0
        self._pawl_start_timeout = start_timeout
        self._cache_size = cache_size
        self._turn_timeout = turn_timeout
        self._connect = lambda: Client(
            url, token=token, namespace=namespace, tls=tls, headers=headers, http_client=http_client
        )
        self._registry = Registry(workflows, steps, self._handlers)

    @property
    def state(self) -> State:
        """What the worker is doing. It is ready only while it is `"serving"`."""
        if self._start_error:
            return "failed"
        return self._run.state if self._run else "stopped"

    @property
    def error(self) -> Exception | None:
        """Why the worker has failed, is stalled or cannot poll."""
        return self._start_error or (self._run.error if self._run else None)

    def use[M: Middleware[Step[Any]]](self, middleware: M) -> M:
        """Run a generator function around every handler. The first one added is the outermost.

        It receives the step and yields once. The `yield` returns the output, or raises the error.
        A return value other than None replaces the output.
        """
        check(middleware)
        if self._is_running():
            raise RuntimeError("cannot add middleware to a running worker")
        self._middleware.append(middleware)
        return middleware

    @overload
    def step[Function: Callable[..., Any]](self, type: str) -> Callable[[Function], Function]: ...

    @overload
    def step[Input, Output](
        self, type: StepType[Input, Output] | DeclaredStep[Input, Output]
    ) -> Registration[Input, Output]: ...

    def step(self, type: str | StepType[Any, Any] | DeclaredStep[Any, Any]) -> Any:
        """Return a decorator that registers the handler of a step type and leaves it unchanged.

        A `def` handler runs on a thread, and an `async def` handler on an event loop. It receives
        the Step, or the input if it is decorated with `pawl.plain`.
        """
        handle = type._type if isinstance(type, DeclaredStep) else type
        name = name_of(handle)
        if not isinstance(handle, str | StepType) or not name:
            raise TypeError('name the step type, as in @worker.step("payment.charge")')

        def register[F: Callable[..., Any]](function: F) -> F:
            if self._is_running():
                raise RuntimeError(f"cannot add the step type {name!r} to a running worker")
            if name in self._handlers:
                raise ValueError(f"the step type {name!r} already has a handler")
            if isinstance(type, DeclaredStep):
                self._registry.add_handler(type._with_handler(function), type._input_type)
            else:
                self._handlers[name] = Handler(function, types_of(type)[0])
            return function

        return register

    def run(self) -> None:
        """Serve steps until SIGTERM, SIGINT or `stop`, then drain. A second signal ends the drain.

        Raises PawlError if the cluster rejects the worker, for example for a revoked token. An
        unreachable cluster is retried forever.
        """
        with _on_signals(self._signalled, True):
            done = self._start(None).done
            while not done.done():
                # The timeout runs the handler of a signal that another thread has received.
                with contextlib.suppress(TimeoutError):
                    done.exception(timeout=1)
            done.result()

    async def run_async(self, *, handle_signals: bool = True) -> None:
        """Like `run`, but with `async def` handlers on the current loop. Drains when cancelled.

        Inside a server that handles signals itself, use `async with worker` instead.
        """
        with _on_signals(self._signalled, handle_signals):
            run = self._start(asyncio.get_running_loop())
            done = asyncio.wrap_future(run.done)
            try:
                await asyncio.shield(done)
            except asyncio.CancelledError:
                run.stop()
                await asyncio.shield(done)
                raise

    def stop(self) -> None:
        """Start the drain and return immediately. Any thread may call this.

        If the worker is not running yet, it stops as soon as it starts.
        """
        self._is_stop_pending = True
        if self._run and self._is_running():
            self._is_stop_pending = False
            self._run.stop()

    def __enter__(self) -> Self:
        run = self._start(None)
        with run.entering(self._pawl_start_timeout):
            wait([run.started], self._pawl_start_timeout)
        return self

    def __exit__(self, *_exception: object) -> None:
        assert self._run
        self._run.stop()
        self._run.done.result()

    async def __aenter__(self) -> Self:
        run = self._start(asyncio.get_running_loop())
        with run.entering(self._pawl_start_timeout):
            if not run.started.done():
                started = asyncio.wrap_future(run.started)
                await asyncio.wait([started], timeout=self._pawl_start_timeout)
        return self

    async def __aexit__(self, *_exception: object) -> None:
        assert self._run
        self._run.stop()
        await asyncio.shield(asyncio.wrap_future(self._run.done))

    def _is_running(self) -> bool:
        return self._run is not None and not self._run.is_finished

    def _signalled(self) -> None:
        if self._run and self._is_running():
            self._run.stop(hurry=True)
        else:  # A handler can already be running before `_start` has stored the run.
            self._early_signals += 1

    def _deploy(self) -> None:
        self._registry.deploy(self._connect)

    def _start(self, loop: asyncio.AbstractEventLoop | None) -> _Run:
        if self._is_running():
            raise RuntimeError("the worker is already running")
        try:
            if not (self._handlers or self._registry.functions):
                raise ValueError("the worker has no handlers; register one with @worker.step(TYPE)")
            self._run = _Run(self, loop)
        except Exception as error:
            self._start_error = error
            raise
        self._start_error = None
        for _ in range(self._early_signals):
            self._run.stop(hurry=True)
        self._early_signals = 0
        if self._is_stop_pending:
            self.stop()
        return self._run
