"""Reads the public interface of an SDK, and lists the changes that would break a program.

Each language has a reader, which prints lines of these kinds:

    has NAME              a program may use this name
    has NAME: FACT        and rely on this fact, such as a type or a position
    needs NAME: DEMAND    and must meet this demand, such as a required parameter
    literal NAME: FIELDS  in Go, may give these fields of a struct by position
"""

import subprocess
from pathlib import Path

from releases import ROOT

HERE = Path(__file__).parent
PYTHON = ROOT / 'build/tools/venv/bin/python'  # has the SDK's optional dependencies
VERSION_VALUE = 'has pawl.Version: = '  # the one constant that changes with each release
# The command, its working directory, and the folder that it reads in a source tree.
READERS = {
    'python': ([PYTHON, '-B', 'python_names.py'], HERE, 'sdk/python/src'),
    'typescript': (['node', 'typescript_names.mjs', ROOT], HERE, 'sdk/typescript/dist'),
    'go': (['go', 'run', '-buildvcs=false', '.'], HERE / 'go', 'sdk/go'),
    'java': ([PYTHON, '-B', 'java_names.py'], HERE, 'sdk/java'),
}


def folder(language, tree):
    return tree / READERS[language][2]


def read(language, path):
    words, directory, _ = READERS[language]
    lines = subprocess.check_output([*words, path], cwd=directory, text=True).splitlines()
    return {line for line in lines if not line.startswith(VERSION_VALUE)}


def breaks(old, new):
    """Returns the facts that are gone, and the new demands of names that the release has."""
    lost = {f'no longer {line}' for line in old - new if line.startswith('has ')}
    demanded = {
        f'now {line}'
        for line in new - old
        if line.startswith('needs ') and f'has {line[6:].partition(": ")[0]}' in old
    }
    return sorted(lost | demanded)
