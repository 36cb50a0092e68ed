"""Functions are safe without an option, so nothing that a reader copies has one."""
import pathlib
import re
import subprocess

from cluster import ROOT

NEEDLESS = (r"""defaults ?= ?["']safe|defaults: 'safe'|Defaults: +"safe|defaults\("safe|"""
            r'pawl\.defaults|pawl-sdk/functions')


def shown_files():
    listed = subprocess.check_output(['git', 'ls-files', 'README.md', 'docs', 'examples'], cwd=ROOT,
                                     text=True).splitlines()
    return [pathlib.Path(ROOT, each) for each in listed
            if re.search(r'\.(md|py|ts|go|java|in)$', each) and 'docs/older/' not in each]


def test_nothing_shown_has_a_needless_option_or_import():
    files = shown_files()
    assert len(files) > 100
    assert [path for path in files if re.search(NEEDLESS, path.read_text())] == []
