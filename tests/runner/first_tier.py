"""The process, SDK and browser cases of scripts/test. All others run in scripts/test --thorough.

These cases can use only the tools of scripts/install --features.
"""

# Prefixes of pytest's node IDs. The cases with the marker `quick` also belong to the first tier.
CASES = (
    'tests/gateway/mcp/test_tools.py',
    'tests/gateway/test_document.py',
    'tests/gateway/test_operations.py',
    'tests/gateway/test_outcomes.py',
    'tests/gateway/test_permissions.py',
    'tests/gateway/test_repairs.py',
    'tests/gateway/test_statistics.py::test_sums_are_exact',
    'tests/process/engine/test_conformance.py',
    'tests/process/engine/test_human_tasks.py',
    'tests/process/engine/test_library.py',
    'tests/process/engine/test_why.py',
    'tests/process/kafka/test_kafka.py::test_records_become_starts',
    'tests/process/observability/test_traces.py::case_spans_of_runs',
    'tests/process/serve/',
    'tests/process/sql/test_sql_steps.py::case_steps_on_a_server[postgresql]',
    'tests/process/tools/test_mistakes.py',
    'tests/sdk/test_client.py::test_calls',
    'tests/sdk/test_code.py::test_every_operation',
    'tests/sdk/test_worker.py::test_results_and_errors',
)

# A pattern for Playwright, which matches it against the file name and the title of each case.
BROWSER = 'workflow[.]spec|logs in once|the order saga is built by dragging|two people decide'
