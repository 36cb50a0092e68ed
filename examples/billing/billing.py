"""A subscription with dunning, plan changes and cancellation."""
from datetime import timedelta
from typing import Any

import pawl

charge = pawl.step("card.charge")
notify = pawl.step("customer.notify")
changed = pawl.signal("plan.changed", str)
cancelled = pawl.signal("cancelled")
card_updated = pawl.signal("card.updated")


@pawl.workflow("billing", "1.0.0", uses=[charge, notify, changed, cancelled, card_updated])
async def billing(ctx: pawl.Context, account: dict[str, Any]) -> str:
    due = ctx.now
    while True:
        for days in (1, 3, 7, None):
            try:
                await charge(account)
                break
            except pawl.StepFailed as error:
                if error.status != 402:
                    raise  # Not a declined card: wait for an operator.
            await notify(account | {"message": "payment failed" if days else "suspended"})
            if not days:
                return "suspended"
            winner, _ = await ctx.race(cancelled(), card_updated(timeout=timedelta(days)))
            if winner == 0:
                return "cancelled"
        due += timedelta(30)
        while ctx.now < due:
            winner, plan = await ctx.race(cancelled(), changed(timeout=due - ctx.now))
            if winner == 0:
                return "cancelled"
            account["plan"] = plan or account["plan"]


if __name__ == "__main__":
    pawl.Worker(workflows=[billing]).run()
