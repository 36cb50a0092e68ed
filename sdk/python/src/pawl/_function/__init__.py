"""Functions, which the engine runs as one task. docs/reference/functions.md has the protocol."""
