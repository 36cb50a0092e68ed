"""The answers of the HTTP API. scripts/generate writes this file; do not edit."""

from typing import Any, Literal, NotRequired, TypedDict


WorkflowStatus = Literal[
    "running", "waiting", "paused", "completed", "faulted", "cancelled", "terminated",
    "deleted",
]


class ChildWorkflow(TypedDict):
    namespace: str
    workflowId: str


class RemainingChild(TypedDict):
    namespace: str
    workflowId: str
    run: str
    status: NotRequired[WorkflowStatus]


class ValueChange(TypedDict):
    before: Any
    after: Any


class TaskMigration(TypedDict):
    before: str
    after: str
    effect: Literal["continues", "starts", "compensable"]


class CollectedResults(TypedDict):
    task: str
    items: list[int]
    results: int
    remainingBytes: int
    remainingNodes: int


class SetWarning(TypedDict):
    reason: str
    message: str


class Consequence(TypedDict):
    kind: str
    message: str
    task: NotRequired[str]
    title: NotRequired[str]
    dueAt: NotRequired[str]
    renewable: NotRequired[bool]


class OutdatedStep(TypedDict):
    task: str
    incident: NotRequired[int]
    arguments: NotRequired[Any]


class LastingWork(TypedDict):
    task: str
    type: str
    count: int


class ControlResult(TypedDict):
    workflowId: str
    run: str
    status: WorkflowStatus
    pendingCompensations: int
    timeoutAt: str | None
    affectedChildren: NotRequired[int]
    awaitedChildren: NotRequired[list[ChildWorkflow]]
    deletedChildCount: NotRequired[int]
    remainingChildCount: NotRequired[int]
    remainingChildren: NotRequired[list[RemainingChild]]
    version: NotRequired[str]
    variables: NotRequired[ValueChange]
    input: NotRequired[ValueChange]
    tasks: NotRequired[list[TaskMigration]]
    discardedSignals: NotRequired[int]
    discardedCompensations: NotRequired[int]
    unsettledChildCount: NotRequired[int]
    collected: NotRequired[list[CollectedResults]]
    dataUnchecked: NotRequired[bool]
    draining: NotRequired[int]
    committed: NotRequired[bool]
    kept: NotRequired[bool]
    unknownOutcomes: NotRequired[int]
    warning: NotRequired[SetWarning]
    batch: NotRequired[str]
    renewedCompensations: NotRequired[int]
    outdatedCompensations: NotRequired[int]
    noteCount: NotRequired[int]
    consequences: NotRequired[list[Consequence]]
    outdatedSteps: NotRequired[list[OutdatedStep]]
    files: NotRequired[list[str]]
    lastingWork: NotRequired[list[LastingWork]]
    lastingWorkPartial: NotRequired[bool]
    cancelling: NotRequired[bool]
    undecidedCompensations: NotRequired[int]


class DefinitionWarning(TypedDict):
    message: str
    reason: NotRequired[str]
    values: NotRequired[dict[str, Any]]
    line: int
    column: int


class Finding(TypedDict):
    severity: Literal["error", "warning"]
    message: str
    code: NotRequired[str]
    reason: NotRequired[str]
    values: NotRequired[dict[str, Any]]
    line: NotRequired[int]
    column: NotRequired[int]


class Deployment(TypedDict):
    namespace: str
    name: str
    version: str
    existing: bool
    warnings: list[DefinitionWarning]
    findings: NotRequired[list[Finding]]


class EventReceipt(TypedDict):
    id: str
    source: str
    duplicate: bool
    workflowId: NotRequired[str]
    run: NotRequired[str]
    started: NotRequired[bool]
    replied: NotRequired[bool]
    reply: NotRequired[Any]
    replacedRun: NotRequired[str]


class Worker(TypedDict):
    sessionId: str
    workerId: NotRequired[str]
    program: str
    version: str
    host: str
    pid: int
    namespace: str
    types: list[str]
    state: Literal["serving", "drained", "stopping", "disconnected"]
    slots: int
    busySlots: int
    freeSlots: int
    connectedAt: str


class Repair(TypedDict):
    operation: str
    when: str
    needs: NotRequired[str]
    request: Any
    cause: NotRequired[str]


class RuntimeChange(TypedDict):
    recorded: NotRequired[str]
    failed: NotRequired[str]


class Doubt(TypedDict):
    check: str
    id: str
    expression: NotRequired[str]
    subject: NotRequired[str]
    argument: NotRequired[str]
    members: NotRequired[list[str]]
    fix: NotRequired[str]


