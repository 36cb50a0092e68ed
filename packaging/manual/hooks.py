"""Adapts pages that are written for GitHub to MkDocs, and adds the files to which they link."""
import gzip
import html
import importlib.resources
import json
import os
import re
import shutil
import textwrap
from collections.abc import Callable
from pathlib import Path
from typing import Any
from urllib.parse import urljoin

from mkdocs.config.defaults import MkDocsConfig
from mkdocs.plugins import event_priority
from mkdocs.structure.files import File, Files
from mkdocs.structure.pages import Page
from mkdocs.utils.yaml import yaml_load
from policy import move_inline_code

FENCE = r'^ *(?P<fence>```+)(?s:.*?)^ *(?P=fence)'
LINK = re.compile(rf'{FENCE}|`[^`\n]*`|\]\((?P<path>[^)\s#:]+)(?=[)#])', re.M)
BUILD_OUTPUT = ('node_modules', 'dist', 'target', '__pycache__', 'package-lock.json')
CODE_BLOCK = re.compile(r'<pre>.*?</pre>', re.S)
IMAGES = ('.png', '.svg')
# A language in bold on a line of its own, and the code that follows. Output is not part of a tab.
TAB = re.compile(r'^\*\*(Python|TypeScript|Go|Java|C)\*\*\n((?:\n```(?!text)(?s:.*?)\n```$\n?)+)',
                 re.M)

_names: dict[str, list[str]] = {}  # by the location of a section, the names that its tables define
_links: dict[str, set[str]] = {}  # and the texts of the links to it


def on_config(config: MkDocsConfig) -> None:
    """Makes a section of each heading of the index, with the pages that are listed under it."""
    docs = Path(config.docs_dir).resolve()
    config.nav = [{'Contents': 'README.md'}]
    section: list[Any] = []
    for level, heading, text in re.findall(r'^(##+) (.*)\n((?:(?!#).*\n)*)',
                                           (docs / 'README.md').read_text(), re.M):
        pages = [{title.replace('`', ''): _uri(_target(docs / path, docs), docs)}
                 for title, path in re.findall(r'\[([^]]+)\]\(([^)#:]+)\)', text)]
        if level == '##':
            section = pages
        (config.nav if level == '##' else section).append({heading: pages})


def _target(path: Path, docs: Path) -> Path:
    """The README of an example stands for its folder."""
    path = path.resolve()
    is_example = path.name == 'README.md' and path.is_relative_to(docs.parent / 'examples')
    return path.parent if is_example and path.exists() else path


def _uri(path: Path, docs: Path) -> str:
    """Returns where a file or folder of the repository is in the site."""
    if path.is_relative_to(docs) and not path.is_dir():
        return str(path.relative_to(docs))
    name = re.sub(r'[^\w./-]|(?<=/)\.', '_', f'source/{path.relative_to(docs.parent)}')
    if path.is_dir():
        return f'{name}/README.md'
    return name if path.suffix in ('.md', *IMAGES) else f'{name}.md'


def _markdown(path: Path, docs: Path) -> str:
    """Returns the page of a file. That of a folder is its README and a list of its files."""
    title = f'# `{path.relative_to(docs.parent)}`\n'
    if path.is_dir():
        readme = path / 'README.md'
        names = sorted(each.name for each in path.glob('[!.]*')
                       if each != readme and each.name not in BUILD_OUTPUT)
        return (f'{readme.read_text() if readme.exists() else title}\n## Files\n\n'
                + ''.join(f'- [`{name}`]({name})\n' for name in names))
    text = path.read_text(errors='replace')
    if '\0' in text:
        return f'{title}\nThis file is not text.\n'
    return text if path.suffix == '.md' else f'{title}\n`````{path.suffix[1:]}\n{text}\n`````\n'


def _relinked(path: Path, docs: Path, found: Callable[[Path], None]) -> str:
    def replace(link: re.Match[str]) -> str:
        if not link['path']:
            return link[0]
        target = _target((path if path.is_dir() else path.parent) / link['path'], docs)
        if not (target.exists() and target.is_relative_to(docs.parent)):
            return link[0]  # MkDocs reports it
        found(target)
        return '](' + os.path.relpath(_uri(target, docs), Path(_uri(path, docs)).parent)

    return LINK.sub(replace, _markdown(path, docs))


def on_files(files: Files, config: MkDocsConfig) -> None:
    docs = Path(config.docs_dir).resolve()
    linked: list[Path] = []
    for file in files.documentation_pages():
        file.content_string = _relinked(docs / file.src_uri, docs, linked.append)
    while linked:
        path = linked.pop()
        if (uri := _uri(path, docs)) not in files.src_uris:
            content = (path.read_bytes() if path.suffix in IMAGES
                       else _relinked(path, docs, linked.append))
            files.append(File.generated(config, uri, content=content))


