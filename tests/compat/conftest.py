"""Assigns each case to the part of the release tier that builds its release."""

from pathlib import Path

import pytest
from releases import ROOT, Programs, Release


def pytest_configure(config):
    config.addinivalue_line('markers', 'part(name): runs only in that part of the release tier')


def _parts_of(item):
    return {mark.args[0] for mark in item.iter_markers('part')}


@pytest.hookimpl(tryfirst=True)  # before the cases are selected by their markers
def pytest_collection_modifyitems(items):
    """A case with several releases runs in the part of the oldest, which must build them all."""
    for item in items:
        parameters = item.callspec.params.values() if hasattr(item, 'callspec') else ()
        parts = {each.part for each in parameters if isinstance(each, Release)}
        for part in sorted(parts - {None} - _parts_of(item)):
            item.add_marker(pytest.mark.part(part))


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_call(item):
    """Fails a case that uses a release which its part does not build. Such a case would pass only
    where the cache already has that release."""
    build = Release.build

    def checked_build(release):
        if release.part not in {None, *_parts_of(item)}:
            pytest.fail(f'the case uses release {release}, but is not in the part {release.part}; '
                        'make the release a parameter of the case')
        return build(release)

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(Release, 'build', checked_build)
        yield


pytest_runtest_setup = pytest_runtest_call  # fixtures use releases too


@pytest.fixture
def today(request):
    """The build under test."""
    return Programs(ROOT, Path(request.config.option.build).resolve())
