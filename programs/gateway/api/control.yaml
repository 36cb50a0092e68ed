# Each operation has a twin under /runs/{run}, which reuses it through an anchor.
paths:
  /v1/namespaces/{namespace}/workflows/{workflowId}/cancel:
    parameters: &workflow
      - $ref: '#/components/parameters/Namespace'
      - $ref: '#/components/parameters/WorkflowId'
    post: &cancel
      operationId: cancelWorkflow
      summary: Cancel a workflow and run its compensations
      description: >-
        The answer precedes the end of running steps and child workflows. When the run has finished,
        `why` lists the steps whose outcome is unknown.
      <<: &control
        tags: [control]
        x-permission: control
        parameters:
          - $ref: '#/components/parameters/IdempotencyKey'
          - $ref: '#/components/parameters/StartedRun'
        requestBody:
          content: {application/json: {schema: {$ref: '#/components/schemas/ControlRequest'}}}
        responses:
          '200':
            description: The state of the run after the operation.
            content: {application/json: {schema: {$ref: '#/components/schemas/ControlResult'}}}
          default: &problem {$ref: '#/components/responses/Problem'}
  /v1/namespaces/{namespace}/workflows/{workflowId}/terminate:
    parameters: *workflow
    post: &terminate
      <<: *control
      operationId: terminateWorkflow
      summary: Stop a workflow immediately, without compensation
  /v1/namespaces/{namespace}/workflows/{workflowId}/pause:
    parameters: *workflow
    post: &pause
      <<: *control
      operationId: pauseWorkflow
      summary: Pause a workflow
      description: Running steps and child workflows continue. No new task or step starts.
  /v1/namespaces/{namespace}/workflows/{workflowId}/resume:
    parameters: *workflow
    post: &resume
      <<: *control
      operationId: resumeWorkflow
      summary: Resume a paused workflow
      description: Also lifts the quarantine of a run.
  /v1/namespaces/{namespace}/workflows/{workflowId}/retry:
    parameters: *workflow
    post: &retry
      <<: *control
      operationId: retryWorkflow
      summary: Retry a failed or blocked workflow now
      description: Completed steps stay completed. Also lifts the quarantine of a run.
      requestBody:
        content: {application/json: {schema: {$ref: '#/components/schemas/RetryRequest'}}}
  /v1/namespaces/{namespace}/workflows/{workflowId}/skip:
    parameters: *workflow
    post: &skip
      <<: *control
      operationId: skipWorkflowTask
      x-large-values: true
      summary: Skip the step, wait or compensation that blocks a workflow
      requestBody:
        content: {application/json: {schema: {$ref: '#/components/schemas/SkipRequest'}}}
  /v1/namespaces/{namespace}/workflows/{workflowId}/settle:
    parameters: *workflow
    post: &settle
      <<: *control
      operationId: settleWorkflowStep
      x-large-values: true
      summary: State whether a step has taken effect
      description: >-
        Removes the step from `unknownSteps`, and keeps or discards its compensation. It never sends
        the step again. The run can be open, failed or finished. In a failed run, `none` with a
        `task` and a `reason` discards the compensation of a step that you have reversed by hand.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/SettleRequest'}}}
  /v1/namespaces/{namespace}/workflows/{workflowId}/give-up:
    parameters: *workflow
    post: &giveUp
      <<: *control
      operationId: giveUpWorkflow
      summary: Resolve a workflow's incident as a failure
      description: >-
        The error of a `fault` incident propagates, and fails the run unless it is caught. Any other
        incident terminates the workflow.
      requestBody:
        content: {application/json: {schema: {$ref: '#/components/schemas/GiveUpRequest'}}}
  /v1/namespaces/{namespace}/workflows/{workflowId}/set:
    parameters: *workflow
    post: &set
      <<: *control
      operationId: setWorkflowData
      summary: Change a workflow's variables or its current task's input
      description: >-
        Each top-level key of an object replaces that key of the current object, with all that is
        nested in it. Other values replace the current value.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/SetRequest'}}}
  /v1/namespaces/{namespace}/workflows/{workflowId}/move:
    parameters: *workflow
    post: &move
      <<: *control
      operationId: moveWorkflow
      x-large-values: true
      summary: Continue a workflow at another task
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/MoveRequest'}}}
  /v1/namespaces/{namespace}/workflows/{workflowId}/migrate:
    parameters: *workflow
    post: &migrate
      <<: *control
      operationId: migrateWorkflow
      x-large-values: true
      summary: Migrate a workflow to another version of its definition
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/MigrateRequest'}}}
  /v1/namespaces/{namespace}/workflows/{workflowId}/fork:
    parameters: *workflow
    post: &fork
      <<: *control
      operationId: forkWorkflow
      x-large-values: true
      summary: Start a new run from a step of an existing one
      requestBody:
        content: {application/json: {schema: {$ref: '#/components/schemas/ForkRequest'}}}
      responses:
        '200':
          description: The new run.
          content: {application/json: {schema: {$ref: '#/components/schemas/ForkResult'}}}
        default: *problem
  /v1/namespaces/{namespace}/runs/{run}/cancel:
    parameters: &run
      - $ref: '#/components/parameters/Namespace'
      - $ref: '#/components/parameters/Run'
    post: {<<: *cancel, operationId: cancelRun}
  /v1/namespaces/{namespace}/runs/{run}/terminate:
    parameters: *run
    post: {<<: *terminate, operationId: terminateRun}
  /v1/namespaces/{namespace}/runs/{run}/pause:
    parameters: *run
    post: {<<: *pause, operationId: pauseRun}
  /v1/namespaces/{namespace}/runs/{run}/resume:
    parameters: *run
    post: {<<: *resume, operationId: resumeRun}
  /v1/namespaces/{namespace}/runs/{run}/retry:
    parameters: *run
    post: {<<: *retry, operationId: retryRun}
  /v1/namespaces/{namespace}/runs/{run}/skip:
    parameters: *run
    post: {<<: *skip, operationId: skipRunTask}
  /v1/namespaces/{namespace}/runs/{run}/settle:
    parameters: *run
    post: {<<: *settle, operationId: settleRunStep}
  /v1/namespaces/{namespace}/runs/{run}/give-up:
    parameters: *run
    post: {<<: *giveUp, operationId: giveUpRun}
  /v1/namespaces/{namespace}/runs/{run}/set:
    parameters: *run
    post: {<<: *set, operationId: setRunData}
  /v1/namespaces/{namespace}/runs/{run}/move:
    parameters: *run
    post: {<<: *move, operationId: moveRun}
  /v1/namespaces/{namespace}/runs/{run}/migrate:
    parameters: *run
    post: {<<: *migrate, operationId: migrateRun}
  /v1/namespaces/{namespace}/runs/{run}/fork:
    parameters: *run
    post: {<<: *fork, operationId: forkRun}