class FailedFunction(TypedDict):
    lastOperation: NotRequired[str]
    source: NotRequired[str]


class Wait(TypedDict):
    reason: Literal[
        "no-worker", "workers-busy", "workers-drained", "workers-disconnected", "workers-too-old",
        "dispatching", "step-running", "limit", "timer", "event", "retry", "incident", "paused",
        "yielding", "child-workflow", "queued", "run-limit", "delayed", "compensation", "failed",
        "detached", "human-task", "draining", "unknown-outcomes",
    ]
    message: str
    values: NotRequired[dict[str, Any]]
    visit: NotRequired[str]
    task: NotRequired[str]
    type: NotRequired[str]
    step: NotRequired[int]
    attempt: NotRequired[int]
    incident: NotRequired[int]
    source: NotRequired[str]
    items: NotRequired[list[int]]
    since: NotRequired[str]
    dueAt: NotRequired[str]
    actor: NotRequired[str]
    detail: NotRequired[str]
    progress: NotRequired[Any]
    log: NotRequired[str]
    pendingCompensations: NotRequired[int]
    workers: NotRequired[list[Worker]]
    effect: NotRequired[str]
    harmless: NotRequired[bool]
    keys: NotRequired[list[str]]
    repairs: NotRequired[list[Repair]]
    summary: NotRequired[str]
    choices: NotRequired[list[Repair]]
    notes: NotRequired[list[str]]
    runtimeChange: NotRequired[RuntimeChange]
    doubt: NotRequired[Doubt]
    overdueSince: NotRequired[str]
    failedFunction: NotRequired[FailedFunction]


class LoopProgress(TypedDict):
    task: str
    items: list[int]
    finished: int
    total: int


class LateReport(TypedDict):
    outcome: str
    effect: str
    at: str
    result: NotRequired[Any]
    error: NotRequired[Any]
    omitted: NotRequired[bool]


class UnknownStep(TypedDict):
    workflowId: str
    task: str
    type: str
    key: str
    items: NotRequired[list[int]]
    interrupted: NotRequired[bool]
    cause: NotRequired[str]
    compensated: NotRequired[bool]
    lateReport: NotRequired[LateReport]
    note: NotRequired[str]
    undeclared: NotRequired[bool]


class Explanation(TypedDict):
    namespace: str
    workflowId: str
    run: str
    status: WorkflowStatus
    visit: NotRequired[str]
    waits: list[Wait]
    loops: NotRequired[list[LoopProgress]]
    unknownOutcomes: NotRequired[int]
    unknownSteps: NotRequired[list[UnknownStep]]
    noteCount: NotRequired[int]


Attributes = dict[str, Any]


HistoryEventType = Literal[
    "workflow-started", "workflow-completed", "workflow-faulted", "workflow-terminated",
    "workflow-queued", "workflow-dequeued", "workflow-cancelled", "workflow-paused",
    "workflow-resumed", "task-completed", "task-skipped", "task-faulted", "fault-caught",
    "step-scheduled", "step-dispatched", "step-completed", "step-failed", "step-abandoned",
    "step-returned", "step-handed-over", "step-skipped", "step-detached", "human-task-opened",
    "human-task-claimed", "human-task-released", "human-task-reassigned", "lease-lost",
    "report-rejected", "wait-started", "timer-fired", "retry-scheduled", "decision-continued",
    "compensation-captured", "compensation-started", "compensation-completed",
    "compensation-step-completed", "compensation-step-failed", "incident-raised",
    "incident-resolved", "operator-request", "listen-started", "event-received",
    "event-consumed", "event-dropped", "event-emitted", "start-rejected",
    "definition-deployed", "clock-jumped", "reply-sent", "event-forwarded", "drain-started",
    "turn-accepted", "signal-rejected", "child-stopped", "continuation-dropped",
]


class FeedEvent(TypedDict):
    id: str
    namespace: NotRequired[str]
    workflowId: NotRequired[str]
    run: NotRequired[str]
    definition: NotRequired[str]
    version: NotRequired[str]
    attributes: NotRequired[Attributes]
    startedAt: NotRequired[str]
    startAt: NotRequired[str]
    event: HistoryEventType
    time: str
    task: NotRequired[str]
    type: NotRequired[str]
    step: NotRequired[int]
    attempt: NotRequired[int]
    actor: NotRequired[str]
    detail: NotRequired[str]
    value: NotRequired[Any]
    dueAt: NotRequired[str]
    assignee: NotRequired[str]
    traceparent: NotRequired[str]
    fence: NotRequired[str]
    items: NotRequired[list[int]]
    effect: NotRequired[str]
    retryable: NotRequired[bool]
    inferred: NotRequired[bool]
    warning: NotRequired[str]
    originalTask: NotRequired[str]
    valueOmitted: NotRequired[bool]


