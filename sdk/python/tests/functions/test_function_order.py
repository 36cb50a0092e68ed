"""Python seeds its hashes in each process, so no replay may depend on the order of a set."""
import collections
import itertools
from dataclasses import make_dataclass
from typing import Annotated, NamedTuple, TypedDict

import pydantic
import pytest

import pawl
from pawl._values import convert, to_json
from pawl._values.differences import Origin, differences
from pawl.testing import Sandbox

NAMES = [f"seller {number:02}" for number in range(30)]


class Container(NamedTuple):
    type_of: object
    json_of: object = lambda inner: {"inner": inner}
    open: object = lambda outer: outer.inner


def as_array(type_of):
    return Container(type_of, lambda inner: [inner], lambda outer: next(iter(outer)))


def as_mapping(type_of):
    return Container(type_of, open=lambda outer: outer["inner"])


def as_itself(type_of):
    return Container(type_of, lambda inner: inner, lambda outer: outer)


CONTAINERS = {
    "list": as_array(lambda kind: list[kind]),
    "tuple": as_array(lambda kind: tuple[kind, ...]),
    "deque": as_array(lambda kind: collections.deque[kind]),
    "named tuple": as_array(lambda kind: NamedTuple("Row", [("inner", kind)])),
    "dict": as_mapping(lambda kind: dict[str, kind]),
    "typed dict": as_mapping(lambda kind: TypedDict("Entry", {"inner": kind})),
    "dataclass": Container(lambda kind: make_dataclass("Box", [("inner", kind)], frozen=True)),
    "model": Container(lambda kind: pydantic.create_model("Model", inner=(kind, ...))),
    "optional": as_itself(lambda kind: kind | None),
    "annotated": as_itself(lambda kind: Annotated[kind, "note"]),
}
PAIRS = list(itertools.product(CONTAINERS, repeat=2))


def nestings(outer_name):
    """Yields a type, its JSON for the given items, and a function that returns the set in it."""
    for names, leaf in itertools.product(PAIRS, (set[str], frozenset[str])):
        if names[0] == outer_name:
            outer, inner = (CONTAINERS[name] for name in names)
            yield (outer.type_of(inner.type_of(leaf)),
                   lambda items, outer=outer, inner=inner: outer.json_of(inner.json_of(items)),
                   lambda value, outer=outer, inner=inner: inner.open(outer.open(value)))


@pytest.mark.parametrize("outer", CONTAINERS)
def test_a_function_receives_a_sorted_set_at_every_nesting(outer):
    @pawl.function("flow", "1.0.0")
    async def flow(ctx, _):
        orders = []
        for kind, json_of, set_in in nestings(outer):
            loaded = await pawl.step(pawl.StepType[object, kind]("echo"))(json_of(NAMES[::-1]))
            orders.append(list(set_in(loaded)))
        return orders

    with Sandbox(flow, mocks={"echo": lambda input: input}) as box:
        assert box.start(flow).result() == [NAMES] * len(list(nestings(outer)))


@pytest.mark.parametrize("outer", CONTAINERS)
def test_a_passed_set_replays_in_any_order_at_every_nesting(outer):
    for kind, json_of, _ in nestings(outer):
        value = convert(json_of(NAMES), kind, "value")
        written, origin = to_json(value, kind), Origin(value, kind)

        assert not any(differences(written, json_of(NAMES[::-1]), origin)), kind
        assert any(differences(written, json_of(["other", *NAMES[1:]]), origin)), kind
        if "Model" not in repr(value):  # Pydantic writes a set in the order of its process.
            assert written == json_of(NAMES), kind
