"""Stores the turns that a release has written, so that every later SDK can replay them."""
import json
import lzma
import sys

from conformance import peers
from conformance.harness import Run
from conformance.scenarios import SMALL
from conformance.sequential import scenario_in

FOLDER = peers.FOLDER / 'histories'


def turns_of(run):
    assert not run.history['previous'], 'the history has several pages'
    return [each['value'] for each in run.history['events'] if each['event'] == 'turn-accepted']


def load(path):
    return json.loads(lzma.decompress(path.read_bytes()))


def _record(tree, worker, scenarios):
    for name, scenario in scenarios.items():
        plain = Run(f'{tree}/build', [worker], scenario)
        yield name, turns_of(plain)
        for point in range(plain.points):
            run = Run(f'{tree}/build', [worker], scenario, cancel_at=point)
            yield f'{name}, cancelled at {point}', turns_of(run)


def main(release, tree):
    for language in peers.LANGUAGES:
        scenarios = {name: scenario_in(language, name) for name in SMALL}
        with peers.interpreter(language, tree) as worker:
            found = dict(_record(tree, worker, scenarios))
        text = json.dumps({name: turns for name, turns in found.items() if turns})
        (FOLDER / f'{release}-{language}.json.xz').write_bytes(lzma.compress(text.encode()))


if __name__ == '__main__':
    main(*sys.argv[1:])
