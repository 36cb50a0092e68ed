"""The jobs of scripts/test, and the tiers that they form. Within a lane, earlier jobs go first."""
import os
import shlex

from jobs import Job, Lane, Suite

PROCESSORS = len(os.sched_getaffinity(0))
WORKERS = 4 * PROCESSORS  # of pytest; its cases mostly wait
REPORT = '"$PAWL_REPORTS/cases.xml"'
CASE_FOLDERS = ('tests/process', 'tests/gateway', 'tests/containers', 'tests/runner')
# nng counts references with atomics that TSan cannot see, so its frees would look like races.
TSAN = 'TSAN_OPTIONS=ignore_noninstrumented_modules=1 '
ARM64 = 'python3 tests/arm64/emulated.py '
WITHOUT_FAILPOINTS = 'needs a build with failpoints'


def _build(name: str, targets: str) -> Job:
    return Job(name, Lane.COMPUTING, f'nice scripts/build {targets}')


def _ctest(name: str, preset: str, options: str, prefix: str = '') -> Job:
    # A test that hangs blocks its lane, and ctest would otherwise wait for 25 minutes.
    return Job(name, Lane.COMPUTING,
               f'{prefix}ctest --no-tests=error -j {PROCESSORS} -V --timeout 900 '
               f'--test-output-truncation head --output-junit {REPORT}', (f'build-{preset}',),
               arguments=('--test-dir', f'build/{preset}', *shlex.split(options)),
               suite=Suite.CTEST)


def _pytest(name: str, preset: str | None, *paths: str, needs: tuple[str, ...] = (),
            workers: int = WORKERS, prefix: str = '') -> Job:
    """selection.py chooses the cases. The paths only save the workers from collecting others."""
    command = f'{prefix}python3 -m pytest -v --job={name} -n{workers} --junitxml={REPORT}'
    if preset is not None:
        command, needs = f'{command} --build=build/{preset}', (f'build-{preset}', *needs)
    return Job(name, Lane.WAITING, command, needs, arguments=paths, suite=Suite.PYTEST,
               expected_skip=WITHOUT_FAILPOINTS if preset == 'release' else None)


def _browser(name: str, *arguments: str) -> Job:
    return Job(name, Lane.SERIAL,
               f'PLAYWRIGHT_JUNIT_OUTPUT_FILE={REPORT} {_CONSOLE} e2e -- --reporter=list,junit',
               ('build-sim', 'build-console', 'build-manual'), arguments=arguments,
               suite=Suite.BROWSER)


def _vitest(name: str, *arguments: str) -> Job:
    return Job(name, Lane.COMPUTING,
               f'{_CONSOLE} test -- --reporter=default --reporter=junit --outputFile={REPORT}',
               ('build-sim', 'build-console', 'build-manual'), arguments=arguments)