def _indent_lists(markdown: str) -> str:
    """Python-Markdown needs a blank line before a list item, and four spaces inside it."""
    lines: list[str] = []
    columns: list[int] = []  # where the text of each open item starts
    fence = ''
    for line in markdown.splitlines():
        text = line.lstrip(' ')
        indent = len(line) - len(text)
        in_paragraph = not columns and lines and lines[-1]
        if text and not fence:
            columns = [column for column in columns if column <= indent]
        moved = '    ' * len(columns) + line[columns[-1]:] if columns else line
        if fence:
            fence = '' if text == fence else fence
        elif opening := re.match('```+', text):
            fence = opening[0]
        elif item := re.match(r'([-*]|1\.) ' if in_paragraph else r'([-*]|\d+\.) ', text):
            columns.append(indent + item.end())
            lines.append('')
        lines.append(moved)
    return '\n'.join(lines)


def on_page_markdown(markdown: str, page: Page, **_: object) -> str:
    if page.file.src_uri == 'README.md':
        page.meta['hide'] = ['navigation', 'toc']  # the page is the table of contents
    if not (page.parent or page.is_index):  # a source file
        page.meta['search'] = {'exclude': True}

    return TAB.sub(lambda tab: f'=== "{tab[1]}"\n{textwrap.indent(tab[2], "    ")}',
                   _indent_lists(markdown))


def on_page_content(content: str, page: Page, **_: object) -> str:
    """Unescapes bars in the code of tables, and notes names and links for the search."""
    content = re.sub(r'<td.*', lambda cell: cell[0].replace(r'\|', '|'), content)
    content = re.sub(r'<(t[dh]) style="text-align: (\w+);">', r'<\1 align="\2">', content)

    for level, anchor, text in re.findall(r'<h(\d) id="([^"]+)"(.*?)(?=<h\d |\Z)', content, re.S):
        cells = ''.join(re.findall(r'<td>((?:<code>[^<]*</code>(?:, )?)+)</td>', text))
        location = page.url if level == '1' else f'{page.url}#{anchor}'
        _names[location] = sorted(set(re.findall(r'<code>([\w-]+)<', cells)))

    for target, text in re.findall(r'<a href="([^":]+)">(.*?)</a>', content, re.S):
        _links.setdefault(urljoin(page.url, target), set()).add(_plain(text).lower())
    return content


def _plain(markup: str) -> str:
    text = re.sub(r'<[^>]*>', ' ', re.sub(r'</?code>', '', markup))
    return ' '.join(html.unescape(text).split())


def _read_topics() -> dict[str, str]:
    """Returns the problems that the sections solve, by location."""
    pages = yaml_load(Path(__file__).with_name('topics.yaml').read_text())
    return {page if anchor == 'top' else f'{page}#{anchor}': text
            for page, sections in pages.items() for anchor, text in sections.items()}


def _searchable(section: dict[str, str], topics: dict[str, str]) -> dict[str, str | list[str]]:
    """Returns a section as plain text. The location of a page's first section has no anchor."""
    location = section['location']
    return {'location': location,
            'title': _plain(section['title']),
            'text': _plain(CODE_BLOCK.sub(' ', section['text'])),
            'code': _plain(' '.join(CODE_BLOCK.findall(section['text']))),
            'topics': topics.get(location, ''),
            'names': _names.get(location, []),
            'links': sorted(_links.get(location, ()))}


def _finish_search(folder: Path) -> None:
    """Writes the search's index. A page from the file system can load it only as a script."""
    file = folder / 'search_index.json'
    index = json.loads(file.read_text())
    topics = _read_topics()
    index['docs'] = [_searchable(section, topics) for section in index['docs']]

    text = json.dumps(index, separators=(',', ':')).encode()
    file.write_bytes(text)
    (folder / 'search_index.json.gz').write_bytes(gzip.compress(text, mtime=0))
    (folder / 'search_index.js').write_bytes(b'var __index = %s;\n' % text)

    lunr = importlib.resources.files('mkdocs.contrib.search') / 'templates/search/lunr.js'
    (folder / 'lunr.js').write_bytes(lunr.read_bytes())


def _finish(config: MkDocsConfig) -> None:
    site = Path(config.site_dir)
    _finish_search(site / 'search')

    for unused in ('assets/javascripts/lunr', 'assets/javascripts/workers'):
        shutil.rmtree(site / unused)
    for file in (*site.rglob('*.map'), site / '404.html', site / 'sitemap.xml.gz'):
        file.unlink()
    move_inline_code(site)


on_post_build = event_priority(-100)(_finish)
