"""Workflows as code. docs/internals/code.md describes the protocol."""
