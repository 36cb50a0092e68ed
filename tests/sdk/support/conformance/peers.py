"""The engine and the interpreters, each a process that answers lines of JSON."""
import json
import os
import pathlib
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[4]
FOLDER = ROOT / 'tests/sdk/functions'
INTERPRETERS = {
    'java': ['java', '-ea', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-XX:-UsePerfData',
             '-cp', ROOT / 'tests/sdk/drivers/java/target/driver.jar', 'driver.Interpreter'],
    'python': [sys.executable, '-B', FOLDER / 'interpreter.py'],
    'typescript': ['node', FOLDER / 'interpreter.mjs'],
    'go': [ROOT / 'build/sdk/go-functions'],
}
SEQUENTIAL = ('go', 'java')  # Their functions have one thread of control.
LANGUAGES = [each for each in os.environ.get('PAWL_SDKS', ','.join(INTERPRETERS)).split(',')
             if each in INTERPRETERS]


class Peer(subprocess.Popen):
    def __init__(self, words, **environment):
        super().__init__(words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True,
                         env=os.environ | environment)

    def ask(self, message):
        print(json.dumps(message), file=self.stdin, flush=True)
        line = self.stdout.readline()
        assert line, f'{self.args} has exited'
        return json.loads(line)

    def __exit__(self, *error):
        self.kill()
        super().__exit__(*error)


def engine(build):
    return Peer([f'{build}/bin/pawl', 'def', 'simulate'])


def interpreter(language, tree=ROOT, is_job=False):
    """`tree` has the SDK. With `is_job`, the function is declared as a job that may fail."""
    return Peer(INTERPRETERS[language], PYTHONPATH=f'{tree}/sdk/python/src',
                INTERPRETER_SDK=f'{tree}/sdk/typescript', INTERPRETER_JOB='1' if is_job else '')
