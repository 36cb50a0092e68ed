"""The latest result of each part of the release tests. The file is committed, so that another
machine can continue."""
import dataclasses
import datetime
import json
import subprocess
from collections.abc import Iterable, Sequence
from pathlib import Path

from results import Result, Verdict

FILE = 'tests/release-results.json'
SOURCES = ('--', '.', f':!{FILE}')  # for git: committing a result does not outdate it
PRODUCT = ('--', '.', ':!tests')


class RecordError(Exception):
    """The checkout or the file is not usable."""


@dataclasses.dataclass(frozen=True)
class Entry:
    commit: str
    passed: bool
    finished: str
    seconds: int
    cpu_seconds: int
    failed: list[str]
    skipped: list[str]
    candidate: str | None = None  # the first commit whose results counted beside this one


class Record:
    """A result counts if it is of the candidate's sources, or of a later commit up to HEAD."""

    def __init__(self, root: Path, candidate: str | None = None) -> None:
        self.root, self.file = root, root / FILE
        self.head = self._resolve('HEAD')
        try:
            rows = json.loads(self.file.read_text()) if self.file.exists() else {}
            self.entries = {part: Entry(**row) for part, row in rows.items()}
        except (ValueError, TypeError, AttributeError) as error:
            raise RecordError(f'cannot read {FILE}: {error}; restore it with git') from None

        self.candidate = self._resolve(candidate or self._recorded_candidate() or 'HEAD')
        if not self._precedes(self.candidate, self.head):
            raise RecordError(f'the candidate {candidate} is not in the history of HEAD')

    def _recorded_candidate(self) -> str | None:
        """A recorded candidate stands until the product changes. Only a maintainer can tell which
        parts such a change affects, and states that by naming the candidate again."""
        for entry in sorted(self.entries.values(), key=lambda each: each.finished, reverse=True):
            if (entry.candidate and self._precedes(entry.candidate, self.head) and
                    self._are_equal(entry.commit, self.head, PRODUCT)):
                return entry.candidate
        return None

    def _git(self, *words: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(['git', *words], cwd=self.root, capture_output=True, text=True,
                              check=False)

    def _resolve(self, name: str) -> str:
        ended = self._git('rev-parse', '--verify', '--end-of-options', f'{name}^{{commit}}')
        if ended.returncode != 0:
            raise RecordError(f"'{name}' is not a commit of this checkout")
        return ended.stdout.strip()

    def _precedes(self, earlier: str, later: str) -> bool:
        return self._git('merge-base', '--is-ancestor', earlier, later).returncode == 0

    def _are_equal(self, one: str, other: str, paths: Sequence[str]) -> bool:
        return self._git('diff', '--quiet', one, other, *paths).returncode == 0

    def _counts(self, commit: str) -> bool:
        if self._precedes(self.candidate, commit) and self._precedes(commit, self.head):
            return True
        return self._are_equal(commit, self.candidate, SOURCES)

    def state(self, part: str) -> str:
        entry = self.entries.get(part)
        if entry is None:
            return 'not run'
        if not entry.passed:
            return 'failed'
        return 'passed' if self._counts(entry.commit) else 'outdated'

    def due(self, parts: Iterable[str]) -> list[str]:
        """Returns the parts that have yet to pass. The one that ran longest ago is first, so a part
        that keeps failing does not hold up the others."""
        return sorted((part for part in parts if self.state(part) != 'passed'),
                      key=lambda part: self.entries[part].finished if part in self.entries else '')

    def describe(self, part: str) -> str:
        line = f'{part:18}{self.state(part):10}'
        if entry := self.entries.get(part):
            line += f'{entry.finished[:10]}  {entry.commit[:8]}{entry.seconds:6} s'
        return line.rstrip()

    def describe_passes(self, parts: Iterable[str]) -> str:
        """Says on which sources the parts passed, whether or not those results still count."""
        commits = [self.entries[part].commit for part in parts
                   if part in self.entries and self.entries[part].passed]
        others = [commit for commit in commits if not self._are_equal(commit, self.head, SOURCES)]

        text = f'{len(commits) - len(others)} passed on the sources of HEAD ({self.head[:8]})'
        if others:
            names = ' '.join(dict.fromkeys(commit[:8] for commit in others))
            text += f', and {len(others)} on other commits: {names}'
        return text

    def require_unchanged(self) -> None:
        """A result names a commit, so the sources must be exactly those of that commit."""
        changed = (self._git('diff', '--name-only', self.head, *SOURCES).stdout +
                   self._git('ls-files', '--others', '--exclude-standard', *SOURCES).stdout)
        if changed:
            raise RecordError(f'cannot record a result, because these files differ from commit '
                              f'{self.head[:8]}; commit them, or use --only\n{changed.rstrip()}')

    def add(self, part: str, results: Sequence[Result], seconds: float) -> None:
        self.require_unchanged()
        failed, skipped = ([case.name for result in results for case in result.having(verdict)]
                           for verdict in (Verdict.FAILED, Verdict.SKIPPED))
        now = datetime.datetime.now(datetime.UTC).isoformat(timespec='seconds')
        cpu_seconds = sum(result.outcome.cpu_seconds for result in results)
        self.entries[part] = Entry(self.head, not failed, now, round(seconds), round(cpu_seconds),
                                   failed, skipped, self.candidate)

        rows = {name: dataclasses.asdict(self.entries[name]) for name in sorted(self.entries)}
        partial = self.file.with_suffix('.partial')
        partial.write_text(json.dumps(rows, indent=2) + '\n')
        partial.replace(self.file)
