"""A value reaches a function or a step as it was sent, or the user is told."""
import datetime
import zoneinfo
from dataclasses import dataclass
from typing import Annotated

import pydantic
import pytest

import pawl
from pawl._values import to_json
from pawl._values.differences import Origin, differences
from pawl.testing import Sandbox

pytestmark = pytest.mark.filterwarnings("error::RuntimeWarning")
NAMES = [f"seller {number:02}" for number in range(30)]


def result_of(body, input=None, **options):
    with Sandbox(pawl.function("flow", "1.0.0")(body), **options) as box:
        return box.start("flow", input).result()


def model(kind, default=...):
    return pydantic.create_model("Login", password=(kind, default))


class Market(pydantic.BaseModel, frozen=True):
    sellers: frozenset[str]


@dataclass(frozen=True)
class Region:
    markets: dict[str, list[Market]]
    sellers: set[str] | None


def test_declared_sets_and_those_derived_from_them_are_sorted():
    async def flow(ctx, region: Region):
        sellers = region.sellers
        assert isinstance(sellers, set) and sellers == set(NAMES)
        loaded = await ctx.step("load", lambda: set(NAMES), returns=set[str])
        found = [sellers, region.markets["a"][0].sellers, sellers - {"x"}, set(NAMES) & sellers,
                 sellers.copy(), [loaded.pop() for _ in NAMES]]
        return [list(each) for each in found]

    given = {"sellers": NAMES[::-1]}
    assert result_of(flow, given | {"markets": {"a": [given]}}) == [NAMES] * 6


def test_the_set_of_a_model_replays_in_any_order():
    market = Market(sellers=NAMES)
    assert not any(differences(to_json(market), {"sellers": NAMES}, Origin(market)))
    assert any(differences(to_json(market), {"sellers": ["x", *NAMES[1:]]}, Origin(market)))


def test_each_attempt_gets_the_input_as_it_was_passed():
    def count(step):
        step.input.sellers.add(step.attempt)
        if step.attempt == 1:
            raise ConnectionError
        return len(step.input.sellers)

    async def flow(ctx, _):
        region = Region({}, {"a"})
        counting = ctx.step("count", count, input=region)
        region.sellers.add("b")
        return await counting, await ctx.step("mocked", int, input=7)

    assert result_of(flow, mocks={"mocked": str}) == [2, "7"]


@pytest.mark.parametrize("target", [
    pydantic.SecretStr, list[pydantic.SecretStr], model(pydantic.Secret[int]),
    dict[str, list[model(model(pydantic.Secret[int]))]],
    model(str, pydantic.Field(exclude=True)),
])
def test_a_result_that_would_be_lost_is_rejected_before_its_step(target):
    async def flow(ctx, _):
        await ctx.step("generate", lambda: pytest.fail("it has run"), returns=target)

    with pytest.raises(pawl.WorkflowCodeError, match="generate has not run"):
        result_of(flow)


@pytest.mark.parametrize(("login", "password"), [
    (model(pydantic.SecretStr), "sesame"),
    (model(pydantic.SecretBytes), b"sesame"),
    (model(pydantic.Secret[str]), "sesame"),
    (model(pydantic.SecretStr | None, None), "sesame"),
    (model(pydantic.SecretStr, pydantic.Field(min_length=3)), "sesame"),
    (model(list[model(pydantic.SecretStr)]), [{"password": "sesame"}]),
])
def test_the_masked_secret_of_a_model_reaches_no_step(caplog, login, password):
    add = pawl.step("add")

    async def flow(ctx, _):
        made = await ctx.step("generate", lambda: login(password=password), returns=login)
        return await add([made, login(password=password)])

    with (pytest.warns(RuntimeWarning, match="result of generate: .*password.*asterisks") as seen,
          pytest.raises(pawl.WorkflowCodeError, match="add has not run") as raised):
        result_of(flow, mocks={add: pytest.fail})
    assert "sesame" not in f"{raised.value}{[each.message for each in seen]}{caplog.text}"


def test_an_absent_secret_gets_no_warning():
    login, add = model(pydantic.SecretStr | None, None), pawl.step("add")

    async def flow(ctx, _):
        return await add([await ctx.step("generate", lambda: login(), returns=login)])

    assert result_of(flow, mocks={add: len}) == 1


def test_any_sender_of_a_secret_gets_a_warning(caplog):
    class Vault(pydantic.BaseModel):
        keys: dict[str, pydantic.SecretStr]

    assert "sesame" not in f"{to_json(Vault(keys={'door': 'sesame'}))}{caplog.text}"
    assert "the secret Vault.keys[] is sent as asterisks" in caplog.text


def test_a_secret_with_its_own_serializer_arrives():
    reveal = pydantic.PlainSerializer(lambda secret: secret.get_secret_value())
    login = model(Annotated[pydantic.SecretStr, reveal])

    async def flow(ctx, _):
        made = await ctx.step("generate", lambda: login(password="sesame"), returns=login)
        return made.password.get_secret_value()

    assert result_of(flow) == "sesame"


class Session(pydantic.BaseModel):
    _cookie: str = ""


def test_a_loss_that_no_field_shows_gets_a_warning():
    session = Session()
    session._cookie = "c"
    noon = datetime.datetime(2030, 1, 1, 12, tzinfo=zoneinfo.ZoneInfo("Europe/Oslo"))
    values = {"_cookie": session, "tzinfo": noon}

    async def flow(ctx, part):
        await ctx.step("load", lambda: values[part], returns=type(values[part]))

    for part in values:
        with pytest.warns(RuntimeWarning, match=f"value.{part}"):
            result_of(flow, part)


def test_an_oversized_state_fails_only_its_reader():
    @pawl.function("flow", "1.0.0")
    async def flow(ctx, _):
        ctx.expose(lambda: "é" * 8191 + "x")

    with Sandbox(flow) as box:
        run = box.start(flow)
        with pytest.raises(pawl.PawlError) as caught:
            run.state()
        assert (caught.value.code, run.status) == ("LIMIT", "completed")