components:
  schemas:
    ControlRequest:
      type: object
      additionalProperties: false
      properties: &common
        <<: &recorded
          reason: {type: string, maxLength: 1024, description: The reason to record in the history.}
          actor:
            type: string
            maxLength: 128
            description: The user on whose behalf you act, recorded after your credential's name.
          dryRun: {type: boolean, description: Return the result without changing anything.}
        visit:
          type: string
          minLength: 1
          maxLength: 64
          description: A `visit` from `why`. The answer is 409 if the run has moved on since.
      example: {reason: customer request}
    RetryRequest:
      type: object
      additionalProperties: false
      properties:
        task: &task
          type: string
          maxLength: 1024
          description: >-
            The name or path of the task, if the workflow is at several tasks. Append the index to
            select an item of a batch loop, as in `charge[3]`.
        incident: &incident
          type: integer
          minimum: 1
          maximum: 2147483647
          description: Apply the operation only to the incident with this number.
        <<: *common
        repeat: &repeat
          type: boolean
          description: >-
            Accept that a new child workflow repeats work that the old one did and that was not
            compensated, under new idempotency keys. In a retry, also accept that a step is sent
            again although its service accepted it, or although it may run at most once.
        newKey:
          type: boolean
          description: Give the step a new idempotency key. It must not have taken effect.
        acceptArguments:
          type: boolean
          description: >-
            Keep the recorded arguments where the incident says that a function now computes others.
            Pass `incident` too, so that this accepts only what you have seen.
        accept:
          type: boolean
          description: >-
            Continue with the doubtful value that has stopped the run. Pass `incident` here too.
        always:
          type: boolean
          description: >-
            With `accept`, store the answer for that check and expression in the run's version, and
            start a batch that continues the other runs that it has stopped.
        renewDeadline: &renewDeadline
          type: boolean
          description: Continue although the workflow's timeout has expired, and restart it.
      example: {reason: the bank is back}
    SkipRequest:
      type: object
      additionalProperties: false
      properties:
        output: {description: 'The output to use for the skipped step (default: null).'}
        task: *task
        incident: *incident
        <<: *common
        signals:
          type: string
          minLength: 1
          maxLength: 1024
          description: Discard the unconsumed signals of this type, and skip no task.
        renewDeadline: *renewDeadline
      example: {output: {paid: true}, reason: paid by phone}
    SettleRequest:
      type: object
      additionalProperties: false
      required: [effect]
      properties:
        effect:
          type: string
          enum: [done, none]
          description: Whether the step happened. `done` keeps its compensation.
        key:
          type: string
          minLength: 1
          maxLength: 1024
          description: The idempotency key of a step of the run or of one of its descendants.
        task: *task
        incident: *incident
        all:
          type: boolean
          description: Settle every unknown outcome that matches, not just one.
        output: {description: 'With `done`, the result for the next task and the compensation.'}
        <<: *common
        lateReport:
          type: boolean
          description: Settle only steps whose late report proves `effect`, and use its result.
        notes:
          type: boolean
          description: With `none`, settle a finished run's reads, harmless steps and dropped work.
        renewDeadline: *renewDeadline
      example: {effect: done, reason: the bank has the charge}
    GiveUpRequest:
      type: object
      additionalProperties: false
      properties:
        incident: *incident
        <<: *common
      example: {reason: the account is closed}
    SetRequest:
      type: object
      additionalProperties: false
      properties:
        variables: {description: The change to `$context`.}
        input: {description: The change to the input of the current task.}
        task: *task
        <<: *common
      example: {input: {amount: 20}, dryRun: true}
    MoveRequest:
      type: object
      additionalProperties: false
      required: [task]
      properties:
        task: {<<: *task, minLength: 1, description: The name or path of the target task.}
        input: {description: The input of the target task.}
        <<: *common
        renewDeadline: *renewDeadline
      example: {task: charge, dryRun: true}
    MigrateRequest:
      type: object
      additionalProperties: false
      required: [version]
      properties:
        version: {type: string, minLength: 1, description: The target version.}
        taskMap: {$ref: '#/components/schemas/TaskMap'}
        input: {description: 'The input of the current task, if it has to start again.'}
        <<: *common
        repeat: *repeat
        renewCompensations:
          type: boolean
          description: Give pending compensations the arguments that the target version computes.
        renewDeadlines:
          type: boolean
          description: Give started waits and timeouts the durations of the target version.
        variables: {description: 'A change to `$context`, before the updates of `onMigrate`.'}
        keepApproved:
          type: boolean
          description: Keep the approved values that `onMigrate` would change.
        changeApproved: {type: boolean, description: 'Change those values, without a new approval.'}
        leaveEmpty:
          type: boolean
          description: Migrate although a field that has become required has no value.
        skipApprovals:
          type: boolean
          description: Migrate although the run has passed the place of a new approval.
        accept:
          type: boolean
          description: Migrate although a task that is still ahead would read another task's result.
      example: {version: 1.1.0, taskMap: {charge: pay}}
    ForkRequest:
      type: object
      additionalProperties: false
      properties:
        task: {<<: *task, description: 'The step to continue from: a name, a path or a number.'}
        workflowId:
          type: string
          minLength: 1
          maxLength: 255
          description: 'The workflow ID of the new run (default: the same ID).'
        version: {type: string, minLength: 1, description: 'Default: the same version.'}
        taskMap: {$ref: '#/components/schemas/TaskMap'}
        input: {description: The new input of the step.}
        <<: *recorded
      example: {task: charge, workflowId: order-17b}
    TaskMap:
      type: object
      description: Maps a task to its name or path in the target version.
      additionalProperties: {type: string}
    ControlResult:
      type: object
      required: [workflowId, run, status, pendingCompensations, timeoutAt]
      properties:
        workflowId: {type: string}
        run: {type: string}
        status: {$ref: '#/components/schemas/WorkflowStatus'}
        pendingCompensations:
          type: integer
          description: The number of compensations that run before the workflow finishes.
          x-from: toUndo
        timeoutAt:
          type: string
          format: date-time
          nullable: true
          description: When the first timeout expires. Timeouts continue during a pause.
          x-from: limitAt
        affectedChildren:
          type: integer
          description: The number of child workflows that are stopped after this answer.
          x-from: children
        awaitedChildren:
          type: array
          description: After a pause, the child workflows that keep running.
          items: {$ref: '#/components/schemas/ChildWorkflow'}
        deletedChildCount:
          type: integer
          description: After deleting a run with stored children, how many were deleted with it.
        remainingChildCount: {type: integer, description: How many of its children remain.}
        remainingChildren:
          type: array
          description: The first 1,000 of the children that remain.
          items: {$ref: '#/components/schemas/RemainingChild'}
        version: {type: string, description: The version after a migration.}
        variables: {$ref: '#/components/schemas/ValueChange'}
        input: {$ref: '#/components/schemas/ValueChange'}
        tasks:
          type: array
          description: In a dry run of a migration, the counterpart of each affected task.
          items: {$ref: '#/components/schemas/TaskMigration'}
        discardedSignals:
          type: integer
          description: The number of unconsumed signals that the command discards.
        discardedCompensations:
          type: integer
          description: The number of pending compensations that the command discards.
        unsettledChildCount:
          type: integer
          description: Deleted children that had pending compensations or unknown outcomes.
        collected:
          type: array
          description: In a dry run of a migration, the results of each active batch loop.
          items: {$ref: '#/components/schemas/CollectedResults'}
        dataUnchecked:
          type: boolean
          description: The definition or the data was too complex for a migration's data check.
        draining: {type: integer, description: The number of running steps that a drain awaits.}
        committed:
          type: boolean
          description: >-
            The cancel came too late for work that a commit has made final. While `draining` is
            present, that can still happen, and the finished workflow then has this field.
        kept:
          type: boolean
          description: >-
            The cancel is too late for this run of a function, or may turn out to be. The run then
            goes forward, and ends as cancelled instead of continuing as a new one.
        unknownOutcomes:
          type: integer
          description: The number of steps with an unknown outcome so far. `why` lists them.
        warning: {$ref: '#/components/schemas/SetWarning'}
        batch:
          type: string
          description: With `always`, the ID of the batch that continues the other runs.
        renewedCompensations:
          type: integer
          description: The number of pending compensations that a migration has changed.
        outdatedCompensations:
          type: integer
          description: The number that keep their arguments, although the target version differs.
        noteCount:
          type: integer
          description: How many of the `unknownOutcomes` are notes, which need no operator.
        consequences:
          type: array
          description: What a migration means for deadlines and data; up to 20 of each kind.
          items: {$ref: '#/components/schemas/Consequence'}
        outdatedSteps:
          type: array
          description: In a dry run of `set` on a designed process, the steps with the old values.
          items: {$ref: '#/components/schemas/OutdatedStep'}
        files:
          type: array
          description: >-
            In a dry run of a deletion, the stored files to which the runs refer, as `NAMESPACE/ID`.
            The deletion leaves them. Absent without the permission `read`, with more than 1,000
            children, or if a run could not be read.
          items: {type: string}
        lastingWork:
          type: array
          description: In a dry run of a cancel, the run's completed writes that nothing reverses.
          items: {$ref: '#/components/schemas/LastingWork'}
        lastingWorkPartial: {type: boolean, description: Only a part of the history was searched.}
        cancelling:
          type: boolean
          description: The run ends as cancelled once it has cleaned up and compensated.
        undecidedCompensations:
          type: integer
          description: With `cancelling`, how often it first pauses to ask whether a step happened.
      example:
        workflowId: order-17
        run: &id 019b5a3e-7c00-7d31-9d2b-5a0c6d1f7e42
        status: paused
        pendingCompensations: 0
        timeoutAt: null
    Consequence:
      type: object
      required: [kind, message]
      properties:
        kind:
          type: string
          description: >-
            `deadline-expired`, `deadline-renewed`, `deadline-kept`, `value-changed`, `value-kept`,
            `value-missing`, `value-outdated`, `approval-skipped`, or in a diff or a dry run
            `input-changed`.
        message: {type: string}
        task: {type: string, description: The path in the new version. The workflow has none.}
        title: {type: string, description: The title of the value or of the approval.}
        dueAt: {type: string, format: date-time, description: The deadline after the migration.}
        renewable: {type: boolean, description: '`renewDeadlines` would apply the new deadline.'}
    LastingWork:
      type: object
      required: [task, type, count]
      properties:
        task: {type: string}
        type: {type: string}
        count: {type: integer}
    OutdatedStep:
      type: object
      required: [task]
      properties:
        task: {type: string, description: The path of the step or human task.}
        incident: {type: integer, description: The incident at which it has stopped.}
        arguments:
          description: >-
            With an incident, the arguments that follow from the new variables. They are missing if
            they cannot be computed, leave a part of a path empty, or exceed 256 KiB together.
    SetWarning:
      type: object
      description: New data does not reach the step, or another repair leaves a risk.
      required: [reason, message]
      properties:
        reason:
          type: string
          description: >-
            `unknown-argument`, `arguments-computed`, `step-accepted`, `not-compensated`,
            `attempt-started`, `fields-not-computed`, `repeats-step`, `child-given-up` or
            `cancel-deferred`.
        message: {type: string}
    ChildWorkflow:
      type: object
      required: [namespace, workflowId]
      properties: {namespace: {type: string}, workflowId: {type: string}}
    RemainingChild:
      type: object
      required: [namespace, workflowId, run]
      properties:
        namespace: {type: string}
        workflowId: {type: string}
        run: {type: string}
        status: {$ref: '#/components/schemas/WorkflowStatus'}
      description: A child of a deleted run. A child in another namespace has no `status`.
    ValueChange:
      type: object
      description: The change that a dry run would make.
      required: [before, after]
      properties:
        before: {description: The current value.}
        after: {description: The new value.}
    CollectedResults:
      type: object
      required: [task, items, results, remainingBytes, remainingNodes]
      properties:
        task: {type: string, description: The path of the loop.}
        items:
          type: array
          items: {type: integer}
          description: The index of the item in each loop around this one, outermost first.
        results: {type: integer, description: The number of results so far. They are kept.}
        remainingBytes: {type: integer, description: The space for further results.}
        remainingNodes: {type: integer, description: The same in JSON keys and values.}
    TaskMigration:
      type: object
      required: [before, after, effect]
      properties:
        before: {type: string, description: The path in the current version.}
        after: {type: string, description: The path in the target version.}
        effect:
          type: string
          enum: [continues, starts, compensable]
          x-from: how
          x-values: {goes on: continues, begins: starts, can be undone: compensable}
    ForkResult:
      type: object
      required: [workflowId, run, status, version, sourceRun, task, compensatedBy]
      properties:
        workflowId: {type: string}
        run: {type: string}
        status: {$ref: '#/components/schemas/WorkflowStatus'}
        version: {type: string}
        sourceRun: {type: string, description: The run whose history was copied., x-from: from}
        task: {type: string, description: The task at which the new run continues.}
        compensatedBy:
          type: string
          description: The run that compensates the copied steps if it is cancelled.
          x-from: undoneBy
        restartedCount:
          type: integer
          description: >-
            The steps and child workflows of other branches that were unfinished at that task. They
            start again with new idempotency keys. Reads and harmless steps are not counted.
      example:
        workflowId: order-17b
        run: &forked 019b5a40-11f0-7a02-8c44-0d9e3b7a6c15
        status: running
        version: 1.0.0
        sourceRun: *id
        task: /do/0/charge
        compensatedBy: *forked
