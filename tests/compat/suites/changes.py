"""The accepted differences from the last release. README.md has the rules."""

from suites.results import Change

CHANGES: tuple[Change, ...] = (
    Change('A loop that caught a lasting cancel needed an operator for its skipped iterations.', {
        'FunctionWarningTest::aLastingCancelStartsOnlyShieldedWork': 'passed',
    }),
)
