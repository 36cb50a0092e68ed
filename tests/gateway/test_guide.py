"""The examples of the HTTP guide print what their comments say."""
import pathlib
import re
import subprocess

from cluster import ROOT
from gateway import Gateway


def run_examples(test, gateway, text):
    """Runs all shell blocks. A comment line is an excerpt of the last output before it."""
    script = ''.join(re.findall(r'^```sh\n(.*?)^```$', text, re.S | re.M))
    expected = re.findall(r'^# (.*)', script, re.M)
    script = re.sub(r'^# .*', 'echo; echo ---', script, flags=re.M).replace('/tmp/', test.path(''))
    environment = {**test.environment, 'PAWL_URL': gateway.url, 'PAWL_TOKEN': gateway.token}
    output = subprocess.run(['bash', '-euc', script], cwd=ROOT, env=environment, check=True,
                            stdout=subprocess.PIPE, text=True).stdout
    printed = [part.strip().splitlines()[-1] for part in output.split('\n---\n')[:-1]]
    assert expected
    for excerpt, line in zip(expected, printed, strict=True):
        assert excerpt in line


def test_the_examples(test):
    test.cluster(1).form()
    gateway = Gateway(test).start()
    run_examples(test, gateway, pathlib.Path(ROOT, 'docs/reference/clients.md').read_text())
