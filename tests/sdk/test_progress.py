"""The handlers of every SDK report progress and log lines, and save checkpoints."""
import ledger
from cluster import wait_until
from drivers import LANGUAGES, Sdk
from gateway import Gateway

VALUE = {'row': 2**53 + 1, 'name': 'é <b>'}


def test_progress_logs_and_checkpoints(test):
    node = test.cluster(1).form().nodes[0]
    gateway = Gateway(test).start()
    sdks = [Sdk(test, language, gateway.url, gateway.token, language) for language in LANGUAGES]
    clients = [sdk.client() for sdk in sdks]
    for sdk, client in zip(sdks, clients, strict=True):
        client.deploy('resume')
        client.start('resume', 'w', {'value': VALUE, 'text': 'é' * 5000 + '\0!',
                                     'until': test.path('release')})
        sdk.worker()

    def reported(sdk):
        why = test.pawl_ok('wf', 'why', 'w', '-o', 'json', namespace=sdk.namespace).json
        return why['waits'][0].get('progress') == VALUE and why['waits'][0]['log']

    logs = [wait_until('the progress', lambda sdk=sdk: reported(sdk)) for sdk in sdks]
    for log in logs:
        text, progress, checkpoint = log.splitlines()
        assert 8191 <= len(log.encode()) <= 8192 and text.lstrip('é') == '\ufffd!'
        assert 'the limit is 1024' in progress and 'the limit is 16384' in checkpoint

    node.kill()  # The workers repeat what the new leader does not know.
    node.start()
    assert [wait_until('the progress', lambda sdk=sdk: reported(sdk)) for sdk in sdks] == logs

    for client in clients:
        client.call('terminate', workflowId='w')
    test.write('release', '')
    for sdk in sdks:
        saves = wait_until('the last save', lambda sdk=sdk: [
            line['code'] for line in ledger.read(sdk.ledger_path) if line['event'] == 'saved'])
        assert set(saves) == {'STALE'}