_CONSOLE = 'NO_COLOR=1 npm --prefix console run -s'
# These repeat the designer's features on random designs and edits.
_PROOFS = ('test/proof/', 'src/designer/edit/properties.test.ts')
_WEB = ('build-console', 'build-manual', 'build-typescript')
_SDKS = ('sdk-libraries', 'pack-sdks')
_TOOLS = ('install-integration',)
_SHIPPED = (*_TOOLS, *_WEB, 'build-sim')
_NOT_QUICK = 'seeds|search|random|sanitized|heavy'
JOBS = {job.name: job for job in (
    _build('build-sim', 'sim'),
    Job('build-console', Lane.SERIAL, 'scripts/build-console'),
    Job('build-manual', Lane.SERIAL, 'scripts/build-manual'),
    Job('build-typescript', Lane.SERIAL, 'scripts/build-typescript'),
    Job('style-rules', Lane.SERIAL, 'python3 tests/style/style.py .'),
    _ctest('layering', 'sim', '-R ^architecture_'),
    Job('linters', Lane.COMPUTING, 'nice scripts/lint'),
    _build('build-dev', 'dev'),
    _build('build-release', 'release programs budget steps'),
    _build('build-tsan', 'tsan demo client_live_cases client_large_service threaded_tests'),
    _build('build-search', 'search searches'),
    Job('sdk-unit', Lane.COMPUTING, 'scripts/build-sdks --test', ('build-sim', 'build-typescript')),
    Job('sdk-libraries', Lane.SERIAL, 'scripts/build-sdks --libraries',
        ('build-sim', 'build-typescript'), ('sdk-unit',)),
    Job('build-sdks', Lane.SERIAL, 'scripts/build-sdks', ('build-typescript',),
        ('sdk-unit', 'sdk-libraries')),
    Job('pack-sdks', Lane.SERIAL, 'scripts/pack-sdks', ('build-typescript',), ('sdk-unit',)),
    Job('build-last', Lane.SERIAL, 'nice python3 tests/compat/releases.py', ('build-sdks',)),
    Job('install-integration', Lane.WAITING, 'scripts/install --integration', needs_terminal=True),

    # Compiles the cases once. Otherwise all workers would, at the same time.
    Job('collect', Lane.WAITING, 'python3 -m pytest -qq --collect-only',
        arguments=(*CASE_FOLDERS, 'tests/sdk')),
    _pytest('first-cases', 'sim', *CASE_FOLDERS, needs=_WEB),
    _pytest('first-sdk-cases', 'sim', 'tests/sdk', needs=('build-sdks',), workers=3),
    _browser('first-browser', '--grep', '@first'),
    _ctest('ctest', 'sim', f"-LE '{_NOT_QUICK}' -E ^architecture_"),
    _vitest('console-unit', *(f'--exclude={path}*' for path in _PROOFS)),
    _ctest('seeds', 'sim', '-L seeds -LE heavy', 'nice '),

    _pytest('more-cases', 'sim', *CASE_FOLDERS, needs=_WEB),
    _pytest('more-sdk-cases', 'sim', 'tests/sdk', needs=_SDKS),
    _pytest('last-compat', 'sim', 'tests/compat', needs=('build-last', 'sdk-libraries')),
    Job('sdk-lint', Lane.SERIAL, 'scripts/build-sdks --lint', ('build-typescript',), ('sdk-unit',)),
    Job('go-race', Lane.COMPUTING, 'scripts/build-sdks --race', ('build-sim',)),
    Job('console-lint', Lane.SERIAL, f'{_CONSOLE} lint && {_CONSOLE} typecheck',
        ('build-console',)),
    _vitest('console-proofs', *_PROOFS),
    Job('completeness', Lane.SERIAL, 'python3 tests/runner/completeness.py', ('build-console',)),
    _ctest('asan-quick', 'dev', f"-LE '{_NOT_QUICK}|plain'"),
    _pytest('asan-leader-kill', 'dev', 'tests/process/cluster/test_order.py', workers=0),
    _ctest('heavy-ctest', 'sim', "-L 'heavy|random' -LE sanitized", 'nice '),

    _pytest('slow-cases', 'sim', *CASE_FOLDERS, needs=_WEB),
    # Java's guide is compiled with the JUnit that the unit tests download.
    _pytest('slow-sdk-cases', 'sim', 'tests/sdk', needs=(*_SDKS, 'sdk-unit')),
    _pytest('chaos-seeds', 'sim', 'tests/sdk/chaos', needs=_SDKS),
    _pytest('slow-compat', 'sim', 'tests/compat', needs=('build-last', 'sdk-libraries')),
    _browser('more-browser', '--grep-invert', '@first|@manual'),
    _ctest('asan-ctest', 'dev', "-LE 'seeds|search|plain'"),
    _pytest('asan-gateway', 'dev', 'tests/gateway', needs=_WEB),
    _pytest('asan-connectors', 'dev', 'tests/process', needs=_WEB),
    _ctest('tsan-ctest', 'tsan', '-L threaded', TSAN),
    _pytest('tsan-cases', 'tsan', *CASE_FOLDERS, workers=3, prefix=TSAN),
    _ctest('mutants', 'search', '-L search -R mutant', 'nice '),
    _ctest('more-seeds', 'search', '-L search -E mutant|workflow_explore', 'nice '),
    _ctest('explore', 'search', '-L search -R workflow_explore', 'nice '),
    _ctest('random', 'search', '-L random'),
    _pytest('release-cases', 'release', *CASE_FOLDERS, needs=('build-console',)),
    _ctest('instructions', 'release', '-L budget'),
    _build('build-fuzz', 'fuzz fuzz_targets'),
    *(Job(f'analyzer-{share}', Lane.COMPUTING, f'nice scripts/lint --analyzer --share {share}/3')
      for share in (1, 2, 3)),

    _pytest('packages', 'release', 'tests/process/tools', needs=_SHIPPED),
    _pytest('containers', 'release', 'tests/containers', needs=_SHIPPED),
    _pytest('kubernetes', 'release', 'tests/containers', needs=_SHIPPED),
    _pytest('every-artifact', 'release', 'tests/containers', needs=_SHIPPED, workers=0),
    _pytest('gateway-peers', 'release', 'tests/gateway', needs=(*_SHIPPED, 'build-sdks')),
    _pytest('process-peers', 'release', 'tests/process', 'tests/compat', needs=_SHIPPED),
    _pytest('manual-cases', 'sim', 'tests/gateway', needs=(*_TOOLS, *_WEB, 'build-sdks')),
    _browser('manual-browser', '--grep', '@manual'),
    _pytest('long-cases', 'sim', 'tests/process/security', 'tests/process/sql', needs=_TOOLS),
    _pytest('ingress', 'sim', 'tests/sdk', needs=('build-sdks', *_SDKS)),
    Job('build-orm', Lane.SERIAL, 'tests/sdk/transactions/orm/build', ('sdk-libraries',)),
    _pytest('orm', 'sim', 'tests/sdk/transactions', needs=('build-orm',), workers=3),
    _pytest('buckets', 'sim', 'tests/process/buckets', needs=_TOOLS),
    _pytest('kafka', 'sim', 'tests/process/kafka', needs=_TOOLS),
    *(_pytest(f'debian-{release}', None, 'tests/debian', needs=_TOOLS, workers=0)
      for release in ('12', '13')),
    Job('archive', Lane.WAITING, f'tests/portable/archive --junitxml={REPORT}',
        (*_TOOLS, 'pack-sdks'), arguments=('tests/portable',), suite=Suite.PYTEST,
        expected_skip=WITHOUT_FAILPOINTS),
    Job('build-arm64', Lane.COMPUTING, 'nice scripts/build-arm64 programs sim', _TOOLS),
    Job('arm64-units', Lane.COMPUTING, 'nice tests/arm64/units', ('build-arm64',)),
    _pytest('arm64-cases', 'arm64', 'tests/arm64', needs=_SHIPPED, workers=0, prefix=ARM64),
    # A case can return from its private network only to one that its user namespace owns.
    _pytest('arm64-samples', 'arm64', 'tests/compat/stored', workers=PROCESSORS,
            prefix=f'{ARM64}unshare --net '),

    _pytest('quick-cases', 'sim', *CASE_FOLDERS, needs=('build-console',)),
)}

