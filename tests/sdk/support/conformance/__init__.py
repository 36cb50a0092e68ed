"""The conformance suite of functions. tests/sdk/functions/README.md describes it."""
