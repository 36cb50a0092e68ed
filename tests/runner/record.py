"""The latest result of each part of the release tests. The file is committed, so that another
machine can continue."""
import dataclasses
import datetime
import json
import subprocess
from collections.abc import Iterable, Sequence
from fnmatch import fnmatchcase
from pathlib import Path

from results import Result, Verdict

FILE = 'tests/release-results.json'
SOURCES = ('--', '.', f':!{FILE}')  # for git: committing a result does not outdate it
MANUAL = ('*.md', 'docs/*', 'mkdocs.yml', 'packaging/manual/*')
TESTS = ('tests/*', '.ci/*', '.github/*', 'console/e2e/*', 'sdk/python/tests/*',
         'sdk/typescript/test/*', '*/src/test/*', '*.test.ts', '*.test.tsx', '*_test.go')


def outdates(path: str, part: str) -> bool:
    """A changed test outdates nothing, because its author runs its part."""
    if any(fnmatchcase(path, pattern) for pattern in MANUAL):
        return part == 'manual'
    return not any(fnmatchcase(path, pattern) for pattern in TESTS)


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
    """A result counts until the product's source changes. A maintainer who knows better
    names a candidate: the changes from that commit up to HEAD then outdate no result."""

    def __init__(self, root: Path, candidate: str | None = None) -> None:
        self.root, self.file = root, root / FILE
        self.head = self._resolve('HEAD')
        self._changes: dict[str, list[str] | None] = {}
        self._accepted: dict[str, str] = {}
        try:
            rows = json.loads(self.file.read_text()) if self.file.exists() else {}
            self.entries = {part: Entry(**row) for part, row in rows.items()}
        except (ValueError, TypeError, AttributeError) as error:
            raise RecordError(f'cannot read {FILE}: {error}; restore it with git') from None

        self.candidate = self._resolve(candidate) if candidate else None
        if self.candidate and not self._precedes(self.candidate, self.head):
            raise RecordError(f'the candidate {candidate} is not in the history of HEAD')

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

    def _changes_since(self, commit: str) -> list[str] | None:
        """Returns the files in which HEAD differs, or None if the checkout lacks the commit."""
        if commit not in self._changes:
            ended = self._git('diff', '--name-only', '--no-renames', '-z', commit, self.head,
                              *SOURCES)
            self._changes[commit] = ended.stdout.split('\0')[:-1] if ended.returncode == 0 else None
        return self._changes[commit]

    def _accepted_up_to(self, commit: str) -> str:
        """Returns the latest commit for which a candidate has accepted a result of `commit`."""
        recorded = {(entry.candidate, entry.commit) for entry in self.entries.values()}
        latest = commit
        for first, last in {(self.candidate, self.head)} if self.candidate else recorded:
            if (first and self._precedes(first, commit) and self._precedes(latest, last) and
                    self._precedes(last, self.head)):
                latest = last
        return latest

    def _outdated_by(self, part: str) -> list[str]:
        """Returns what has changed since the part ran, as far as that outdates it."""
        entry = self.entries[part]
        if entry.commit not in self._accepted:
            self._accepted[entry.commit] = self._accepted_up_to(entry.commit)

        changes = self._changes_since(self._accepted[entry.commit])
        if changes is None:
            return ['a commit that this checkout does not have']
        return [path for path in changes if outdates(path, part)]

    def state(self, part: str) -> str:
        entry = self.entries.get(part)
        if entry is None:
            return 'not run'
        if not entry.passed:
            return 'failed'
        return 'outdated' if self._outdated_by(part) else 'passed'

    def due(self, parts: Iterable[str]) -> list[str]:
        """Returns the parts that have yet to pass. The one that ran longest ago is first, so a part
        that keeps failing does not hold up the others."""
        return sorted((part for part in parts if self.state(part) != 'passed'),
                      key=lambda part: self.entries[part].finished if part in self.entries else '')

    def describe(self, part: str) -> str:
        line = f'{part:18}{self.state(part):10}'
        if entry := self.entries.get(part):
            line += f'{entry.finished[:10]}  {entry.commit[:8]}{entry.seconds:6} s'
        if self.state(part) == 'outdated':
            first, *others = self._outdated_by(part)
            line += f'  by {first}' + (f' and {len(others)} more' if others else '')
        return line.rstrip()

    def describe_passes(self, parts: Iterable[str]) -> str:
        """Says on which sources the parts passed, whether or not those results still count."""
        commits = [self.entries[part].commit for part in parts
                   if part in self.entries and self.entries[part].passed]
        others = [commit for commit in commits if self._changes_since(commit) != []]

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