class FinishedStep(TypedDict):
    run: str
    workflowId: str
    repeated: bool


class WorkflowError(TypedDict):
    type: NotRequired[str]
    status: NotRequired[int]
    title: NotRequired[str]
    detail: NotRequired[str]
    instance: NotRequired[str]
    effect: NotRequired[str]
    message: NotRequired[str]
    data: NotRequired[Any]
    dataOmitted: NotRequired[bool]


class FollowEvent(TypedDict):
    event: str
    workflowId: NotRequired[str]
    run: NotRequired[str]
    status: NotRequired[WorkflowStatus]
    state: NotRequired[Any]
    oversizedState: NotRequired[int]
    stream: NotRequired[str]
    name: NotRequired[str]
    type: NotRequired[str]
    step: NotRequired[int]
    attempt: NotRequired[int]
    index: NotRequired[int]
    data: NotRequired[Any]
    progress: NotRequired[Any]
    missed: NotRequired[int]
    complete: NotRequired[bool]
    succeeded: NotRequired[bool]
    output: NotRequired[Any]
    error: NotRequired[WorkflowError]


class FollowToken(TypedDict):
    token: str
    expiresAt: str
    path: str


class HistoryEvent(TypedDict):
    event: HistoryEventType
    time: str
    task: NotRequired[str]
    type: NotRequired[str]
    step: NotRequired[int]
    attempt: NotRequired[int]
    actor: NotRequired[str]
    detail: NotRequired[str]
    value: NotRequired[Any]
    dueAt: NotRequired[str]
    assignee: NotRequired[str]
    traceparent: NotRequired[str]
    fence: NotRequired[str]
    items: NotRequired[list[int]]
    effect: NotRequired[str]
    retryable: NotRequired[bool]
    inferred: NotRequired[bool]
    warning: NotRequired[str]
    originalTask: NotRequired[str]


class RequestDecision(TypedDict):
    title: str
    actor: str
    decidedAt: str
    round: int
    answer: NotRequired[Any]
    label: NotRequired[str]
    reason: NotRequired[str]
    outdated: NotRequired[bool]


class RequestFieldChange(TypedDict):
    field: str
    changedAt: str
    before: NotRequired[Any]
    after: NotRequired[Any]
    byOperator: NotRequired[bool]
    restored: NotRequired[bool]


class RequestReturn(TypedDict):
    block: str
    label: NotRequired[str]
    returnedAt: str
    reason: NotRequired[str]


class RequestMissedDeadline(TypedDict):
    title: str
    missedAt: str


class RequestDetails(TypedDict):
    id: str
    namespace: str
    definition: str
    title: str
    status: Literal["running", "completed", "failed", "cancelled"]
    submittedAt: str
    finishedAt: NotRequired[str]
    outcome: NotRequired[Any]
    requestedBy: NotRequired[str]
    fields: NotRequired[Any]
    fieldSchemas: NotRequired[Any]
    decisions: NotRequired[list[RequestDecision]]
    changes: NotRequired[list[RequestFieldChange]]
    truncated: NotRequired[bool]
    returns: NotRequired[list[RequestReturn]]
    missedDeadlines: NotRequired[list[RequestMissedDeadline]]
    changedSinceDecision: NotRequired[bool]
    stalled: NotRequired[bool]


class PastDecision(TypedDict):
    decidedAt: str
    answer: NotRequired[Any]
    label: NotRequired[str]
    reason: NotRequired[str]


class HumanTask(TypedDict):
    id: str
    namespace: str
    title: str
    openedAt: str
    dueAt: NotRequired[str]
    claimedBy: NotRequired[str]
    show: NotRequired[Any]
    form: NotRequired[Any]
    requiredToReject: NotRequired[list[str]]
    request: NotRequired[RequestDetails]
    requestTitle: NotRequired[str]
    requestedBy: NotRequired[str]
    decision: NotRequired[PastDecision]
    revision: NotRequired[str]
    lineage: NotRequired[str]
    data: NotRequired[Any]
    dataSchemas: NotRequired[Any]
    truncated: NotRequired[bool]


class HumanTaskChange(TypedDict):
    id: str
    state: Literal["open", "claimed", "completed"]
    actor: str


IncidentKind = str


class ErrorMessage(TypedDict):
    detail: str
    count: int


class IncidentError(TypedDict):
    cause: str
    count: int
    detail: str
    workflowId: str
    type: NotRequired[str]
    status: NotRequired[int]
    title: NotRequired[str]
    effect: NotRequired[str]
    messages: NotRequired[list[ErrorMessage]]


