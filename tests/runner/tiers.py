"""The jobs of scripts/test, and the tiers that they form. Within a lane, earlier jobs go first."""
import os
import re
from collections.abc import Collection

import first_tier
from jobs import ROOT, Job, Lane

PROCESSORS = len(os.sched_getaffinity(0))
WORKERS = 4 * PROCESSORS  # of pytest; its cases mostly wait
PYTEST = 'python3 -m pytest -v -rsfE --costs'
CASE_FOLDERS = ('tests/process', 'tests/gateway', 'tests/containers', 'tests/runner')
LONG_CASES = ('tests/process/sql', 'tests/process/security/test_issued.py')  # need failpoints
# nng counts references with atomics that TSan cannot see, so its frees would look like races.
TSAN = 'TSAN_OPTIONS=ignore_noninstrumented_modules=1 '


def _build(name: str, targets: str) -> Job:
    return Job(name, Lane.COMPUTING, f'nice scripts/build {targets}')


def _ctest(name: str, preset: str, options: str, prefix: str = '') -> Job:
    return Job(name, Lane.COMPUTING,
               f'{prefix}ctest --test-dir build/{preset} --no-tests=error -j {PROCESSORS} -V '
               f'{options}', (f'build-{preset}',))


def _pytest(name: str, preset: str, markers: str, *paths: str, needs: tuple[str, ...] = (),
            after: tuple[str, ...] = (), prefix: str = '') -> Job:
    return Job(name, Lane.WAITING, f"{prefix}{PYTEST} --build=build/{preset} -m '{markers}'",
               (f'build-{preset}', *needs), after, (workers(paths), *paths))


def workers(paths: Collection[str]) -> str:
    """Returns the option for pytest. Starting a worker costs more than most cases."""
    useful = sum(1 if '::' in path else 3 if path.endswith('.py') else WORKERS for path in paths)
    return f'-n{min(useful or WORKERS, WORKERS)}'


def _marked(markers: str) -> list[str]:
    """Returns the files that use one of the markers, so that the workers collect no others."""
    return sorted(str(file.relative_to(ROOT)) for folder in CASE_FOLDERS
                  for file in (ROOT / folder).rglob('test_*.py')
                  if re.search(rf'mark\.({markers})', file.read_text()))


def _first_files(*folders: str) -> list[str]:
    """Returns the files in the folders that have cases of the first tier."""
    paths = [ROOT / case.partition('::')[0] for case in first_tier.CASES]
    files = {str(file.relative_to(ROOT)) for path in paths
             for file in (path.rglob('test_*.py') if path.is_dir() else [path])}
    return sorted(file for file in files.union(_marked('quick')) if file.startswith(folders))


def _console(name: str, lane: Lane, *scripts: str) -> Job:
    command = ' && '.join(f'NO_COLOR=1 npm --prefix console run -s {script}' for script in scripts)
    return Job(name, lane, command, ('build-sim', 'build-console', 'build-manual'))


