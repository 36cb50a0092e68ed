"""Runs a release's tests in a tree that has the SDKs of another build, each with its own runner."""

import json
import os
import re
import shutil
import subprocess
from pathlib import Path
from typing import Any

from java_steps import apply_steps
from releases import JVM_QUICK_START, ROOT, Programs, Release
from suites import results
from suites.changes import ENDLESS

HOOKS = Path(__file__).with_name('hooks')


def _state_standard(released: Path) -> None:
    """Applies the step of CHANGELOG.md to the definitions that the tests write in one line."""
    def state(head: re.Match[str]) -> str:
        quote = head['quote']
        member = '"metadata": {"pawl": {"defaults": "standard"}}'.replace('"', quote)
        if head['braces'] == '{{':  # in an f-string
            member = member.replace('{', '{{').replace('}', '}}')
        return f'{head["braces"]}{member}, {quote}dsl{quote}:'

    heads = re.compile(r"""(?P<braces>\{\{?) ?(?P<quote>['"]?)dsl(?P=quote):"""
                       r"""(?!.*metadata)(?=.*version['"]?: [^,\n]*\})""")
    for path in (*released.glob('sdk/**/*'), *released.glob('tests/**/*')):
        is_test = 'test' in str(path.relative_to(released))
        if is_test and path.suffix in {'.py', '.ts', '.go', '.java', '.yaml'}:
            path.write_text(heads.sub(state, path.read_text()))


class Workspace:
    """`released` has the tests as git has them. `subject` has the SDKs and the engine."""

    def __init__(self, test: Any, release: Release, subject: Programs) -> None:
        self.subject = subject
        self.released, self.tree = Path(test.path('released')), Path(test.path('tree'))
        self.log, self.output = Path(test.path('cases')), Path(test.path('output'))
        release.extract(self.released, 'sdk', 'tests/sdk', 'docs')
        if subject.source == ROOT:
            _state_standard(self.released)
        self.take_released('docs')  # Some cases run the manual's examples.
        self.log.touch()
        self.output.touch()

        (self.tree / 'bin').mkdir(parents=True)
        shutil.copy(HOOKS / 'pawl', self.tree / 'bin')
        self.environment = {name: value for name, value in test.environment.items()
                            if not name.startswith(('PAWL_', 'PYTEST_'))} | {
            'PATH': f'{self.tree}/bin:{subject.build}/bin:{os.environ["PATH"]}', 'NO_COLOR': '1',
            'SUITE_LOG': str(self.log), 'SUITE_PAWL': str(subject.build / 'bin/pawl')}

    def _place(self, path: str | Path) -> Path:
        (self.tree / path).parent.mkdir(parents=True, exist_ok=True)
        return self.tree / path

    def take_released(self, *paths: str | Path) -> None:
        for path in paths:
            (self.released / path).rename(self._place(path))

    def link_subject(self, *paths: str) -> None:
        for path in paths:
            self._place(path).symlink_to(self.subject.source / path)

    def copy_subject(self, folder: str, *omitted: str) -> None:
        shutil.copytree(self.subject.source / folder, self._place(folder),
                        ignore=shutil.ignore_patterns(*omitted))

    def run(self, folder: str | Path, *words: str | Path, **environment: str) -> None:
        """The exit code does not count, because a failure can be an accepted change."""
        with self.output.open('a') as output:
            subprocess.run(words, cwd=self.tree / folder, env=self.environment | environment,
                           stdin=subprocess.DEVNULL, stdout=output, stderr=output, check=False)

    def results(self) -> results.Results:
        return results.read(self.log, self.subject.build / 'bin/pawl')


def _pytest(space: Workspace, folder: str, *words: str | Path) -> None:
    space.run(folder, ROOT / 'build/tools/venv/bin/python', '-m', 'pytest', '-q', '--tb=short',
              '--continue-on-collection-errors', '--disable-warnings', '-p', 'case_log', *words,
              PYTHONPATH=f'{HOOKS}:{space.tree}/tests/sdk/support')


def python(space: Workspace, is_quick: bool) -> None:
    quick = {f'test_function_{name}' for name in ('cancels', 'losers', 'patterns', 'sandbox')}
    internal = {f'test_{name}' for name in ('combiner', 'generated', 'groups', 'transport')}
    space.take_released('sdk/python/tests', 'sdk/python/pyproject.toml',
                        'tests/sdk/functions/renames.json')
    space.link_subject('sdk/python/src')

    files = [path for path in sorted(space.tree.glob('sdk/python/tests/**/test_*.py'))
             if path.stem not in internal and (path.stem in quick) == is_quick]
    endless = ' or '.join(ENDLESS['python'])
    _pytest(space, 'sdk/python', '-p', 'public_cases', '-k', f'not ({endless})', *files)


