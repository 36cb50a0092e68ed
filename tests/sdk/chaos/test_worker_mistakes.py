"""Mistakes that only the faults in workers expose, each in a test with a single order."""

import shlex
import subprocess
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest

from cluster import ROOT

pytestmark = pytest.mark.slow

WAREHOUSE = [f'{ROOT}/build/tools/venv/bin/python', str(Path(__file__).with_name('warehouse.py'))]
EXIT_CODES = {'check-then-act': 3, 'memory': 4, 'set': 4, 'beside-once': 3}


def judge(test: Any, mistake: str, *options: str) -> int:
    """Return the exit code of the chaos test."""
    worker = shlex.join([*WAREHOUSE, 'serve', mistake])
    dev = ['dev', '--chaos', '--strict', '--timeout', '4m', '--worker', worker]
    ended = subprocess.run(
        [test.pawl_path, *dev, *options, '--', *WAREHOUSE, 'test', mistake],
        cwd=tempfile.mkdtemp(dir=test.directory),
        env=test.environment | {'PYTHONPATH': f'{ROOT}/sdk/python/src', 'TMPDIR': test.directory},
        capture_output=True,
        text=True,
        check=False,
    )
    print(ended.stderr, ended.stdout)
    assert 'Verdict:' in ended.stdout
    return ended.returncode


def judge_seeds(test: Any, mistake: str) -> list[int]:
    def judge_seed(seed: int) -> int:
        return judge(test, mistake, f'--seed={seed}')

    with ThreadPoolExecutor(5) as pool:  # a chaos test mostly waits
        return list(pool.map(judge_seed, range(1, 21)))


@pytest.mark.parametrize('mistake', EXIT_CODES)
def test_repetitions_alone_miss_it(test: Any, mistake: str) -> None:
    assert judge(test, mistake, '--faults', 'repeat,replay') == 0


@pytest.mark.parametrize('mistake', EXIT_CODES)
def test_it_is_caught(test: Any, mistake: str) -> None:
    findings = judge_seeds(test, mistake)
    assert findings.count(EXIT_CODES[mistake]) >= 19, findings


def test_the_correct_worker_passes(test: Any) -> None:
    assert judge_seeds(test, 'none') == [0] * 20
