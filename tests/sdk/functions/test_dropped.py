"""`pawl dev` pauses the schedule of a function that its worker has dropped."""
import pathlib
import shlex
import sys

from cluster import ROOT, wait_until

WORKER = '''
import pathlib, pawl

async def body(ctx, _):
    await ctx.sleep(86400)

yearly = pawl.Schedule(cron="0 2 1 1 *")
pawl.Worker(workflows=[pawl.function(name, "1.0.0", schedule=yearly)(body)
                       for name in pathlib.Path("names").read_text().split()]).run()
'''
FOREIGN = '''
document: {dsl: '1.0.3', namespace: default, name: foreign, version: '1.0.0',
           metadata: {pawl: {defaults: safe}}}
schedule: {cron: 0 2 1 1 *}
do: [function: {call: pawl.code}]
'''


def test_a_dropped_function_loses_its_schedule_until_it_returns(test):
    test.write('worker.py', WORKER)
    command = f'PYTHONPATH={ROOT}/sdk/python/src exec {shlex.quote(sys.executable)} worker.py'
    file = test.write('pawl.yaml', f'dev: {{workers: {{app: "{command}"}}}}\n')

    def start(names):
        test.write('names', names)
        return test.spawn(f'dev-{len(test.programs)}', [
            test.pawl_path, 'dev', file, '--listen', '127.0.0.1:0', '--data', test.path('d')])

    def pawl(*words):
        return test.pawl_ok('--connection', test.path('d', 'connection'), '-o', 'json', *words).json

    def paused():
        schedules = pawl('schedule', 'ls')['schedules']
        return {each['definition'] for each in schedules if each['paused']}

    dev = start('old before after stays')
    wait_until('the banner', lambda: 'Ctrl-C to stop' in dev.log())
    wait_until('the worker', lambda: pathlib.Path(test.path('d', 'functions')).exists())
    pawl('def', 'deploy', test.write('foreign.yaml', FOREIGN))
    pawl('wf', 'start', 'old')
    pawl('schedule', 'pause', 'before')

    test.write('names', 'new stays')
    pathlib.Path(file).touch()
    wait_until('the pauses', lambda: dev.log().count('is paused until') == 2)
    assert paused() == {'old', 'before', 'after'}
    wait_until('the warnings', lambda: all(each in dev.log() for each in (
        'no worker serves foreign 1.0.0, which has 1 active schedule',
        'no worker serves old 1.0.0, which has 1 active schedule and 1 open run')))
    assert 'stays' not in dev.log()
    pawl('schedule', 'pause', 'after')

    # The next start remembers its pauses, and the functions that its worker has served.
    dev.terminate()
    assert dev.wait() == 0
    dev = start('old before after stays')
    wait_until('the next pause', lambda: 'default/new is paused until' in dev.log())
    assert paused() == {'new', 'before', 'after'}
