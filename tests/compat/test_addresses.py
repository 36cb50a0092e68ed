"""Each address in the manual that the last release prints, links to or has in a unit exists."""
import re
import subprocess

from releases import LAST, ROOT

ADDRESS = re.compile(r'(?:docs|/manual)/([\w/-]+)\.(?:md|html)(?:#([\w-]+))?')
COMMENT = re.compile(r'/\*.*|^\s*(\*|//).*', re.M)
SOURCES = ('client/*.c', 'node/*.c', 'programs/*.c', 'console/src', 'packaging/*.service',
           'packaging/defaults', 'packaging/*/alerts.yaml')


def addresses_of(release):
    lines = subprocess.check_output(
        ['git', 'grep', '-hE', 'docs/|/manual/', release.commit, '--', *SOURCES],
        cwd=ROOT, text=True)
    return set(ADDRESS.findall(COMMENT.sub('', lines)))


def exists(name, anchor):
    page = ROOT / 'docs' / ('README.md' if name == 'index' else f'{name}.md')
    if not page.exists():
        return False

    headings = re.findall(r'^#+ (.*)', page.read_text().lower(), re.M)
    return not anchor or anchor in (heading.replace(' ', '-') for heading in headings)


def test_the_addresses_of_the_last_release():
    addresses = addresses_of(LAST)
    # The search finds those of an alert and of a node.
    assert addresses >= {('operating/alerts', 'pawlnoleader'), ('operating/recovery', '')}
    assert sorted(each for each in addresses if not exists(*each)) == []
