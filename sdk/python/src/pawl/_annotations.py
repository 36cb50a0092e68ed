"""Reads the annotations of a function, which may name types that exist only for a type checker."""

import annotationlib
import functools
import inspect
import types
from collections.abc import Callable
from typing import Any

from pawl._values.records import is_unresolved


def signature(function: Callable[..., Any]) -> inspect.Signature:
    """Return a signature with the text of each annotation that cannot be evaluated.

    Such an annotation therefore has the same effect with and without quotes.
    """
    found = inspect.signature(function, annotation_format=annotationlib.Format.FORWARDREF)
    parameters = found.parameters.values()
    if not any(map(is_unresolved, (found.return_annotation, *(p.annotation for p in parameters)))):
        return found

    texts = inspect.signature(function, annotation_format=annotationlib.Format.STRING)
    returned = texts if is_unresolved(found.return_annotation) else found
    return returned.replace(parameters=[
        texts.parameters[each.name] if is_unresolved(each.annotation) else each
        for each in parameters
    ])


def hint(function: Callable[..., Any], annotation: Any) -> Any:
    """Return the type that an annotation of the function names. Raises NameError."""
    if isinstance(annotation, str):
        inner = inspect.unwrap(function)
        while isinstance(inner, functools.partial):
            inner = inspect.unwrap(inner.func)
        source = inner if inspect.isroutine(inner) else type(inner).__call__
        try:
            annotation = eval(annotation, getattr(source, "__globals__", {}))
        except NameError as error:
            raise NameError(f"pawl needs the type {annotation} to convert a value, but {error}; "
                            "import or define it at run time, before the function") from None
    if annotation is inspect.Signature.empty:
        return Any
    return types.NoneType if annotation is None else annotation
