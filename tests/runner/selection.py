"""Decides which job runs a pytest case. Some jobs repeat cases on another build."""
import dataclasses

# Integration cases, by the start of their node ID. The first match decides.
INTEGRATION = {
    'tests/debian/test_debian.py::test_debian_12': 'debian-12',
    'tests/debian/': 'debian-13',
    'tests/portable/': 'archive',
    'tests/arm64/': 'arm64-cases',
    'tests/containers/test_kubernetes.py': 'kubernetes',
    'tests/containers/test_release.py': 'every-artifact',
    'tests/containers/': 'containers',
    'tests/gateway/': 'gateway-peers',
    'tests/process/buckets/': 'buckets',
    'tests/process/kafka/': 'kafka',
    'tests/process/security/': 'long-cases',
    'tests/process/sql/': 'long-cases',
    'tests/process/tools/': 'packages',
    'tests/sdk/transactions/': 'orm',
    'tests/sdk/': 'ingress',
    'tests/': 'process-peers',
}

# The stored samples that are also opened on arm64. Under emulation, a case takes several seconds.
ARM64_SAMPLES = tuple(f'tests/compat/stored/test_stored_{start}' for start in (
    'archives.py', 'files.py', 'import.py', 'node.py::test_directory_opens',
    'node.py::test_backup_is_restored'))


@dataclasses.dataclass(frozen=True)
class Case:
    id: str
    markers: frozenset[str]


def home(case: Case) -> str:
    """Returns the one job that is responsible for the case."""
    if case.id.startswith('tests/gateway/test_site') and case.markers & {'slow', 'integration'}:
        return 'manual-cases'
    if 'integration' in case.markers:
        return next(job for start, job in INTEGRATION.items() if case.id.startswith(start))
    if 'release' in case.markers:
        return 'release-cases'
    if case.id.startswith('tests/compat/'):
        return 'slow-compat' if 'slow' in case.markers else 'last-compat'
    if case.id.startswith('tests/sdk/chaos/') and 'slow' in case.markers:
        return 'chaos-seeds'

    kind = 'sdk-cases' if case.id.startswith('tests/sdk/') else 'cases'
    if case.markers & {'first', 'quick'}:
        return f'first-{kind}'
    return f'slow-{kind}' if 'slow' in case.markers else f'more-{kind}'


def jobs_of(case: Case) -> set[str]:
    """Returns the home of the case, and the jobs that repeat it."""
    names = {home(case)}
    if case.id.startswith(ARM64_SAMPLES):
        names.add('arm64-samples')
    if not names & {'first-cases', 'more-cases', 'slow-cases'}:
        return names

    if 'quick' in case.markers:
        names |= {'quick-cases', 'release-cases'}
    if 'tsan' in case.markers:
        names.add('tsan-cases')
    if 'sanitized' in case.markers:
        names.add('asan-gateway' if case.id.startswith('tests/gateway/') else 'asan-connectors')
    if case.id == 'tests/process/cluster/test_order.py::case_kill_the_leader':
        names.add('asan-leader-kill')
    return names
