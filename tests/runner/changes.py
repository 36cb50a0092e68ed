"""Chooses the jobs of scripts/test --changed: the tests that use a changed file, directly or not.

A file whose users are unknown selects every case that runs on build/sim.
"""
import contextlib
import dataclasses
import re
import subprocess
import sys
from collections.abc import Collection, Iterator

from jobs import ROOT, Job
from tiers import CASE_FOLDERS, JOBS, STAGES, workers
from users import BUILD, Users

# Nodes that stand for whole jobs. The first pattern that matches decides.
WHOLE = (
    (rf'{BUILD}/bin/pawld?$', ('cases', 'sdk-unit', 'sdk-cases', 'browser')),
    (rf'{BUILD}/bin/pawl-gateway$', ('sdk-unit',)),
    (r'console/e2e/', ('browser',)),
    (r'console/.*(\.test\.tsx?|/samples\.ts)$', ('console-unit',)),
    (r'console/', ('console-unit', 'browser')),
    (r'sdk/|tests/sdk/(code|drivers|definitions)/', ('sdk-unit', 'sdk-cases')),
    (rf'{BUILD}/tests/sim/sim$|tests/sim/failing_seeds', ('seeds',)),
    (r'packaging/|tests/conformance/', ('cases',)),
    (r'ctest:architecture_', ('layering',)),
    (r'docs/reference/openapi\.json', ('console-lint',)),
    (r'tests/style/|\.clang-format', ('style-rules',)),
    (r'tests/mutants/', ('mutants',)),
    (r'tests/lint/|\.clang-tidy|ruff\.toml', ('linters',)),
)
# Tests find these by their folder or by computed names, or they shape every job.
EVERYTHING = (r'(examples|scripts|cmake|tests/runner)/(?!test_)|tests/process/support/.*\.yaml$'
              r'|(.*/)?(CMakeLists\.txt|.*\.cmake|requirements\.txt)$'
              r'|CMakePresets\.json|pytest\.ini|tests/minimum')
# Uses that neither the build nor a string shows.
HIDDEN = (
    (rf'{BUILD}/client/libpawl\.so', ('ctest:client_installed_test', 'ctest:client_cmake_test')),
    (r'sdk/python/', ('tests/process/tools/test_manual.py',)),
)
PAGE = r'.*\.md$|docs/images/'
C_SOURCE = r'.*\.(c|h|def)$'


def _git(*words: str) -> list[str]:
    """Returns the lines or NUL-separated names that git prints."""
    ended = subprocess.run(['git', *words], cwd=ROOT, capture_output=True, text=True, check=False)
    if ended.returncode != 0:
        raise ValueError(ended.stderr.partition('\n')[0].removeprefix('fatal: '))
    return re.findall(r'[^\0\n]+', ended.stdout)


def _branch_point() -> str:
    for branch in ('origin/main', 'main'):
        with contextlib.suppress(ValueError):
            return _git('merge-base', 'HEAD', branch)[0][:12]
    return 'HEAD'


def since(commit: str) -> tuple[str, list[str]]:
    """Returns the commit, and the files that differ from it, including deleted and new ones."""
    new = _git('ls-files', '--others', '--exclude-standard', '-z')
    commit = commit or _branch_point()
    return commit, sorted({*new, *_git('diff', '--name-only', '--no-renames', '-z', commit, '--')})


def configure() -> None:
    if subprocess.run([ROOT / 'scripts' / 'build', 'sim', 'build.ninja'], check=False,
                      stdout=subprocess.DEVNULL).returncode != 0:
        sys.exit('cannot configure build/sim, so the affected tests are unknown')


def read_users() -> Users:
    return Users(ROOT, _git('ls-files', '--cached', '--others', '--exclude-standard', '-z'))


def _affected(path: str, users: Users) -> set[str]:
    if re.match(PAGE, path):
        # The gateway embeds some pages, but only the cases that read a page depend on its text.
        waiting = {node for node in users.building(path) if not node.startswith(BUILD)}
        waiting |= users.reading(path)
    else:
        waiting = {path} | users.reading(path)
    found: set[str] = set()
    while waiting := waiting - found:
        found |= waiting
        for node in list(waiting):
            waiting.update(users.building(node),
                           *(more for pattern, more in HIDDEN if re.match(pattern, node)))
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
    yield JOBS['style-rules'].only(*paths)
    if any(not path.endswith('.md') for path in existing):
        yield JOBS['linters'].only(*existing)
    for path in paths:
        if path.startswith('console/') and not path.endswith('.md'):
            yield JOBS['console-lint']
        elif re.match(r'sdk/(?!python/|.*\.md$)|.*\.(ts|m?js|go|java)$', path):
            yield JOBS['sdk-lint']


def _is_known(path: str, found: Collection[str]) -> bool:
    """Returns whether `found` has all the tests that the file can affect."""
    if re.match(PAGE, path):
        return True
    if re.match(EVERYTHING, path) or (_is_case(path) and not (ROOT / path).exists()):
        return False
    if re.match(C_SOURCE, path) and not any(node.startswith(BUILD) for node in found):
        return False
    return any(_whole(node) or _is_case(node) or node.startswith('ctest:') for node in found)


def _sources(paths: Collection[str]) -> Iterator[str]:
    """Replaces a program's build rules and deleted files with the sources of that program."""
    for path in paths:
        program = re.match(r'programs/(?!common/)\w+/', path)
        if program and (path.endswith('/CMakeLists.txt') or not (ROOT / path).exists()):
            files = (ROOT / program[0]).rglob('*.c')
            yield from [str(file.relative_to(ROOT)) for file in files] or [path]
        elif not path.startswith('.github/'):
            yield path


def select(paths: Collection[str], users: Users) -> list[Job]:
    """Returns the jobs for these changed files, without the jobs that they need."""
    nodes, whole = {'ctest:docs_pages_test'}, set[str]()
    for path in _sources(paths):
        found = _affected(path, users)
        nodes |= found
        whole.update(*map(_whole, found))
        if re.match(C_SOURCE, path):
            whole.add('layering')
        if not _is_known(path, found) and not whole.issuperset(STAGES['all-cases']):
            print(f'{path} may affect any test')
            whole.update(STAGES['all-cases'])
    tests = sorted(node.removeprefix('ctest:') for node in nodes if node.startswith('ctest:'))
    named = ('-R', f'^({"|".join(tests)})$')
    chosen = [*_linters(paths), JOBS['ctest'].only(*named), *_cases('cases', CASE_FOLDERS, nodes)]
    for job in _cases('sdk-cases', ('tests/sdk',), nodes):
        # Only the cases of the packages need the libraries that sdk-libraries downloads.
        chosen.append(job if 'test_packages.py' in job.line else
                      dataclasses.replace(job, needs=('build-sim', 'build-sdks')))
    if users.labelled('random').intersection(tests):
        chosen.append(JOBS['random'].only(*named))
    if any(re.match(r'tests/compat/(?!README)', path) for path in paths):
        chosen += _cases('compat', ('tests/compat',), nodes)
    return list({job.name: job for job in (*chosen, *(JOBS[name] for name in whole))}.values())
