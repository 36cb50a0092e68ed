"""Deploys the definitions that a program prints to the cluster of a new project."""
import json
import re
import urllib.error
import urllib.request

from cluster import wait_until


def start_cluster(test) -> dict[str, str]:
    """Returns the variables with which an SDK reaches the cluster."""
    settings = test.write('required.yaml', 'namespaces: { default: {} }\n')
    words = test.words('dev', settings, '--listen', '127.0.0.1:0', '-o', 'json')
    program = test.spawn('required', words, test.environment | {'TMPDIR': test.directory})
    ready = json.loads(wait_until('pawl dev', lambda: re.search(r'(?m)^\{.*\n', program.log()))[0])
    return {'PAWL_URL': ready['url'], 'PAWL_TOKEN': ready['token'], 'PAWL_NAMESPACE': 'default'}


def check_accepted(test, printed: str, at_least: int) -> None:
    """Deploys the definitions of functions that a program has printed, one on each line."""
    texts = re.findall(r'\{.*"pawl\.code".*\}', printed)
    assert len(texts) >= at_least, printed

    variables = start_cluster(test)
    for text in texts:
        request = urllib.request.Request(
            f'{variables["PAWL_URL"]}/v1/namespaces/default/definitions', text.encode(),
            {'Authorization': f'Bearer {variables["PAWL_TOKEN"]}',
             'Content-Type': 'application/json'})
        try:
            urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request).close()
        except urllib.error.HTTPError as error:
            raise AssertionError(error.read().decode()) from None
