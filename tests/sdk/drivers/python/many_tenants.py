"""The Python counterpart of ../typescript/tenants.mjs, with the same arguments."""
import asyncio
import json
import logging
import os
import sys

from pawl import AsyncClient, PawlError, Worker

ledger, stop, text = sys.argv[1:]


def write(**line):
    with open(ledger, 'a') as file:
        file.write(json.dumps(line) + '\n')


def handle(step):
    write(event='begin', workflowId=step.workflow_id, attempt=step.attempt, fence=step.fence,
          idempotencyKey=step.idempotency_key)
    return {'fence': step.fence}


async def noting_failure(role, namespace, work):
    try:
        await work
    except PawlError as error:
        write(event='failed', role=role, namespace=namespace, code=error.code)


async def repeat(client):
    while not os.path.exists(stop):
        workflow = await client.start('chain', input={})
        write(event='result', namespace=client.namespace, workflowId=workflow.id,
              output=await workflow.result())


async def main():
    workers, serving, loops = [], [], []
    for tenant in json.loads(text):
        count, namespace = tenant.pop('open'), tenant['namespace']
        worker, client = Worker(**tenant), AsyncClient(**tenant, timeout=120)
        for name in ('hold', 'record'):
            worker.step(name)(handle)

        workers.append(worker)
        work = noting_failure('worker', namespace, asyncio.to_thread(worker.run))
        serving.append(asyncio.create_task(work))
        loops += [noting_failure('client', namespace, repeat(client)) for _ in range(count)]

    await asyncio.gather(*loops)
    for worker in workers:
        worker.stop()
    await asyncio.gather(*serving)


logging.basicConfig(format='pawl: %(message)s')
asyncio.run(main())
