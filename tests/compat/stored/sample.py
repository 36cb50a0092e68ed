"""A sample is a compressed folder that a release wrote, with the answers that it gave."""

import json
import subprocess
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

import pytest
from releases import Release

SAMPLES = Path(__file__).with_name('samples')
EXPECTED = 'expected.json'
NODE_FILES = ('n1', 'connection')  # of test.cluster(1)


@dataclass(frozen=True)
class Kind:
    """`record(test, release)` runs the release's programs, and returns the expected answers. The
    sample keeps those, and whatever matches `files` in the test's directory."""

    name: str
    releases: tuple[Release, ...]
    record: Callable
    files: tuple[str, ...]

    @property
    def samples(self):
        return [Sample(self, release) for release in self.releases]


@dataclass(frozen=True)
class Sample:
    kind: Kind
    release: Release

    def __str__(self):
        return f'{self.release.name}-{self.kind.name}'

    @property
    def path(self):
        return SAMPLES / self.release.name / f'{self.kind.name}.tar.zst'

    def pack(self, test, expected):
        folder = Path(test.directory)
        (folder / EXPECTED).write_text(json.dumps(expected, indent=1))
        names = sorted(path.name for pattern in self.kind.files for path in folder.glob(pattern))
        packed = subprocess.check_output(
            ['tar', '--create', '--use-compress-program=zstd -19', '--sparse', '--owner=0',
             '--group=0', '--hole-detection=raw', '--exclude=*.sock', EXPECTED, *names], cwd=folder)

        self.path.parent.mkdir(parents=True, exist_ok=True)
        self.path.write_bytes(packed)

    def unpack(self, test):
        """Copies the files into the test's directory, and returns the expected answers."""
        assert self.path.exists(), f'run tests/compat/stored/record.py {self.release.name}'
        subprocess.run(['tar', '--extract', '--zstd', '--no-same-owner', '--warning=no-timestamp',
                        '--file', self.path], cwd=test.directory, check=True)
        return json.loads(Path(test.path(EXPECTED)).read_text())


def each_sample(*kinds):
    samples = [sample for kind in kinds for sample in kind.samples]
    return pytest.mark.parametrize('sample', samples, ids=str)


def stored_node(test, connection='connection'):
    """Returns today's node for an unpacked directory, not yet started. The recorded ports may be in
    use, so it has new ones, to which commands connect with the stored credential."""
    stored = Path(test.path(connection)).read_text()
    (node,) = test.cluster(1).connect(stored.strip().partition('?')[2]).nodes
    return node
