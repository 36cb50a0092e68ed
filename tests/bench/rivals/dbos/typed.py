"""The application of tests/bench/sdk/typed_worker.py, on DBOS.

Usage: typed.py DATABASE_URL
"""

import sys

import typed_orders
from dbos import DBOS

DBOS(config={'name': 'bench', 'system_database_url': sys.argv[1], 'log_level': 'ERROR'})
advance = DBOS.step()(typed_orders.advance)


@DBOS.workflow()
def steps(order):
    return typed_orders.stage_of(advance(advance(advance(order))))


DBOS.launch()
typed_orders.serve(lambda _kind, order: steps(order))
