"""Examines a value by columns, such as the values of all dicts in a list.

A built-in function passes through a column several times faster than Python code visits its
parts. A column is a list, and each function here returns the same list if no part has changed.
"""

import math
from collections.abc import Callable
from itertools import chain, islice
from typing import Any

Column = list[Any]
Replacer = Callable[[Column, int], Column]
"""Receives parts of one type that are no plain JSON data, and their depth."""

DEPTH_MAX = 32
_SCALARS = frozenset({str, int, bool, type(None)})


def with_replacements(column: Column, replace: Replacer, depth: int = 0) -> Column:
    """Apply `replace` to whatever is no plain JSON data within the parts, and change none of them.

    Strings and integers are not examined. A list or dict at `DEPTH_MAX` does not count as plain.
    """
    kinds = set(map(type, column))
    if kinds <= _SCALARS:
        return column
    if len(kinds) == 1:
        return _of_one_type(column, replace, depth)

    result = column
    for kind in sorted(kinds - _SCALARS, key=str):  # A replay must meet the same error.
        group = [part for part in column if type(part) is kind]
        if (changed := _of_one_type(group, replace, depth)) is not group:
            positions = [i for i, part in enumerate(column) if type(part) is kind]
            result = result.copy()
            for i, part in zip(positions, changed, strict=True):
                result[i] = part
    return result


def _of_one_type(column: Column, replace: Replacer, depth: int) -> Column:
    kind = type(column[0])
    if kind is float:
        return column if all(map(math.isfinite, column)) else replace(column, depth)

    if len(column) > 1 and len(set(map(id, column))) < len(column):
        # The columns of a cycle would otherwise grow exponentially.
        distinct = list({id(part): part for part in column}.values())
        if (changed := _of_one_type(distinct, replace, depth)) is distinct:
            return column
        by_id = dict(zip(map(id, distinct), changed, strict=True))
        return [by_id[id(part)] for part in column]

    is_object = kind is dict and set(map(type, chain.from_iterable(column))) <= {str}
    if depth >= DEPTH_MAX or not (is_object or kind is list):
        return replace(column, depth)

    inner = list(chain.from_iterable(map(dict.values, column) if is_object else column))
    if (changed := with_replacements(inner, replace, depth + 1)) is inner:
        return column
    items = iter(changed)
    if is_object:
        return [dict(zip(part, items, strict=False)) for part in column]
    return [list(islice(items, len(part))) for part in column]
