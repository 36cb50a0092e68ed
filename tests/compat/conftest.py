"""The fixture that the cases of this folder share."""

from pathlib import Path

import pytest
from releases import ROOT, Programs


@pytest.fixture
def today(request):
    """The build under test."""
    return Programs(ROOT, Path(request.config.option.build).resolve())
