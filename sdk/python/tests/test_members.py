"""A member that a release adds to a class must not collide with one that a program has added."""
import inspect
import re

import pytest

import pawl
from pawl._problems import problem
from pawl.testing import make_step

CLIENT = ("_call _middleware _open _pages _path _request _settings _start _timeout _transport "
          "namespace")
# The names that release 0.6.0 has reserved. Never add to them: start a private name with `_pawl_`,
# and let a subclass assign a public one.
RESERVED = {
    pawl.AsyncClient: CLIENT,
    pawl.Client: CLIENT,
    pawl.Context: "_count _own_program _program _random_bytes _running _seed _time is_replaying "
                  "logger now",
    pawl.Step: "_cancellation _is_detached _number _progress _reports _rules _save cancelled "
               "detached",
    pawl.Worker: "_cache_size _concurrency _connect _deploy _drain_timeout _early_signals "
                 "_handlers _host _is_running _is_stop_pending _middleware _name _registry _run "
                 "_settings _signalled _start _start_error _turn_timeout _version error state",
    pawl.WorkflowFailed: "problem",
}
ERRORS = [each for each in vars(pawl).values()
          if inspect.isclass(each) and issubclass(each, BaseException)]


def reserved_names(cls):
    for base in cls.__mro__:
        if base.__module__.startswith("pawl"):
            assigned = re.findall(r"self\.(\w+)(?=[^=\n(]*= )", inspect.getsource(base))
            for name in [*vars(base), *assigned]:
                member = vars(base).get(name)
                is_private = name.startswith("_") and not name.startswith(("__", "_pawl_"))
                if is_private or (isinstance(member, property) and not member.fset):
                    yield name


@pytest.mark.parametrize("cls", dict.fromkeys([*RESERVED, *ERRORS]))
def test_a_class_that_programs_extend_reserves_no_further_name(cls):
    assert set(reserved_names(cls)) - set(RESERVED.get(cls, "").split()) == set()


@pytest.mark.parametrize("name", ["data", "_data", "message", "_message"])
@pytest.mark.parametrize("is_set_first", [False, True])
def test_an_attribute_of_a_subclass_is_kept_and_not_sent(name, is_set_first):
    class Declined(pawl.StepError):
        def __init__(self):
            if is_set_first:
                setattr(self, name, "card 4111")
            super().__init__("declined")
            if not is_set_first:
                setattr(self, name, "card 4111")

    assert getattr(Declined(), name) == "card 4111"
    assert problem(Declined()) == problem(pawl.StepError("declined"))


def test_a_subclass_of_step_can_have_its_own_baggage():
    class Fake(pawl.Step):
        def __init__(self):
            self.baggage = ["suitcase"]

    assert Fake().baggage == ["suitcase"]
    assert make_step(None, baggage={"tenant": "a"}).baggage == {"tenant": "a"}
