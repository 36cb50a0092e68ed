"""A case can use the build of an older release only in that release's part."""

import pytest
from releases import FORMAT_4, LAST, RELEASES, VERSION_8


def test_only_the_last_release_has_no_part():
    assert [release for release in RELEASES if release.part is None] == [LAST]
    assert RELEASES[0].part == FORMAT_4.part == VERSION_8.part == 'compat-0.1'


def test_an_older_build_fails_a_case_without_its_part():
    with pytest.raises(pytest.fail.Exception, match=RELEASES[-2].part):
        RELEASES[-2].programs()
