"""The accepted differences from the last release. README.md has the rules."""

from behaviour.comparison import Change

ACCEPTED: tuple[Change, ...] = (
    Change('A retried `try` sent a POST again that had succeeded.', {
        'post.parsed-retry.garbled': {
            'ending': 'incident doubtful-value', 'retention': 'kept', 'requests': 'POST /work'},
    }, breaks='A POST that only searches must state `atMostOnce: false`.'),
    Change('A standard run skipped the compensation of a step that may have had its effect.', {
        pattern: {'ending': 'incident outcome-unknown'}
        for pattern in ('get,post,put,patch,delete.saga.lost,408,500,503', 'post.saga.301,302',
                        'script.saga.3,75')
    }, breaks='A step whose failures need no compensation must state `compensateOn`.'),
    Change('A webhook got a final rejection for a mistake in its rule, so it was not sent again.', {
        'hook.id-of-lines,text.none': {'ending': '503 no run'},
        'hook.each-line.equal': {'ending': '503 no run'},
        'hook.each-line,text,condition.different': {'ending': '503 no run'},
    }),
)
