"""The accepted differences from the last release. README.md has the rules."""

from suites.results import Change

PROGRAM = 'test_conformance::test_a_fault_at_every_turn_changes_nothing'
LOST_RESULT = 'test_function_values::test_a_result_that_would_be_lost_is_rejected_before_its_step'

CHANGES = (
    Change('A model with a secret that nothing read paused the run.', {
        f'{LOST_RESULT}[Login0]': 'failed',
        f'{LOST_RESULT}[Login1]': 'failed',
        f'{LOST_RESULT}[dict]': 'failed',
        f'{LOST_RESULT}[Login3]': 'failed',
        'test_function_values::'
        'test_an_optional_secret_gets_a_warning_and_reaches_no_step_as_asterisks': 'failed',
    }),
    Change('A background task that finished unawaited counted as a loser.', {
        'function-losers::ignore and then ignore lists [1,2,3]': 'failed',
        'function-losers::a commit does not hide a loser: '
        '{"pauseMs":60000,"after":"ignore","ids":[],"warnings":1}': 'failed',
        'function-losers::a commit does not hide a loser: '
        '{"pauseMs":0,"after":"ignore","ids":[1,3],"warnings":1}': 'failed',
        'test_function_losers::test_only_the_work_of_a_forgotten_loser_is_listed[ignore-ignore-4]':
            'failed',
        'test_function_losers::test_an_operation_that_nothing_awaits_is_listed[ignore-1]': 'failed',
        f'{PROGRAM}[unread-branch-Fault.NONE-python]': 'failed',
        f'{PROGRAM}[unread-branch-Fault.NONE-typescript]': 'failed',
    }),
    Change('A handled failure was listed like unsettled work.', {
        'test_function_patterns::test_handlers_share_a_lock_across_continuations':
            'passed, 1 noted',
        'functions::a retry policy sets the delays and the number of attempts': 'passed, 1 noted',
        'functions::a timeout of all attempts is explained ({})': 'passed, 1 noted',
        'functions::a timeout of all attempts is explained ({"retry":{"retries":0}})':
            'passed, 1 noted',
        'test_function_sandbox::test_a_retry_policy_sets_the_delays': 'passed, 1 noted',
    }),
    Change('Work that was never dispatched, or failed without effect, needed an operator.', {
        'test_conformance::test_an_unshielded_clean_up_finishes_or_is_listed[step-java]':
            'passed, 1 noted, 2 unsettled',
        'test_conformance::test_an_unshielded_clean_up_finishes_or_is_listed[step-python]':
            'passed, 1 noted, 2 unsettled',
        'test_conformance::test_an_unshielded_clean_up_finishes_or_is_listed[step-typescript]':
            'passed, 1 noted, 2 unsettled',
        'test_conformance::test_an_unshielded_clean_up_finishes_or_is_listed[step-go]':
            'passed, 1 noted, 2 unsettled',
        'test_conformance::test_an_unshielded_clean_up_finishes_or_is_listed[child-java]':
            'passed, 1 noted, 4 unsettled',
        'test_conformance::test_an_unshielded_clean_up_finishes_or_is_listed[child-python]':
            'passed, 1 noted, 4 unsettled',
        'test_conformance::test_an_unshielded_clean_up_finishes_or_is_listed[child-typescript]':
            'passed, 1 noted, 4 unsettled',
        'test_conformance::test_an_unshielded_clean_up_finishes_or_is_listed[child-go]':
            'passed, 1 noted, 4 unsettled',
        'test_conformance::test_size_pauses_nothing[sleeps-200-java]': 'passed, 1 noted',
        'test_conformance::test_size_pauses_nothing[sleeps-200-typescript]': 'passed, 1 noted',
        'test_conformance::test_size_pauses_nothing[sleeps-200-go]': 'passed, 1 noted',
        'function-endings::forEach logs one line': 'passed, 1 noted',
        'FunctionWarningTest::theDroppedStepsOfALineAreLoggedOnceForEachRun': 'passed, 2 noted',
        f'{PROGRAM}[unshielded-clean-up-Fault.NONE-java]': 'passed, 1 noted',
        f'{PROGRAM}[unshielded-clean-up-Fault.NONE-python]': 'passed, 1 noted',
        f'{PROGRAM}[unshielded-clean-up-Fault.NONE-typescript]': 'passed, 1 noted',
        f'{PROGRAM}[unshielded-clean-up-Fault.NONE-go]': 'passed, 1 noted',
        f'{PROGRAM}[dropped-step-Fault.NONE-java]': 'passed, 1 noted',
        f'{PROGRAM}[dropped-step-Fault.NONE-python]': 'passed, 1 noted',
        f'{PROGRAM}[dropped-step-Fault.NONE-typescript]': 'passed, 1 noted',
        f'{PROGRAM}[dropped-step-Fault.NONE-go]': 'passed, 1 noted',
        'test_conformance::test_an_unread_error_is_reported[step-java-return]': 'passed, 1 noted',
        'test_conformance::test_an_unread_error_is_reported[step-python-return]': 'passed, 1 noted',
        'test_conformance::test_an_unread_error_is_reported[step-typescript-return]':
            'passed, 1 noted',
        'test_conformance::test_an_unread_error_is_reported[step-go-return]': 'passed, 1 noted',
        'test_conformance::test_an_unread_error_is_reported[crash-python-return]':
            'passed, 1 noted',
        'test_conformance::test_an_unread_error_is_reported[crash-typescript-return]':
            'passed, 1 noted',
    }),
)
