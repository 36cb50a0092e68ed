"""A pytest plugin that writes the log of cases which results.py reads."""

import os
from pathlib import Path

import pytest


def _log(line: str) -> None:
    with open(os.environ['SUITE_LOG'], 'a') as log:
        print(line, file=log)


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption('--build')  # which the conformance suite reads


def pytest_runtest_logstart(nodeid: str) -> None:
    _log(f'=== RUN {_name(nodeid)}')


def pytest_runtest_logreport(report: pytest.TestReport) -> None:
    if report.failed or (report.passed and report.when == 'call'):
        _log(f'--- {"PASS" if report.passed else "FAIL"}: {_name(report.nodeid)}')


def _name(nodeid: str) -> str:
    path, _, case = nodeid.partition('::')
    return f'{Path(path).stem}::{case}'
