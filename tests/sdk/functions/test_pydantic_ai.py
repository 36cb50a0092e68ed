"""The manual's agent runs in a function, with the real library and its model for tests."""
import pathlib
import re
import subprocess
import sys

import pytest

from cluster import ROOT

CHECK = """
from pawl.testing import Sandbox

with Sandbox(assistant, mocks={forecast: lambda city: "sunny"}) as box:
    answer = box.start(assistant, "Will it rain?").result()

assert "sunny" in answer, answer
assert [name for name, _ in box.calls].count("weather.forecast") == 1, box.calls

@pawl.function("threaded", "1.0.0")
async def threaded(ctx: pawl.Context, question: str) -> str:
    def weather(city: str) -> str:
        return "sunny"

    return (await Agent(RecordedModel(ctx, "test"), tools=[weather]).run(question)).output

with Sandbox(threaded) as box:
    try:
        raise AssertionError(box.start(threaded, "Will it rain?").status)
    except pawl.WorkflowCodeError as error:
        assert str(error).startswith("assistant.") and "threads" in str(error), error
"""


@pytest.mark.integration
def test_the_agent_of_the_manual_calls_its_tool_once(test):
    page = pathlib.Path(ROOT, 'docs/reference/python-functions.md').read_text()
    example = re.search(r'## Pydantic AI.*?```python\n(.*?)```', page, re.S)[1]
    python = test.path('venv/bin/python')
    subprocess.run([sys.executable, '-m', 'venv', test.path('venv')], check=True)
    subprocess.run([python, '-m', 'pip', 'install', '--quiet', '--no-compile', 'httpx==0.28.1',
                    'pydantic-ai-slim==2.68.0'], check=True)

    subprocess.run([python, test.write('assistant.py', example + CHECK)], check=True,
                   env=test.environment | {'PYTHONPATH': f'{ROOT}/sdk/python/src'})