_ORDINARY = 'not integration and not release'
_WEB = ('build-console', 'build-manual', 'build-typescript')
_TOOLS = ('install-integration',)
JOBS = {job.name: job for job in (
    _build('build-sim', 'sim'),
    _build('build-dev', 'dev'),
    _build('build-release', 'release programs budget steps'),
    _build('build-tsan', 'tsan demo client_live_cases threaded_tests'),
    _build('build-search', 'search searches'),
    Job('build-console', Lane.SERIAL, 'scripts/build-console'),
    Job('build-manual', Lane.SERIAL, 'scripts/build-manual'),
    Job('build-typescript', Lane.SERIAL, 'scripts/build-typescript'),
    Job('sdk-unit', Lane.COMPUTING, 'scripts/build-sdks --test', ('build-sim', 'build-typescript')),
    Job('sdk-libraries', Lane.SERIAL, 'scripts/build-sdks --libraries',
        ('build-sim', 'build-typescript'), ('sdk-unit',)),
    Job('build-sdks', Lane.SERIAL, 'scripts/build-sdks', ('build-typescript',),
        ('sdk-unit', 'sdk-libraries')),
    Job('pack-sdks', Lane.SERIAL, 'scripts/pack-sdks', ('build-typescript',), ('sdk-unit',)),
    Job('build-old', Lane.SERIAL, 'nice python3 tests/compat/releases.py', ('build-sdks',)),

    # Compiles the cases once. Otherwise all workers would, at the same time.
    Job('collect', Lane.WAITING, f'{PYTEST} -qqq --collect-only', (), (),
        (*CASE_FOLDERS, 'tests/sdk')),
    _pytest('first-cases', 'sim', f'first and {_ORDINARY}', *_first_files(*CASE_FOLDERS),
            needs=_WEB),
    _pytest('first-sdk-cases', 'sim', 'first and not integration', 'tests/sdk',
            needs=('build-sdks',)),
    _console('first-browser', Lane.SERIAL, f"e2e -- --grep '{first_tier.BROWSER}'"),
    # A test that hangs blocks its lane, and ctest would otherwise wait for 25 minutes.
    _ctest('ctest', 'sim',
           "--timeout 600 -LE 'seeds|search|random|sanitized|style' -E ^architecture_"),
    _console('console-unit', Lane.COMPUTING, 'test'),
    _ctest('seeds', 'sim', '-L seeds', 'nice '),

    # Without sanitizers, a sanitized case would only repeat its checks.
    _pytest('more-cases', 'sim', f'not first and (plain or not sanitized) and {_ORDINARY}',
            *CASE_FOLDERS, needs=_WEB),
    _pytest('more-sdk-cases', 'sim', 'not first and not integration', 'tests/sdk',
            needs=('sdk-libraries', 'pack-sdks')),
    _console('more-browser', Lane.SERIAL, f"e2e -- --grep-invert '{first_tier.BROWSER}'"),
    _pytest('sanitized', 'dev', f'sanitized and {_ORDINARY}', *CASE_FOLDERS, needs=_WEB),
    _pytest('compat', 'sim', 'not integration', 'tests/compat', needs=('build-old',)),
    _pytest('release-cases', 'release', '(release or quick) and not integration',
            *_marked('release|quick'), needs=('build-console',)),
    _pytest('tsan-cases', 'tsan', 'tsan', *_marked('tsan'), prefix=TSAN),
    Job('style-rules', Lane.SERIAL, 'python3 tests/style/style.py .'),
    Job('sdk-lint', Lane.SERIAL, 'scripts/build-sdks --lint', ('build-typescript',), ('sdk-unit',)),
    _console('console-lint', Lane.SERIAL, 'lint', 'typecheck'),
    Job('linters', Lane.COMPUTING, 'nice scripts/lint'),
    _ctest('layering', 'sim', '-R ^architecture_'),
    _ctest('mutants', 'search', '-L search -R mutant', 'nice '),
    _ctest('more-seeds', 'search', '-L search -E mutant', 'nice '),
    _ctest('random', 'search', '-L random'),
    _ctest('asan-ctest', 'dev', "-LE 'seeds|search|style|plain'"),
    _ctest('tsan-ctest', 'tsan', '-L threaded', TSAN),
    _ctest('instructions', 'release', '-L budget'),

    # The cases of both tiers on one build, for --changed and --only.
    _pytest('cases', 'sim', _ORDINARY, *CASE_FOLDERS, needs=_WEB),
    _pytest('sdk-cases', 'sim', 'not integration', 'tests/sdk',
            needs=('sdk-libraries', 'pack-sdks')),
    _console('browser', Lane.SERIAL, 'e2e'),

    _pytest('quick-cases', 'sim', 'quick and not integration', *_marked('quick'),
            needs=('build-console',)),

    Job('install-integration', Lane.WAITING, 'scripts/install --integration', needs_terminal=True),
    _pytest('artifacts', 'release', 'integration and not kafka',
            *(f'--deselect={path}' for path in ('tests/debian', *LONG_CASES)),
            needs=(*_TOOLS, 'build-sim', 'build-console'), after=('build-sdks',)),
    _pytest('long-cases', 'sim', 'integration', *LONG_CASES, needs=_TOOLS),
    _ctest('long-seeds', 'search', '-C long -L long', 'nice '),
    _pytest('ingress', 'sim', 'integration', 'tests/sdk', needs=('build-sdks',)),
    _pytest('kafka', 'sim', 'integration and kafka', needs=_TOOLS),
    Job('debian', Lane.WAITING, f'{PYTEST} tests/debian', _TOOLS,
        ('artifacts', 'long-cases', 'ingress', 'kafka')),
    Job('archive', Lane.WAITING, 'tests/portable/archive', (*_TOOLS, 'pack-sdks'), ('artifacts',)),
    Job('arm64', Lane.COMPUTING, 'nice tests/portable/arm64', _TOOLS),
)}

TIERS = {
    'features': ('collect', 'first-cases', 'sdk-unit', 'first-sdk-cases', 'first-browser',
                 'console-unit', 'ctest', 'seeds'),
    'thorough': ('more-cases', 'more-sdk-cases', 'more-browser',
                 'style-rules', 'linters', 'sdk-lint', 'console-lint', 'sanitized', 'asan-ctest',
                 'tsan-ctest', 'tsan-cases', 'mutants', 'more-seeds', 'random', 'compat',
                 'release-cases', 'instructions', 'layering'),
    'quick': ('style-rules', 'linters', 'layering', 'ctest', 'seeds', 'quick-cases'),
    'integration': ('artifacts', 'long-cases', 'long-seeds', 'ingress', 'kafka', 'debian',
                    'archive', 'arm64'),
}

# Further names for --only.
STAGES = {
    'all-cases': ('collect', 'cases', 'sdk-unit', 'sdk-cases', 'browser', 'console-unit', 'ctest',
                  'seeds'),
    'lint': ('style-rules', 'linters'),
    'release': ('release-cases', 'instructions'),
    'process': ('cases', 'compat'),
    'sdk': ('sdk-lint', 'sdk-unit', 'sdk-cases'),
    'console': ('console-lint', 'console-unit', 'browser'),
    'tsan': ('tsan-ctest', 'tsan-cases'),
    'sim': ('ctest', 'seeds', 'more-seeds', 'mutants', 'random', 'layering'),
    'unit': ('asan-ctest',),
    'long': ('long-cases', 'long-seeds'),
}
STAGES |= {'style': STAGES['lint'], 'budget': STAGES['release'], 'fuzz': STAGES['unit']}
