"""Large values for tests, and the hashes by which a test recognises them."""
import hashlib
import json
import random
from typing import Any

from http_worker import Worker

MIB = 1 << 20
TAKES_LARGE = {'Pawl-Large-Values': 'true'}


def rows(mebibytes: float, seed: int = 0) -> list[dict[str, Any]]:
    """Returns about that much MessagePack, which compresses to a little more than half."""
    draw = random.Random(seed)
    return [{'id': n, 'price': n / 4 + 0.125, 'note': f'é "{draw.randbytes(240).hex()}"\n'}
            for n in range(int(mebibytes * MIB / 515))]


def digest(value: object) -> str:
    return hashlib.sha256(json.dumps(value, sort_keys=True).encode()).hexdigest()


def definition(name: str, *tasks: dict[str, Any]) -> str:
    document = {'dsl': '1.0.3', 'namespace': 'shop', 'name': name, 'version': '1.0.0'}
    return json.dumps({'document': document, 'do': tasks})


class LargeWorker(Worker):
    """Takes steps whose input is omitted."""

    def poll(self, slots: int = 1) -> Any:
        self.sequence += 1
        body = {'sequence': self.sequence, 'types': self.types, 'slots': slots, 'waitMs': 200}
        return self.api.pollSteps(body, workerId=self.id, headers=TAKES_LARGE)['steps']

    def fetch(self, step: dict[str, Any], **options: Any) -> Any:
        held = {key: step[key] for key in ('fence', 'run', 'step')}
        return self.api.readStepInput(held | {'reference': step['inputReference']},
                                      workerId=self.id, **options)
