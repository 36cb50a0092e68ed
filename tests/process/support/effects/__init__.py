"""A ledger of effects through real connectors and workers. Read `scenario.py` first."""
