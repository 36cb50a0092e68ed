"""The fixtures that the cases of this folder share."""

from pathlib import Path

import pytest
from releases import ROOT, Programs


@pytest.fixture(autouse=True)
def _standard_names(monkeypatch):
    """The cases have taken the upgrade step, so both releases print the same names."""
    monkeypatch.setenv('PAWL_NAMES', 'standard')


@pytest.fixture
def today(request):
    """The build under test."""
    return Programs(ROOT, Path(request.config.option.build).resolve())
