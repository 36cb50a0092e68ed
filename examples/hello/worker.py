from pawl import Step, Worker

worker = Worker()  # reads PAWL_URL and PAWL_TOKEN


@worker.step("greet")
def greet(step: Step) -> dict[str, str]:
    return {"greeting": f"hello {step.input['name']}"}


worker.run()  # until SIGTERM, then it drains
