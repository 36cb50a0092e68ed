"""The accepted differences from the last release. README.md has the rules."""

from suites.results import Change

# The runners omit these cases. Each would wait forever, for a run that now pauses at a probable
# rename, or for the rejection of a worker or a continuation that is now valid.
ENDLESS = {
    'python': ('test_old_and_new_workers_serve_a_run_by_turns',
               'test_a_deployed_version_cannot_gain_the_option'),
    'typescript': ('a deployed version cannot gain the option', 'is rejected inside a shield'),
    'go': ('TestTheWorkerAndTheReplayOfOpenRunsWarnOnceOfARename',
           'TestOnlyANewVersionGainsSafeDefaults'),
}

CHANGES: tuple[Change, ...] = (
    Change('A run continued without the value of a renamed field, or with a masked secret.', {
        'TestTheWorkerAndTheReplayOfOpenRunsWarnOnceOfARename': 'not run',
        'TestTheWorkerAndTheReplayOfOpenRunsWarnOnceOfARename/#00': 'not run',
        'TestTheWorkerAndTheReplayOfOpenRunsWarnOnceOfARename/the_input': 'not run',
        'TestTheWorkerAndTheReplayOfOpenRunsWarnOnceOfARename/the_result_of_load': 'not run',
        'TestTheWorkerAndTheReplayOfOpenRunsWarnOnceOfARename/the_message_paid': 'not run',
        'TestTheWorkerAndTheReplayOfOpenRunsWarnOnceOfARename/the_arguments_of_load': 'not run',
        'TestOldAndNewStructsTakeTurnsInOneRun': 'failed',
        'FunctionRenameTest::theWorkerAndTheReplayOfOpenRunsWarnOnce': 'failed',
        'ValuesTest::releasesWithDifferentFieldsServeOneRunInTurn': 'failed',
        'test_function_defaults::test_without_safe_defaults_the_step_gets_asterisks': 'failed',
        'test_function_fields::test_old_and_new_workers_serve_a_run_by_turns': 'not run',
        'test_function_values::'
        'test_the_secret_of_a_model_arrives_masked_with_a_warning[Login-sesame0]': 'failed',
        'test_function_values::'
        'test_the_secret_of_a_model_arrives_masked_with_a_warning[Login-sesame1]': 'failed',
        'test_function_values::'
        'test_the_secret_of_a_model_arrives_masked_with_a_warning[Login-sesame2]': 'failed',
        'test_function_values::'
        'test_the_secret_of_a_model_arrives_masked_with_a_warning[Login-sesame3]': 'failed',
        'test_function_values::'
        'test_the_secret_of_a_model_arrives_masked_with_a_warning[Login-sesame4]': 'failed',
        'test_function_values::'
        'test_the_secret_of_a_model_arrives_masked_with_a_warning[Login-password5]': 'failed',
    }),
    Change('A value of more than 1 MiB was rejected.', {
        'TestOversizedValuesAreErrors': 'failed',
        'TestClient': 'failed',
        'FunctionWorkerTest::aRejectedTurnKeepsTheResultThatCarriedIt': 'failed',
        'test_client::test_a_body_beyond_the_gateways_limit_is_rejected': 'failed',
        'test_progress::test_a_result_that_is_too_large_is_named': 'failed',
        **{'test_conformance::test_an_input_that_is_too_large_is_named'
           f'[{language}-{call}-{size}]': 'failed'
           for language in ('java', 'python', 'typescript', 'go')
           for call in ('step-work', 'continue-the continuation')
           for size in (1_100_000, 7_000_000)},
    }),
    Change('A run held only 256 unconsumed signals.', {
        'test_function_context::test_a_signal_beyond_the_mailbox_can_be_repeated': 'failed',
    }),
    Change('A function completed although it dropped work or an error.', {
        'function-endings::forEach logs one line': 'failed',
        'function-losers::the loser of a race is listed if it still runs at the return': 'failed',
        'FunctionWarningTest::theDroppedStepsOfALineAreLoggedOnceForEachRun': 'failed',
        **{'test_conformance::test_a_fault_at_every_turn_changes_nothing'
           f'[dropped-step-Fault.NONE-{language}]': 'failed'
           for language in ('java', 'python', 'typescript', 'go')},
        **{f'test_conformance::test_an_unread_error_is_reported[{failure}-{ending}]': 'failed'
           for failure in ('step-java', 'step-python', 'step-typescript', 'step-go',
                           'crash-python', 'crash-typescript')
           for ending in ('return', 'continue')},
    }),
    Change('A large chunk failed its step, and an emoji in two chunks was lost.', {
        'test_progress::test_a_test_step_records_its_chunks': 'failed',
        'progress::a test step records its chunks': 'failed',
        'SandboxTest::aTestSeesTheChunksOfAStep': 'failed',
    }),
    Change('Inline steps without an input only got a warning, also where they were right.', {
        'test_conformance::test_a_fault_at_every_turn_changes_nothing'
        '[inline-steps-without-inputs-Fault.NONE-python]': 'failed',
        'test_function_values::'
        'test_the_sandbox_warns_only_of_concurrent_steps_without_an_input': 'failed',
    }),
    Change('A function without the option `defaults` was unsafe, and had another definition.', {
        'TestOnlyANewVersionGainsSafeDefaults': 'not run',
        'TestOnlyANewVersionGainsSafeDefaults/begin': 'not run',
        'FunctionRenameTest::onlyANewVersionGainsSafeDefaults': 'failed',
        'test_function_defaults::test_a_deployed_version_cannot_gain_the_option': 'not run',
        'function-defaults::a deployed version cannot gain the option': 'not run',
    }),
    Change('A Java function could catch its cancel and continue.', {
        'FunctionTest::aShieldWaitsForItsStepsAndThenThrowsTheCancel': 'failed, 1 unsettled',
        'FunctionWarningTest::aReturnAfterWorkThatFollowsACancelIsLogged': 'failed, 1 unsettled',
        'FunctionWarningTest::aCleanUpThatRethrowsIsNotLogged': 'failed, 1 unsettled',
        'FunctionWarningTest::aLoopThatSwallowsItsCancelIsLogged': 'failed',
        'FunctionReleaseTest::onlyTheNewVersionHasALastingCancel': 'failed',
        'LastingCancelTest::withTheReleasedOptionADayOfPollsReachesTheShield': 'failed',
        'test_conformance::'
        'test_a_clean_up_that_waits_outside_a_shield_gets_a_warning[sleep-java]': 'failed',
        'test_conformance::'
        'test_a_clean_up_that_waits_outside_a_shield_gets_a_warning[child-java]': 'failed',
    }),
    Change('Java lost parts of values unless an option was set.', {
        'ApplicationTest::editorsKnowTheProperties': 'failed',
        'ValuesTest::safeDefaultsIncludeExactValues': 'failed',
        'ValuesTest::theExactCodecCoversGenericTypesAndFollowsAnnotations': 'failed',
        'ValuesTest::aNewVersionHasExactValuesWhileAnOldRunReplays': 'failed',
        'ValuesTest::onlyALossIsLogged': 'failed',
    }),
    Change('The result of a handler that had seen its cancellation counted as finished work.', {
        'test_function_background::'
        'test_a_step_that_succeeds_after_the_cancel_of_its_job_is_a_note': 'failed',
        'function-endings::waitForStopMs of 86400000 ends after 1000 ms': 'passed',
    }),
    Change('The SDKs corrected the outcome that a gateway of 0.2.0 reported for a start.', {
        'TestExecuteReportsThatItStartedTheWorkflow': 'failed',
    }),
    Change('A committed loser, and work that had outlived a compensation, were only logged.', {
        'test_function_cancels::'
        'test_work_of_an_older_task_that_newer_code_wakes_gets_a_warning': 'failed, 1 unsettled',
        'test_function_losers::test_the_worker_names_each_loser_that_a_commit_keeps'
        '[False-ignore-2-1]': 'failed, 3 unsettled',
        **{f'test_function_losers::test_a_loser_includes_its_earlier_work[True-{case}-2]':
           'failed, 2 unsettled'
           for case in ('hold_and_sleep-race-ignore', 'hold_and_sleep-race-only_cancel',
                        'hold_and_sleep-race-cancel', 'hold_and_sleep-race-cancel_and_await_each',
                        'hold_and_sleep-take_first-cancel', 'hold_and_sleep-ignore-cancel',
                        'catch_cancellation-race-only_cancel')},
        **{f'functions::is reported after its {wait}, without a scope': 'failed, 1 unsettled'
           for wait in ('timer', 'signal', 'result', 'error', 'condition')},
        'function-losers::a commit does not hide a loser: '
        '{"pauseMs":60000,"after":"ignore","ids":[],"warnings":1}': 'failed, 2 unsettled',
        'function-losers::a commit does not hide a loser: '
        '{"pauseMs":0,"after":"ignore","ids":[1,3],"warnings":1}': 'failed, 2 unsettled',
        **{'test_conformance::test_a_fault_at_every_turn_changes_nothing'
           f'[{name}-Fault.NONE-{language}]': 'failed, 1 unsettled'
           for name, languages in (('committed-loser', ('python', 'typescript', 'go', 'java')),
                                   ('late-work-of-the-function', ('python', 'typescript')),
                                   ('late-work-of-a-handler', ('python', 'typescript')))
           for language in languages},
    }),
    Change('A function wrote again after it had caught a failure with an unknown outcome.', {
        'test_function_patterns::test_handlers_share_a_lock_across_continuations': 'failed',
        'TestIsTimeoutAcceptsTheTimeoutThatErrTimeoutMisses': 'failed',
    }),
    Change('A wait that the function had left took a signal, with only a warning.', {
        'test_function_sandbox::test_a_lost_wait_that_takes_a_signal_is_reported[False]': 'failed',
        'test_function_sandbox::'
        'test_polling_with_new_tasks_is_reported_without_any_signal': 'failed',
        'functions::a wait that has lost a race is reported': 'failed',
        'TestASignalThatDoneHasMissedPausesTheRunUntilPollTakesIt': 'failed',
        'FunctionWarningTest::aSignalThatChecksHaveMissedIsAnIncidentThatAPollRepairs': 'failed',
    }),
    Change('An acknowledged message of another type was dropped, and only logged.', {
        'test_function_sandbox::'
        'test_an_event_reaches_only_the_run_that_it_names': 'passed, 1 unsettled',
        'functions::early signals wait in order, and a timeout loses none': 'failed, 1 unsettled',
        'functions::'
        'a schema that is added later drops the signal that has stopped a run':
            'passed, 1 unsettled',
        'FunctionTest::malformedDataIsSkipped': 'passed, 2 unsettled',
        'test_function_sizes::'
        'test_malformed_events_do_not_extend_a_deadline': 'passed, 1 unsettled',
    }),
    Change('A definition without `defaults` failed at an error that an operator could repair.', {
        'CoreTest::handlesKeepTheirTypes': 'failed',
        'CoreTest::stepsAndCallsHaveSpans': 'failed',
    }),
    Change('A start without a reuse policy ran a finished ID again.', {
        'TestBaggageReachesFunctionsChildrenAndSteps': 'failed',
        'FunctionContextTest::baggageReachesChildrenAndSteps': 'failed',
    }),
    Change('The handle of a function signalled another start of its ID.', {
        'test_function_background::test_a_handle_spares_the_other_starts_of_its_id': 'failed',
        'function-workers::a handle spares the other starts of its ID': 'failed',
    }),
    Change('A transactional step committed after a checked exception.', {
        'CheckedRollbackTest::itIsRolledBackOrWarnedOfUnlessARuleNamesIt #3': 'failed',
    }),
    Change('Workflows with `uses` were a second API for code.', {
        'test_function_hosting::*': 'not run',
        'test_function_turns::'
        'test_a_wrong_declaration_is_rejected[<lambda>-only with @pawl.f]': 'failed',
        'test_function_worker::'
        'test_one_worker_serves_both_kinds_and_warns_of_a_missing_handler': 'failed',
        'test_code::*': 'not run',
        'test_code_values::*': 'not run',
        'functions::a released declaration opens an incident': 'failed',
        'functions::a mix of the two APIs names the right import': 'failed',
        'function-workers::'
        'the report of a step carries the next turn, and middleware sees inline steps': 'failed',
        'function-workers::the replay check covers the runs of a converted workflow': 'failed',
        'types::steps and handlers have the documented types': 'failed',
    }),
    Change('ctx.continueWith skipped finally blocks unless an option was set.', {
        'function-endings::enters no catch block': 'failed',
        'function-endings::ends the run if its result is ignored': 'failed',
        'function-endings::skips finally with the options undefined': 'failed',
        'function-endings::skips finally with the options {"unwind":false}': 'failed',
        'function-endings::is rejected inside a shield': 'not run',
        'function-defaults::only the new version unwinds, unless it passes false': 'failed',
    }),
    Change('`once` returned a result whose transaction was rolled back afterwards.', {
        'test_once::*': 'failed',
        'once::*': 'failed',
    }),
)
