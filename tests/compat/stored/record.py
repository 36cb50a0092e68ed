"""Write the missing samples of a release, with its own programs. Needs root and libfaketime."""

import argparse
import configparser
import datetime
import importlib
import os
import shutil
import sys
import tempfile
import types
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[2]
# Whatever can expire has then expired before the first test, and no machine's clock is earlier.
RECORDED_ON = datetime.date(2024, 1, 10)


def _samples():
    modules = [importlib.import_module(f'stored.{path.stem}') for path in HERE.glob('test_*.py')]
    modules.append(importlib.import_module('suites.test_suites'))
    return [sample for module in modules for kind in module.KINDS for sample in kind.samples]


def _backdate(test, programs, library):
    """Makes the test use copies of the programs, among which pawld has a clock in the past. It is
    wrapped in a script, because `pawl serve` does not pass its environment on."""
    programs.use(test)
    test.environment['PAWL_NAMES'] = 'standard'
    # The parts of `pawl serve` can execute further programs only from the system's directories.
    folder = Path(tempfile.mkdtemp(prefix='pawl-sample.', dir='/usr/local/lib'))
    test.defer(shutil.rmtree, folder)
    for program in (test.pawl_path, *programs.build.glob('**/pawl-*')):
        if os.path.isfile(program) and os.access(program, os.X_OK):
            shutil.copy(program, folder)
    shutil.copy(programs.pawld, folder / 'released-pawld')

    days = (datetime.date.today() - RECORDED_ON).days
    (folder / 'pawld').write_text(
        f'#!/bin/sh\nLD_PRELOAD={library} FAKETIME=-{days}d FAKETIME_DONT_FAKE_MONOTONIC=1 '
        f'FAKETIME_FORCE_MONOTONIC_FIX=0 exec {folder}/released-pawld "$@"\n')
    (folder / 'pawld').chmod(0o755)
    test.pawld, test.pawl_path = str(folder / 'pawld'), str(folder / 'pawl')
    test.environment['PATH'] = f'{folder}:{os.environ["PATH"]}'


def _record(sample, library):
    from cluster import Test
    from namespaces import private_network

    programs = sample.release.programs()
    test = Test(types.SimpleNamespace(build=str(programs.build), pawld=programs.pawld,
                                      pawl=programs.pawld, examples='', seed=1), 'sample')
    print(f'{sample}: recording in {test.directory}', flush=True)
    with private_network():
        try:
            _backdate(test, programs, library)
            expected = sample.kind.record(test, sample.release)
        finally:
            test.close()  # with SIGKILL, so that the directories need recovery

    sample.pack(test, expected)
    test.remove()


def main():
    settings = configparser.ConfigParser()
    settings.read(ROOT / 'pytest.ini')
    sys.path[:1] = [str(ROOT / folder) for folder in settings['pytest']['pythonpath'].split()]
    samples = sorted(_samples(), key=str)

    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('release', choices=sorted({sample.release.name for sample in samples}))
    parser.add_argument('--only', choices=sorted({sample.kind.name for sample in samples}))
    options = parser.parse_args()
    if os.geteuid() != 0:
        sys.exit('recording needs root, to install the programs temporarily in /usr/local/lib')
    library = next(Path('/usr/lib').glob('*/faketime/libfaketimeMT.so.1'), None)
    if library is None:
        sys.exit('libfaketime is missing; run scripts/install --integration')

    for sample in samples:
        is_chosen = sample.release.name == options.release and options.only in (
            None, sample.kind.name)
        if is_chosen and not sample.path.exists():
            _record(sample, library)


if __name__ == '__main__':
    main()
