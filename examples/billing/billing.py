"""A subscription with dunning, plan changes and cancellation."""
from datetime import timedelta

import pawl

charge, notify = pawl.step("card.charge"), pawl.step("customer.notify")
change_plan = pawl.update("plan.changed", str, str)
cancelled, card_updated = pawl.signal("cancelled"), pawl.signal("card.updated")


@pawl.function("billing", "1.0.0")
async def billing(ctx: pawl.Context, account: dict[str, str]) -> str:
    def change(plan: str) -> str:
        if plan not in ("basic", "pro"):
            raise pawl.Rejected(f"there is no plan {plan!r}")
        before, account["plan"] = account["plan"], plan
        return before

    news: set[str] = set()
    ctx.on(cancelled, lambda _: news.add("cancelled"))
    ctx.on(card_updated, lambda _: news.add("card"))
    ctx.on(change_plan, change)
    ctx.expose(lambda: account)
    due = ctx.now + timedelta(days=30)
    for days in (1, 3, 7, None):
        news.discard("card")
        try:
            await charge(account)
            break
        except pawl.StepFailed as error:
            if error.status != 402:
                raise  # Not a declined card: wait for an operator.
        await notify(account | {"message": "payment failed" if days else "suspended"})
        if not days:
            return "suspended"
        if await ctx.until(lambda: news, timedelta(days)) and "cancelled" in news:
            return "cancelled"

    if await ctx.until(lambda: "cancelled" in news, due - ctx.now):
        return "cancelled"
    ctx.continue_with(account)


if __name__ == "__main__":
    pawl.Worker(workflows=[billing]).run()
