"""Chooses the jobs of scripts/test --changed: the tests that use a changed file, directly or not.

A file whose users are unknown selects the whole first tier.
"""
import re
import subprocess
import sys
from collections.abc import Collection, Iterator

from jobs import ROOT, Job
from tiers import CASE_FOLDERS, JOBS, TIERS, workers
from users import BUILD, Users

# Nodes that stand for whole jobs. The first pattern that matches decides.
WHOLE = (
    (rf'{BUILD}/bin/pawld?$', ('cases', 'sdk-unit', 'sdk-cases', 'browser')),
    (rf'{BUILD}/bin/pawl-gateway$', ('sdk-unit',)),
    (r'console/e2e/', ('browser',)),
    (r'console/.*(\.test\.tsx?|/samples\.ts)$', ('console-unit',)),
    (r'console/', ('console-unit', 'browser')),
    (r'sdk/|tests/sdk/(drivers|definitions)/', ('sdk-unit', 'sdk-cases')),
    (rf'{BUILD}/tests/sim/sim$|tests/sim/failing_seeds', ('seeds',)),
    (r'packaging/|tests/conformance/', ('cases',)),
    (r'ctest:architecture_', ('layering',)),
    (r'tests/mutants/', ('mutants',)),
    (r'tests/lint/|\.clang-tidy|ruff\.toml', ('linters',)),
)
# Tests find these by their folder or by computed names, or they shape every job.
EVERYTHING = (r'(examples|scripts|cmake|tests/runner)/(?!test_)|tests/process/support/.*\.yaml$'
              r'|(.*/)?(CMakeLists\.txt|.*\.cmake|requirements\.txt)$'
              r'|CMakePresets\.json|pytest\.ini|tests/minimum')
C_SOURCE = r'.*\.(c|h|def)$'


def _git(*words: str) -> list[str]:
    """Returns the lines or NUL-separated names that git prints."""
    ended = subprocess.run(['git', *words], cwd=ROOT, capture_output=True, text=True, check=False)
    if ended.returncode != 0:
        raise ValueError(ended.stderr.partition('\n')[0].removeprefix('fatal: '))
    return re.findall(r'[^\0\n]+', ended.stdout)


def since(commit: str) -> tuple[str, list[str]]:
    """Returns the commit, and the files that differ from it, including deleted and new ones."""
    if not commit:
        try:
            commit = _git('merge-base', 'HEAD', '@{upstream}')[0][:12]
        except ValueError:
            commit = 'HEAD'
    return commit, sorted({*_git('diff', '--name-only', '--no-renames', '-z', commit, '--'),
                           *_git('ls-files', '--others', '--exclude-standard', '-z')})


def configure() -> None:
    if subprocess.run([ROOT / 'scripts' / 'build', 'sim', 'build.ninja'], check=False,
                      stdout=subprocess.DEVNULL).returncode != 0:
        sys.exit('cannot configure build/sim, so the affected tests are unknown')


def read_users() -> Users:
    return Users(ROOT, _git('ls-files', '--cached', '--others', '--exclude-standard', '-z'))


def _affected(path: str, users: Users) -> set[str]:
    if path.endswith('.md'):
        # The gateway embeds some pages, but only the cases that read a page depend on its text.
        waiting = {node for node in users.building(path) if not node.startswith(BUILD)}
        waiting |= users.reading(path)
    else:
        waiting = {path} | users.reading(path)
    found: set[str] = set()
    while waiting := waiting - found:
        found |= waiting
        for node in list(waiting):
            waiting |= users.building(node)
            if node.endswith('.py') and not _is_case(node):  # a case may run it as a program
                waiting |= users.reading(node)
            if program := re.fullmatch(rf'{BUILD}/bin/pawl-(\w+)', node):
                waiting |= users.starting(program[1])
    return found


def _whole(node: str) -> tuple[str, ...]:
    return next((names for pattern, names in WHOLE if re.match(pattern, node)), ())


def _is_case(node: str) -> bool:
    return re.match(r'tests/.*/test_\w+\.py', node) is not None


def _cases(name: str, folders: tuple[str, ...], nodes: Collection[str]) -> Iterator[Job]:
    chosen = []
    for node in sorted(filter(_is_case, nodes)):
        file = node.partition('::')[0]
        if node.startswith(folders) and (ROOT / file).exists() and (
                node == file or file not in nodes):
            chosen.append(node)
    if chosen:
        yield JOBS[name].only('--may-be-empty', workers(chosen), *chosen)


def _linters(paths: Collection[str]) -> Iterator[Job]:
    existing = [path for path in paths if (ROOT / path).is_file()]
    yield JOBS['style'] if '.clang-format' in paths else JOBS['style'].only(*paths)
    if any(not path.endswith('.md') for path in existing):
        yield JOBS['linters'].only(*existing)
    for path in paths:
        if path.startswith('console/') and not path.endswith('.md'):
            yield JOBS['console-lint']
        elif re.match(r'sdk/(?!python/|.*\.md$)|.*\.(ts|m?js|go|java)$', path):
            yield JOBS['sdk-lint']


def select(paths: Collection[str], users: Users) -> list[Job]:
    """Returns the jobs for these changed files, without the jobs that they need."""
    nodes, whole = {'ctest:docs_pages_test'}, set[str]()
    for path in paths:
        found = _affected(path, users)
        nodes |= found
        whole.update(*map(_whole, found))
        is_known = any(_whole(node) or _is_case(node) or node.startswith('ctest:')
                       for node in found)
        if re.match(C_SOURCE, path):
            whole.add('layering')
            is_known = is_known and any(node.startswith(BUILD) for node in found)
        if not path.endswith('.md') and (re.match(EVERYTHING, path) or not is_known):
            whole.update(TIERS['features'])
    tests = sorted(node.removeprefix('ctest:') for node in nodes if node.startswith('ctest:'))
    named = ('-R', f'^({"|".join(tests)})$')
    chosen = [*_linters(paths), JOBS['ctest'].only(*named), *_cases('cases', CASE_FOLDERS, nodes),
              *_cases('sdk-cases', ('tests/sdk',), nodes)]
    if users.labelled('random').intersection(tests):
        chosen.append(JOBS['random'].only(*named))
    if any(re.match(r'tests/compat/(?!README)', path) for path in paths):
        chosen += _cases('compat', ('tests/compat',), nodes)
    return list({job.name: job for job in (*chosen, *(JOBS[name] for name in whole))}.values())
