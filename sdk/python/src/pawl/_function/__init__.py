"""Functions, which the engine runs as one task. docs/internals/code.md describes the protocol."""
