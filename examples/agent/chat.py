"""A support chat that lasts for any number of turns."""
import dataclasses
import datetime
import json
import os
from typing import Any

from openai import AsyncOpenAI
from pydantic_ai import (
    Agent,
    AgentRunError,
    DeferredToolRequests,
    DeferredToolResults,
    ModelMessage,
    ModelMessagesTypeAdapter,
    ModelRequest,
    ModelResponse,
    RunContext,
    TextPart,
    ToolReturnPart,
    capture_run_messages,
)
from pydantic_ai.capabilities import HandleDeferredToolCalls
from pydantic_ai.models.openai import OpenAIChatModel
from pydantic_ai.providers.openai import OpenAIProvider

import pawl
from recorded import MODEL_STEP, RecordedModel, RecordedTools
from tools import tools

TURNS_PER_RUN = 20  # A new run starts with an empty history, which keeps replays short.
MEMORY_BYTES_MAX = 100_000  # The model forgets older turns.
APOLOGY = "Sorry, I cannot answer that."

# The client reads OPENAI_BASE_URL and OPENAI_API_KEY. It leaves retries to the step.
model = OpenAIChatModel(os.environ["MODEL"],
                        provider=OpenAIProvider(openai_client=AsyncOpenAI(max_retries=0)))
message = pawl.signal("message", str)
approval = pawl.human("approval", bool)


@dataclasses.dataclass
class Shown:
    """What the page shows. It must fit into the 16 KiB of a state."""

    turn: int = 0
    question: str = ""
    answer: str | None = None
    awaits_approval: bool = False


@dataclasses.dataclass
class Conversation:
    shown: Shown = dataclasses.field(default_factory=Shown)
    memory: list[list[Any]] = dataclasses.field(default_factory=list)  # the messages of each turn

    def recall(self) -> list[ModelMessage]:
        messages = [each for turn in self.memory for each in turn]
        return ModelMessagesTypeAdapter.validate_python(messages)

    def remember(self, messages: list[ModelMessage]) -> None:
        """Forget whole turns, because a model rejects the result of a tool without its call."""
        self.memory.append(ModelMessagesTypeAdapter.dump_python(messages, mode="json"))
        while len(json.dumps(self.memory)) > MEMORY_BYTES_MAX:
            del self.memory[0]


def make_agent(ctx: pawl.Context, shown: Shown) -> Agent[Any, str]:
    async def approve(_run: RunContext[Any], calls: DeferredToolRequests) -> DeferredToolResults:
        results = DeferredToolResults()
        shown.awaits_approval = True
        for call in calls.approvals:
            decision = await approval(f"Allow {call.tool_name}?", show=call.args_as_dict(),
                                      groups=["support"], timeout=datetime.timedelta(days=2))
            results.approvals[call.tool_call_id] = decision is not None and decision.value
        shown.awaits_approval = False
        return results

    return Agent(RecordedModel(ctx, model), toolsets=[RecordedTools(tools, ctx)],
                 capabilities=[HandleDeferredToolCalls(approve)],
                 instructions="You answer the customers of a tea shop.",
                 model_settings={"max_tokens": 2000})


async def answer(agent: Agent[Any, str], conversation: Conversation, question: str) -> str:
    earlier = conversation.recall()
    with capture_run_messages() as messages:
        try:
            result = await agent.run(question, message_history=earlier)
        except (pawl.StepFailed, AgentRunError) as error:
            if isinstance(error, pawl.StepFailed) and error.step != MODEL_STEP:
                raise  # A tool may have had an effect: wait for an operator.
        else:
            conversation.remember(result.new_messages())
            return result.output

    # The model would reject the same question again, but it must know what its tools have done.
    used = [f"{part.tool_name}: {part.model_response_str()[:200]}"
            for each in messages[len(earlier):] for part in each.parts
            if isinstance(part, ToolReturnPart)]
    if used:
        conversation.remember([ModelRequest.user_text_prompt("(omitted)"),
                               ModelResponse([TextPart("\n".join([APOLOGY, *used]))])])
    return APOLOGY


@pawl.function("chat", "1.0.0")
async def chat(ctx: pawl.Context, conversation: Conversation) -> None:
    shown = conversation.shown
    agent = make_agent(ctx, shown)
    ctx.expose(lambda: shown)

    for _ in range(TURNS_PER_RUN):
        question = await message(timeout=datetime.timedelta(days=30))
        if question is None:
            return

        shown.turn, shown.question, shown.answer = shown.turn + 1, question, None
        shown.answer = await answer(agent, conversation, question)
    ctx.continue_with(conversation)


if __name__ == "__main__":
    pawl.Worker(workflows=[chat]).run()