# Every change passes both of these.
FIRST = ('collect', 'first-cases', 'sdk-unit', 'first-sdk-cases', 'first-browser', 'console-unit',
         'ctest', 'seeds')
GATE = ('style-rules', 'linters', 'layering', 'sdk-lint', 'console-lint', 'completeness',
        'more-cases', 'more-sdk-cases', 'last-compat', 'heavy-ctest', 'asan-quick',
        'asan-leader-kill', 'go-race', 'console-proofs')


def _alone(*names: str) -> dict[str, tuple[str, ...]]:
    return {name: (name,) for name in names}


# A release also passes each part. Keep a part and its builds within 20 minutes on two cores.
_THOROUGH = {
    **_alone('slow-cases', 'slow-sdk-cases', 'slow-compat', 'more-browser', 'asan-ctest',
             'asan-gateway', 'asan-connectors', 'mutants', 'more-seeds', 'random', 'build-fuzz',
             'analyzer-1', 'analyzer-2', 'analyzer-3', 'chaos-seeds', 'explore'),
    'tsan': ('tsan-ctest', 'tsan-cases'),
    'budget': ('release-cases', 'instructions'),
}
_ARTIFACTS = ('packages', 'containers', 'kubernetes', 'every-artifact', 'gateway-peers',
              'process-peers')
_DEBIAN = ('debian-12', 'debian-13')
_INTEGRATION = {
    **_alone(*_ARTIFACTS, 'long-cases', 'ingress', 'orm', 'kafka', 'buckets', *_DEBIAN, 'archive'),
    'arm64': ('arm64-units', 'arm64-cases', 'arm64-samples'),
    'manual': ('manual-cases', 'manual-browser'),
}
PARTS = _THOROUGH | _INTEGRATION

TIERS = {
    'features': FIRST,
    'gate': GATE,
    'quick': ('style-rules', 'linters', 'layering', 'ctest', 'seeds', 'quick-cases'),
    'thorough': (*GATE, *(job for jobs in _THOROUGH.values() for job in jobs)),
    'integration': tuple(job for jobs in _INTEGRATION.values() for job in jobs),
}
