"""Conversion between JSON and Python values, and their comparison. No module here does I/O."""

from pawl._values.conversion import convert
from pawl._values.encoding import encode, parse, to_json

__all__ = ["convert", "encode", "parse", "to_json"]