class IncidentCause(TypedDict):
    cause: str
    namespace: str
    kind: IncidentKind
    definition: str
    task: str
    detail: str
    raisedAt: str
    workflowId: str
    run: str
    incident: int
    count: int
    countCapped: bool
    errors: NotRequired[list[IncidentError]]


Backfill = TypedDict("Backfill", {
    "from": str,
    "until": str,
    "total": int,
    "done": int,
})


class ScheduleSettings(TypedDict):
    cron: NotRequired[str]
    everyMs: NotRequired[int]
    timeZone: NotRequired[str]
    overlap: NotRequired[Literal["allow", "skip"]]
    catchUpMs: NotRequired[int]
    input: NotRequired[Any]


class Schedule(TypedDict):
    namespace: str
    definition: str
    version: str
    kind: Literal["every", "cron", "after", "on"]
    expression: str
    timeZone: str
    paused: bool
    nextAt: str | None
    lastRun: str | None
    started: int
    missed: int
    backfilledTo: str | None
    backfill: NotRequired[Backfill]
    workflowId: NotRequired[str]
    run: NotRequired[str]
    overlappingRuns: NotRequired[list[str]]
    key: NotRequired[str]
    settings: NotRequired[ScheduleSettings]


class Position(TypedDict):
    position: str
    dueAt: str | None


class PendingEvent(TypedDict):
    type: str
    id: str


class WorkflowStep(TypedDict):
    step: int
    type: str
    task: str
    state: Literal[
        "ready", "running", "paused", "completed", "failed", "abandoned", "detached",
    ]
    attempt: int
    compensation: bool
    input: NotRequired[Any]
    inputOmitted: NotRequired[bool]
    sessionId: NotRequired[str]
    childWorkflowId: NotRequired[str]
    fence: NotRequired[str]


class Compensation(TypedDict):
    task: str
    type: str
    input: NotRequired[Any]
    inputOmitted: NotRequired[bool]
    capturedAt: str


class WorkflowIncident(TypedDict):
    kind: IncidentKind
    task: str
    detail: str
    raisedAt: str
    resolvedAt: NotRequired[str]


class OmittedCounts(TypedDict):
    steps: NotRequired[int]
    compensations: NotRequired[int]
    incidents: NotRequired[int]
    pendingEvents: NotRequired[int]


class Workflow(TypedDict):
    namespace: str
    workflowId: str
    run: str
    definition: str
    version: str
    status: WorkflowStatus
    startedAt: str
    finishedAt: str | None
    attributes: NotRequired[Attributes]
    parentRun: NotRequired[str]
    startAt: NotRequired[str]
    queuedBehind: NotRequired[str]
    nextRun: NotRequired[str]
    continuedAs: NotRequired[str]
    committed: NotRequired[bool]
    cancelKept: NotRequired[bool]
    baggage: NotRequired[str]
    acceptedArguments: NotRequired[list[str]]
    state: NotRequired[Any]
    oversizedState: NotRequired[int]
    priority: NotRequired[int]
    position: str
    dueAt: str | None
    positions: NotRequired[list[Position]]
    loops: NotRequired[list[LoopProgress]]
    request: NotRequired[RequestDetails]
    input: Any
    output: NotRequired[Any]
    error: NotRequired[WorkflowError]
    variables: NotRequired[Any]
    variablesOmitted: NotRequired[bool]
    pendingEvents: NotRequired[list[PendingEvent]]
    steps: list[WorkflowStep]
    compensations: list[Compensation]
    incidents: list[WorkflowIncident]
    omitted: NotRequired[OmittedCounts]
    unknownOutcomes: NotRequired[int]
    unknownSteps: NotRequired[list[UnknownStep]]
    noteCount: NotRequired[int]


class RunError(TypedDict):
    cause: str
    task: str
    detail: str
    type: NotRequired[str]
    status: NotRequired[int]
    title: NotRequired[str]
    effect: NotRequired[str]


class WorkflowSummary(TypedDict):
    namespace: str
    workflowId: str
    run: str
    definition: str
    version: str
    status: WorkflowStatus
    startedAt: str
    finishedAt: str | None
    attributes: NotRequired[Attributes]
    tasks: NotRequired[list[str]]
    errorMessage: NotRequired[str]
    requestTitle: NotRequired[str]
    requestedBy: NotRequired[str]
    requestOutcome: NotRequired[str]
    unknownKeys: NotRequired[list[str]]
    errors: NotRequired[list[RunError]]
