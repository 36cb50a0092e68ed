"""Finds what uses a file directly. The answers may be too large, but must not be too small.

A node is the path of a source file or of a build output, `FILE::FUNCTION` for a pytest case, or
`ctest:NAME`.
"""
import ast
import collections
import fnmatch
import functools
import os
import re
from collections.abc import Iterable, Iterator
from pathlib import Path, PurePath

BUILD = 'build/sim'
READERS = ('tests/', 'console/', 'sdk/', 'examples/')
# These name programs and folders without using them.
LISTS = ('tests/runner/', 'tests/process/support/shipped.py', 'tests/architecture/', 'tests/style/',
         'tests/lint/')
CODE = ('.c', '.h', '.py', '.ts', '.tsx', '.js', '.mjs', '.go', '.java')
STARTED_BY_DEV = ('connect', 'gateway', 'stats')


def _python_strings(path: str, text: str) -> Iterator[tuple[str, str]]:
    """Yields each string, except docstrings, with the case or else the file that has it."""
    for top in ast.parse(text).body:
        name = getattr(top, 'name', '')
        user = f'{path}::{name}' if name.startswith(('case_', 'test_')) else path
        nodes = list(ast.walk(top))
        docstrings = {node.value for node in nodes if isinstance(node, ast.Expr)}
        for node in nodes:
            if isinstance(node, ast.Constant) and node not in docstrings:
                yield user, str(node.value)


def _names(word: str, path: str) -> bool:
    """Returns whether the word is the end of the path, a folder above it, or a pattern for it."""
    if '*' in word:
        # A pattern without a folder is mostly applied to a temporary one.
        is_specific = word == '*.md' or re.match(r'\w+/', word) is not None
        return is_specific and fnmatch.fnmatchcase(f'/{path}', f'*/{word}')
    if word == 'README.md':  # of these, tests read only the top one and those of the examples
        return re.fullmatch(r'(examples/.*/)?README\.md', path) is not None
    return f'/{path}'.endswith(f'/{word}') or ('/' in word and path.startswith(f'{word}/'))


class Users:
    def __init__(self, root: Path, files: Iterable[str]) -> None:
        """`root` must have a configured build; nothing needs to be compiled."""
        self._root = root
        self._texts = {path: (root / path).read_text(errors='replace') for path in files
                       if path.endswith((*CODE, '.def')) and (root / path).is_file()}
        self._ctest = ''.join(file.read_text() for file in
                              (root / BUILD / 'tests').rglob('CTestTestfile.cmake'))
        self._edges: dict[str, set[str]] = collections.defaultdict(set)
        for used, user in (*self._includes(), *self._imports(), *self._build(), *self._ctests()):
            self._edges[used].add(user)

    def _includes(self) -> Iterator[tuple[str, str]]:
        for path, text in self._texts.items():
            for header in re.findall(r'^# *include "(.+)"', text, re.M):
                beside = os.path.normpath(PurePath(path).parent / header)
                yield (beside if beside in self._texts else header), path

    def _imports(self) -> Iterator[tuple[str, str]]:
        sources = [path for path in self._texts if re.fullmatch(r'tests/.*\.py', path)]
        modules = collections.defaultdict(list)
        for path in sources:
            modules[PurePath(path).stem].append(path)
        for path in sources:
            for name in re.findall(r'^ *(?:from|import) (\w+)', self._texts[path], re.M):
                yield from ((module, path) for module in modules[name])
            for conftest in modules['conftest']:
                if path.startswith(conftest.removesuffix('conftest.py')) and '/test_' in path:
                    yield conftest, path

    def _node(self, word: str) -> str:
        return os.path.normpath(os.path.join(BUILD, word)).removeprefix(f'{self._root}/')

    def _build(self) -> Iterator[tuple[str, str]]:
        text = (self._root / BUILD / 'build.ninja').read_text().replace('$ ', '\0')
        for outputs, rule, inputs in re.findall(r'^build (.*?): (\S+)(.*)', text, re.M):
            if rule != 'RERUN_CMAKE':
                for word in inputs.partition('||')[0].split():
                    used = self._node(word.replace('\0', ' '))
                    yield from ((used, self._node(output)) for output in outputs.split()
                                if output != '|')

    def _ctests(self) -> Iterator[tuple[str, str]]:
        for name, words in re.findall(r'^add_test\(\W*([\w-]+)\S*(.*)', self._ctest, re.M):
            for word in re.findall(r'"(.*?)"', words):
                yield word.removeprefix(f'{self._root}/'), f'ctest:{name}'

    def labelled(self, label: str) -> set[str]:
        """Returns the names of the tests that have this CTest label."""
        pattern = rf'^set_tests_properties\(\W*([\w-]+).* LABELS "[^"]*\b{label}\b'
        return set(re.findall(pattern, self._ctest, re.M))

    @functools.cached_property
    def _strings(self) -> set[tuple[str, str]]:
        strings: set[tuple[str, str]] = set()
        for path, text in self._texts.items():
            if not path.startswith(READERS) or path.startswith(LISTS):
                continue
            try:
                strings.update(_python_strings(path, text) if path.endswith('.py') else
                               ((path, found[2]) for found in
                                re.finditer(r'''(?<!#include )(['"`])(.*?)\1''', text)))
            except SyntaxError:
                strings.add((path, text))
        return strings

    @functools.cached_property
    def _words(self) -> dict[str, set[str]]:
        words = collections.defaultdict(set)
        for user, string in self._strings:
            for word in re.findall(r'[\w*./-]+', string):
                if re.search('[./]', word := word.strip('./')):
                    words[word].add(user)
        return words

    def building(self, node: str) -> set[str]:
        """Returns what includes, imports, compiles or links the node, or has it as an argument."""
        return self._edges[node].union(*(self._edges[str(folder)]
                                         for folder in PurePath(node).parents
                                         if folder.parts[:1] == ('tests',)))

    def reading(self, path: str) -> set[str]:
        """Returns the tests and test helpers that have the file's name or folder in a string."""
        return {user for word, users in self._words.items() if _names(word, path) for user in users}

    def starting(self, command: str) -> set[str]:
        """Returns the tests and test helpers that start `pawl COMMAND`."""
        word = f'(?:{command}|dev)' if command in STARTED_BY_DEV else command
        pattern = re.compile(rf'^{word}(?: [a-z]+)?$|pawl[ -]{word}\b')
        return {user for user, string in self._strings if pattern.search(string)
                and (user.startswith('console/e2e/') or re.match(r'tests/.*\.py', user))}
