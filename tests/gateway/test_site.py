"""The manual as a site, which scripts/build-manual has built, and the links into it."""
import functools
import os
import re
import shutil
import subprocess
from pathlib import Path
from urllib.parse import unquote

import pytest

from cluster import ROOT, Test
from serving import open_shop

SITE = Path(ROOT, 'build', 'manual')
WARNED = """document: { dsl: '1.0.3', namespace: default, name: a, version: '1.0.0' }
do: [ a: { set: { one: 1 } }, b: { set: { two: '${ .other }' }, then: end }, c: { call: never } ]
"""


@functools.cache
def resolves(folder: Path, link: str) -> bool:
    name, _, anchor = unquote(link).partition('#')
    target = (folder / name).resolve()
    return (target.is_relative_to(SITE.resolve()) and target.is_file()
            and (not anchor or f' id="{anchor}"' in target.read_text()))


def check_page(page: Path) -> None:
    text = page.read_text()
    assert not re.search(r'<(style|script>|[^<>]* (style|on\w+)=)', text), page
    for tag, link in re.findall(r'<(\w+) [^<>]*?(?:href|src)="([^"#][^"]*)"', text):
        assert (tag == 'a' and '://' in link) or resolves(page.parent, link), (page, link)


def test_every_page_works_offline_and_under_the_policy() -> None:
    assert (SITE / 'source/examples/hello/hello.yaml.html').exists()
    for page in SITE.rglob('*.html'):
        if not page.is_relative_to(SITE / 'sdk'):
            check_page(page)


@pytest.mark.integration
def test_a_release_has_the_reference_of_each_sdk() -> None:
    subprocess.run([f'{ROOT}/scripts/build-manual', '--references'], check=True)
    index = SITE / 'reference/sdk-references.html'
    check_page(index)

    for language, name in (('python', 'signal_and_wait'), ('typescript', 'signalAndWait'),
                           ('go', 'SignalAndWait'), ('java', 'signalAndWait')):
        assert f'href="../sdk/{language}/index.html"' in index.read_text()
        pages = [page.read_text() for page in (SITE / 'sdk' / language).rglob('*.html')]
        assert any(name in text for text in pages), language
        for text in pages:
            assert not re.search(r'<(style|script(?![^>]* src=)|[^<>]* (style|on\w+)=)', text)
            assert not re.search(r'<(?!a )\w+ [^<>]*(href|src)="\w*:?//', text)


def test_every_link_of_the_console_and_the_programs_resolves() -> None:
    for folder, pattern in (('console/src', '*.ts*'), ('programs', '*.c')):
        links = [link for file in Path(ROOT, folder).rglob(pattern)
                 for link in re.findall(r'/manual/([\w/.#-]+)', file.read_text())]
        assert links and not [link for link in links if not resolves(SITE, link)]


def test_a_broken_link_or_anchor_fails_the_build(tmp_path: Path) -> None:
    for folder in ('scripts', 'packaging/manual'):
        shutil.copytree(Path(ROOT, folder), tmp_path / folder)
    shutil.copy(Path(ROOT, 'mkdocs.yml'), tmp_path)
    for name in ('README.md', 'build/a', 'client/pawl.h', 'examples/a', 'docs/README.md'):
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).touch()
    (tmp_path / 'build/tools').symlink_to(Path(ROOT, 'build', 'tools'))
    (tmp_path / 'docs/README.md').write_text(
        '[a](gone.md) [b](../README.md#gone) [c](../examples/gone) [d](../examples)\n')
    ended = subprocess.run([tmp_path / 'scripts/build-manual'], capture_output=True, text=True,
                           check=False)
    assert ended.returncode == 1 and len(re.findall('WARNING.*gone', ended.stderr)) == 3, ended
    assert not (tmp_path / 'build/manual').exists()


@pytest.mark.shared
def test_the_gateway_serves_it_with_the_policy_of_the_console(test: Test) -> None:
    gateway = open_shop(test)
    for path in ('/manual', '/manual/'):
        moved = gateway.get(path, token=None)
        assert (moved.status, moved.headers['Location']) == (302, '/manual/index.html')
    page = gateway.get('/manual/index.html', token=None)
    assert page.body == (SITE / 'index.html').read_bytes()
    assert page.headers['Content-Type'] == 'text/html; charset=utf-8'
    policy = gateway.get('/', headers={'Accept': '*/*'}).headers['Content-Security-Policy']
    assert page.headers['Content-Security-Policy'] == re.sub(r" 'nonce-\w+'", '', policy)
    for path in ('gone.html', 'guides', '../manual.digest', '%2e%2e/manual.digest'):
        assert gateway.get(f'/manual/{path}', headers={'Accept': 'text/html'}).status == 404


def test_lint_links_to_it_on_a_terminal(test: Test) -> None:
    words = [test.pawl_path, 'def', 'lint', test.write('a.yaml', WARNED)]
    assert b'file://' not in subprocess.run(words, capture_output=True, check=True).stderr
    reader, terminal = os.openpty()
    with open(reader) as lines, open(terminal, 'w') as stderr:
        subprocess.run(words, stderr=stderr, check=True)
        print('end', file=stderr, flush=True)
        links = re.findall(r'note: see file://(\S+)', ''.join(iter(lines.readline, 'end\n')))
    assert len(links) == 2 and all(resolves(SITE, link) for link in links)
