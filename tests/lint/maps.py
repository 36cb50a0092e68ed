"""Reject a call of pack_map whose size is a sum, a difference or a conditional expression.

Such a size repeats the conditions of the members, and corrupts the value once the two disagree.
A constant, or the length of an existing collection, is allowed. Usage: maps.py FILE...
"""
import re
import sys
from pathlib import Path

COMPUTED = re.compile(r"\bpack_map\([^,;]+,[^;]*?\s[-+?]\s")


def findings_of(path: str) -> list[str]:
    text = Path(path).read_text()
    lines = [text.count("\n", 0, match.start()) + 1 for match in COMPUTED.finditer(text)]
    return [f"{path}:{line}: the size of this map is computed by hand; use counted_map of "
            "proto/value/counted.h" for line in lines]


if __name__ == "__main__":
    sys.exit("\n".join(finding for path in sys.argv[1:] for finding in findings_of(path)) or 0)
