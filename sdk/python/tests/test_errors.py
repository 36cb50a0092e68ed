from pawl import StepError
from pawl._problems import problem


def test_an_explicit_retryable_without_effect_warns_once(caplog):
    assert StepError(status=409).retryable is True
    StepError(status=409, retryable=False)
    StepError(status=409, retryable=True, temporary=True)
    for status in (None, 408, 429, 503):
        StepError(status=status, retryable=True)
    assert caplog.messages == []

    for _ in range(2):
        assert "retryable" not in problem(StepError(status=409, retryable=True))
        StepError(type="validation", retryable=True)
    conflict, invalid = caplog.messages
    assert "409" in conflict and "400" in invalid and "temporary=True" in conflict
