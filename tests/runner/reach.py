"""Decides which parts of the release tests a changed file can affect.

The first matching rule decides, and a file without a rule affects every part. The gate is no part:
it runs on every commit, whatever has changed.
"""
from collections.abc import Collection, Iterable
from fnmatch import fnmatchcase

from jobs import Suite, with_needs
from tiers import JOBS, PARTS

ALL = frozenset(PARTS)
# These parts run the engine, Raft and the simulator, and no other program.
ENGINE = frozenset({'mutants', 'more-seeds', 'explore'})
ANALYZERS = frozenset({'analyzer-1', 'analyzer-2', 'analyzer-3'})
# These parts look for defects in C sources, and start no cluster of real processes.
NATIVE = ENGINE | ANALYZERS | {'random', 'asan-ctest', 'build-fuzz', 'arm64'}
# These parts build the whole tree on another system, and run its first tier.
FRESH_SYSTEMS = frozenset({'debian-12', 'debian-13'})
SHIPPING = frozenset({'packages', 'containers', 'kubernetes', 'every-artifact', 'archive'})


def _running(job_name: str) -> frozenset[str]:
    return frozenset(part for part, names in PARTS.items()
                     if any(job.name == job_name
                            for job in with_needs((JOBS[name] for name in names), JOBS)))


def _collecting(path: str) -> frozenset[str]:
    return frozenset(part for part, names in PARTS.items()
                     if any(JOBS[name].suite is Suite.PYTEST and
                            path.startswith(JOBS[name].arguments) for name in names))


_C_TESTS = ('workflow', 'raft', 'sim', 'mutants', 'transcripts', 'conformance', 'node', 'proto',
            'wire', 'runtime', 'programs', 'fuzz')
_BROWSERS = frozenset({'more-browser', 'manual'})
RULES: tuple[tuple[tuple[str, ...], frozenset[str]], ...] = (
    (('.github/*', 'tests/style/*', 'tests/architecture/*'), frozenset({'debian-13'})),
    (('tests/lint/*',), ANALYZERS | {'debian-13'}),
    (('docs/images/*', 'tests/docs/*.txt', 'tests/docs/reading/*'), frozenset({'manual'})),
    (('mkdocs.yml', 'packaging/manual/*'), SHIPPING | FRESH_SYSTEMS | {'manual'}),
    (tuple(f'tests/{folder}/*' for folder in _C_TESTS),
     NATIVE | FRESH_SYSTEMS | {'tsan', 'budget'}),
    (('tests/runner/reach.py',), _collecting('tests/runner/') | FRESH_SYSTEMS),
    (('tests/runner/*', '*CMakeLists.txt'), ALL),
    # No package has the SDKs' own tests. One case repeats some of them at real sizes.
    (('sdk/python/tests/*', 'sdk/typescript/test/*'), FRESH_SYSTEMS | {'slow-sdk-cases'}),
    # The packages only copy this example, as they copy the pages.
    (('examples/jobs/src/*',), _collecting('tests/sdk/transactions/') | FRESH_SYSTEMS | {'manual'}),
    # Only the benchmarks' own cases and those of issued credentials use these modules.
    (('tests/bench/driver/*',), _collecting('tests/process/tools/') |
     _collecting('tests/process/security/') | FRESH_SYSTEMS),
    (('tests/*.c', 'tests/*.h', 'programs/*', 'examples/*'), ALL - ENGINE),
    (('console/e2e/*',), _BROWSERS | FRESH_SYSTEMS),
    (('console/*',), _running('build-console') | SHIPPING | FRESH_SYSTEMS),
    (('sdk/*', 'packaging/*', 'tests/*'), ALL - NATIVE),
)


def can_affect(path: str, part: str, pages_read: Collection[str]) -> bool:
    """`pages_read` has the Markdown files that the part's cases opened when it last ran."""
    if path.endswith('.md'):
        return part == 'manual' or path in pages_read
    if fnmatchcase(path, 'tests/*/test_*.py'):
        return part in _collecting(path) | FRESH_SYSTEMS

    for patterns, parts in RULES:
        if any(fnmatchcase(path, pattern) for pattern in patterns):
            return part in parts
    return True


def affecting(paths: Iterable[str], part: str, pages_read: Collection[str]) -> list[str]:
    return [path for path in paths if can_affect(path, part, pages_read)]
