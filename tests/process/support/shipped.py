"""The programs that pawl ships, and their cases. tools/test_shipped.py keeps the list complete."""

# The release tests repeat these cases with ASan and UBSan. Some case of each program has the
# marker `quick`, and therefore also runs on the release build.
CASES = {
    'pawl-connect': 'tests/process/engine/test_connect',
    'pawl-gateway': 'tests/gateway/',
    'pawl-hooks': 'tests/process/hooks/',
    'pawl-kafka': 'tests/process/kafka/',
    'pawl-sql': 'tests/process/sql/',
    'pawl-sso': 'tests/gateway/test_sso',
    'pawl-stats': 'tests/gateway/test_statistics',
    'pawl-traces': 'tests/process/observability/test_traces',
}
# Every one of those cases runs these, too.
EVERYWHERE = ('pawl', 'pawld')


def is_sanitized(node_id):
    return node_id.startswith(tuple(CASES.values()))
