"""Runs jobs in lanes: each lane runs one job at a time, and the lanes run concurrently."""
import contextlib
import dataclasses
import enum
import os
import re
import shlex
import shutil
import signal
import subprocess
import time
from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PROGRESS_S = 30
CLEAN_UP_S = 15
PROGRESS = re.compile(r'^\[(\d+/\d+)\]|\[ *(\d+%)\]|^ *(\d+/\d+) Test', re.M)


class Lane(enum.Enum):
    COMPUTING = 'uses every processor'
    WAITING = 'has many cases that mostly wait for servers'
    SERIAL = 'uses at most one processor for most of its time'


class Suite(enum.Enum):
    """The cases that several jobs divide between them."""

    PYTEST = 'pytest'
    CTEST = 'CTest'
    BROWSER = 'browser'


@dataclasses.dataclass(frozen=True)
class Job:
    name: str
    lane: Lane
    command: str  # for the shell, at the top of the tree; writes JUnit files to $PAWL_REPORTS
    needs: tuple[str, ...] = ()  # these jobs also run, and must pass first
    after: tuple[str, ...] = ()  # if these jobs run, they finish first
    arguments: tuple[str, ...] = ()  # of the command; they select the cases of the suite
    suite: Suite | None = None
    expected_skip: str | None = None  # the reason for which the job's build cannot run some cases
    needs_terminal: bool = False  # for sudo; the other jobs have process groups of their own

    @property
    def line(self) -> str:
        return f'{self.command} {shlex.join(self.arguments)}'.strip()


@dataclasses.dataclass(frozen=True)
class Outcome:
    job: Job
    status: int | None  # None: not run, because a job that it needs did not pass
    output: str = ''
    seconds: float = 0
    cpu_seconds: float = 0
    reports: tuple[bytes, ...] = ()  # JUnit files


def with_needs(chosen: Iterable[Job], table: Mapping[str, Job]) -> list[Job]:
    """Returns the chosen jobs and all that they need, in the order of the table."""
    jobs = {job.name: job for job in chosen}
    while missing := {name for job in jobs.values() for name in job.needs} - jobs.keys():
        jobs |= {name: table[name] for name in missing}
    return [jobs[name] for name in table if name in jobs]


class _Running:
    def __init__(self, job: Job, logs: Path) -> None:
        self.job, self.log, self.started = job, logs / job.name, time.monotonic()
        self.reports = logs / 'reports' / job.name
        shutil.rmtree(self.reports, ignore_errors=True)
        self.reports.mkdir(parents=True)

        with self.log.open('w') as log:
            self.process = subprocess.Popen(['bash', '-c', job.line], cwd=ROOT, stdout=log,
                                            stderr=log, stdin=subprocess.DEVNULL,
                                            env=os.environ | {'PAWL_REPORTS': str(self.reports)},
                                            process_group=None if job.needs_terminal else 0)

    def send(self, number: int) -> None:
        if self.job.needs_terminal:
            self.process.send_signal(number)
        else:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(self.process.pid, number)

    def poll(self) -> Outcome | None:
        pid, status, usage = os.wait4(self.process.pid, os.WNOHANG)
        if pid == 0:
            return None
        self.process.returncode = os.waitstatus_to_exitcode(status)
        return Outcome(self.job, self.process.returncode, self.log.read_text(errors='replace'),
                       time.monotonic() - self.started, usage.ru_utime + usage.ru_stime,
                       tuple(file.read_bytes() for file in sorted(self.reports.glob('*.xml'))))

    def progress(self) -> str:
        counters = PROGRESS.findall(self.log.read_text(errors='replace'))
        return f'{self.job.name} {"".join(counters[-1])}' if counters else self.job.name


def run(jobs: Iterable[Job], logs: Path) -> Iterator[Outcome]:
    """Yields the outcome of each job. A free lane takes its first job that is ready."""
    unfinished = {job.name: job for job in jobs}
    running: dict[Lane, _Running] = {}
    failed: set[str] = set()
    reported = time.monotonic()
    try:
        while unfinished:
            outcomes = []
            for job in unfinished.values():
                if failed.intersection(job.needs):
                    outcomes.append(Outcome(job, None))
                elif job.lane not in running and not unfinished.keys() & {*job.needs, *job.after}:
                    running[job.lane] = _Running(job, logs)
            assert running or outcomes, f'these jobs wait for each other: {list(unfinished)}'
            time.sleep(0.1)
            for lane, each in list(running.items()):
                if outcome := each.poll():
                    outcomes.append(outcome)
                    del running[lane]
            for outcome in outcomes:
                del unfinished[outcome.job.name]
                if outcome.status != 0:
                    failed.add(outcome.job.name)
                yield outcome
            if running and time.monotonic() - reported >= PROGRESS_S:
                reported = time.monotonic()
                print('  running:', ', '.join(each.progress() for each in running.values()))
    finally:
        for each in running.values():
            each.send(signal.SIGINT)
        for each in running.values():
            with contextlib.suppress(subprocess.TimeoutExpired):
                each.process.wait(CLEAN_UP_S)
            each.send(signal.SIGKILL)
