"""Safe defaults, and the versions that older SDKs have deployed without them."""
import json

import pydantic
import pytest

import pawl
from pawl.testing import Sandbox


class Login(pydantic.BaseModel):
    password: pydantic.SecretStr


class Encrypted(Login):
    @pydantic.field_serializer("password")
    def encrypt(self, value):
        return value.get_secret_value()[::-1]


connect = pawl.step("connect")


def login(kind=Login, **options):
    @pawl.function("login", "1.0.0", **options)
    async def function(ctx: pawl.Context, _: None) -> str:
        logins = [kind(password="hunter2")]
        await ctx.step("local", lambda _step: None, input=logins)
        return await connect(logins)
    return function


def test_a_step_does_not_get_asterisks_for_a_secret():
    function = login()
    with Sandbox(function, mocks={connect: str}) as box:
        message = r"defaults.py:\d+: .*connect has not run, .* the secret value\[]\.password"
        with pytest.raises(pawl.WorkflowCodeError, match=message):
            box.start(function).result()
        assert [name for name, _ in box.calls] == ["local"]


def test_a_secret_with_a_serializer_arrives():
    function = login(Encrypted)
    with Sandbox(function, mocks={connect: str}) as box:
        assert "2retnuh" in box.start(function).result()


def test_the_option_changes_nothing():
    assert login(defaults="safe").definition() == login().definition()
    assert json.loads(login().definition())["do"][0]["function"]["with"] == {"defaults": "safe"}
    with pytest.raises(ValueError, match="must be \"safe\", not 'save'"):
        login(defaults="save")


def test_a_version_without_safe_defaults_is_served_only_through_also(client):
    async def greet(ctx, _):
        return ctx.version

    old = pawl.function("greet", "1.0.0")(greet)
    definition = json.loads(old.definition(client.namespace))
    del definition["do"][0]["function"]["with"]
    client.deploy(json.dumps(definition))

    with pytest.raises(pawl.PawlError, match=r"without safe defaults; .* list 1\.0\.0 in also="):
        pawl.Worker(workflows=[old]).run()
    with pawl.Worker(workflows=[pawl.function("greet", "1.1.0", also=["1.0.0"])(greet)]):
        assert client.execute(old, None) == "1.0.0"


def test_the_removed_decorator_names_its_successor():
    with pytest.raises(AttributeError, match=r"declare a new version with pawl\.function"):
        pawl.workflow("old", "1.0.0", uses=[])