def typescript(space: Workspace, is_quick: bool) -> None:
    folder = 'sdk/typescript'
    quick = {f'{name}.test' for name in ('functions', 'function-endings', 'function-losers')}
    space.take_released(f'{folder}/test', f'{folder}/package.json')
    space.link_subject(f'{folder}/node_modules')
    space.copy_subject(f'{folder}/dist')

    root = space.tree / folder
    for path in root.glob('test/*.ts'):  # the step of CHANGELOG.md
        path.write_text(path.read_text().replace(', { unwind: true })', ')'))
    shutil.copy(HOOKS / 'case-log.mjs', root)
    settings = {'setupFiles': ['case-log.mjs'], 'fileParallelism': False, 'cache': False,
                'testTimeout': 120_000, 'hookTimeout': 120_000}
    (root / 'vitest.config.js').write_text(f'export default {json.dumps({"test": settings})};')

    # The simulator sends documented requests of `pawl def simulate`, to read what a run lists.
    exports = json.loads((root / 'package.json').read_text())['exports'].values()
    public = {f'.{each["default"]}' for each in exports} | {'../dist/functions/simulator.js'}
    files = [path for path in sorted(root.glob('test/*.test.ts'))
             if set(re.findall(r"from '(\.\./[^']*)'", path.read_text())) <= public
             and (path.stem in quick) == is_quick]
    others = f'^(?!.*({"|".join(ENDLESS["typescript"])}))'
    space.run(folder, 'node_modules/.bin/vitest', 'run', '--testNamePattern', others, *files)


def go(space: Workspace, is_quick: bool) -> None:
    space.copy_subject('sdk/go', '*_test.go')
    files = [path.relative_to(space.released) for path in space.released.glob('sdk/go/**/*_test.go')
             if re.search(r'^package \w+_test$', path.read_text(), re.M)
             and '/internal/' not in path.read_text()
             and (path.parent.name == 'workflow') == is_quick]
    space.take_released(*files)

    # `go test` would buffer the lines, which must precede those of their journals.
    space.output = space.log
    for package in sorted({path.parent for path in files}):
        space.run(package, 'sh', '-c', 'go test -c -vet=off -o cases && '
                  f'./cases -test.v -test.skip "{"|".join(ENDLESS["go"])}"')


def java(space: Workspace, is_quick: bool) -> None:
    quick = ('FunctionTest', 'FunctionMisuseTest', 'FunctionWarningTest', 'SandboxTest')
    modules = ('test',) if is_quick else ('test', 'spring-boot-starter')
    space.copy_subject('sdk/java', 'src', 'test-classes', 'surefire-reports', 'maven-status')
    for module in modules:
        space.take_released(f'sdk/java/{module}/src/test')
        folder = space.tree / f'sdk/java/{module}/src/test'
        for path in list(folder.rglob('*.java')):
            if 'example.pawl.internal' in path.read_text():
                path.unlink()
        apply_steps(folder.rglob('*.java'))

        shutil.copy(HOOKS / 'CaseLog.java', folder / 'java')
        services = folder / 'resources/META-INF/services'
        services.mkdir(parents=True)
        (services / 'org.junit.jupiter.api.extension.Extension').write_text('CaseLog\n')

    classes = quick if is_quick else ('*Test', *(f'!{name}' for name in quick))
    options = ' '.join(JVM_QUICK_START)
    space.run('sdk/java', 'mvn', '--offline', '--batch-mode', '--quiet', '--also-make',
              '--projects', ','.join(modules), '-Dmaven.main.skip', '-Dmaven.test.skip=false',
              '-Dmaven.test.failure.ignore', '-Dsurefire.failIfNoSpecifiedTests=false',
              '-Djunit.jupiter.extensions.autodetection.enabled', f'-Dtest={",".join(classes)}',
              f'-DargLine={options}', 'test',
              MAVEN_OPTS=f'{options} {os.environ.get("MAVEN_OPTS", "")}')


def programs(space: Workspace, is_quick: bool) -> None:
    """The conformance programs, with their stated outcomes. The interpreters use private
    interfaces, and so come with the SDKs."""
    folder = 'tests/sdk/functions'
    space.take_released('tests/sdk/support/conformance', f'{folder}/test_conformance.py')
    space.link_subject('sdk', 'build/sdk', 'tests/sdk/drivers', f'{folder}/interpreter.py',
                       f'{folder}/interpreter.mjs')

    if is_quick:
        selection = ('-k', 'Fault.NONE or unread_error')
    else:
        selection = ('-m', 'not slow', '-k', 'not (a_fault_at or unread_error or histories)')
    _pytest(space, folder, f'--build={space.tree}', *selection)


RUNNERS = (python, typescript, go, java, programs)
