paths:
  /v1/namespaces/{namespace}/statistics:
    get:
      operationId: getNamespaceStatistics
      tags: [statistics]
      summary: Get the volume, outcomes and durations of a namespace's definitions
      description: &description >-
        Covers the runs that started in the range. Returns `UNSUPPORTED` if the gateway has no
        statistics reader, and `NOT_READY` if the reader is unavailable.
      x-permission: read
      parameters:
        - $ref: '#/components/parameters/Namespace'
        - &from
          name: from
          in: query
          description: 'The start of the range (default: 24 hours before its end).'
          schema: {type: string, format: date-time}
        - &until
          name: until
          in: query
          description: 'The end of the range, exclusive (default: now).'
          schema: {type: string, format: date-time}
        - &interval
          name: interval
          in: query
          description: >-
            The step of `series`; at most 1,500 fit the range. Weeks start on Monday. The range is
            widened to whole minutes, hours or days, so its first and last week or month can be
            partial. The default is `minute` for up to 3 hours, `hour` for up to 8 days, and
            otherwise `day`.
          schema: {type: string, enum: [minute, hour, day, week, month]}
        - &zone
          name: timeZone
          in: query
          description: >-
            The time zone of days, weeks and months: a name such as `Europe/Zurich`, or an offset
            such as `-05:00` (default: UTC).
          schema: {type: string, maxLength: 64}
      responses:
        '200':
          description: The statistics.
          content: {application/json: {schema: {$ref: '#/components/schemas/NamespaceStatistics'}}}
        default: &problem {$ref: '#/components/responses/Problem'}
  /v1/namespaces/{namespace}/statistics/{name}:
    get:
      operationId: getDefinitionStatistics
      tags: [statistics]
      summary: Get the statistics of a definition by time, version, task and attribute
      description: *description
      x-permission: read
      parameters:
        - $ref: '#/components/parameters/Namespace'
        - $ref: '#/components/parameters/DefinitionName'
        - *from
        - *until
        - *interval
        - name: version
          in: query
          description: 'Count only this version (default: all).'
          schema: {type: string, maxLength: 128}
        - name: attribute
          in: query
          description: The attribute whose values form `groups`.
          schema: {type: string, maxLength: 64}
        - *zone
        - name: sortBy
          in: query
          description: >-
            A numeric attribute. `groups` then has the values with the largest sums of it, not those
            with the most runs.
          schema: {type: string, maxLength: 64}
      responses:
        '200':
          description: The statistics.
          content: {application/json: {schema: {$ref: '#/components/schemas/DefinitionStatistics'}}}
        default: *problem
components:
  schemas:
    StatisticsFreshness:
      type: object
      description: How current and complete the statistics are.
      required: [asOf, lagMs, incompleteBefore, rebuiltAt, problem]
      properties:
        asOf:
          type: string
          format: date-time
          nullable: true
          description: The reader has counted all events before this time. Null before its first.
        lagMs: {type: integer, format: int64, nullable: true, description: The age of `asOf`.}
        incompleteBefore:
          type: string
          format: date-time
          nullable: true
          description: >-
            Workflows were deleted before the reader saw all their events, so runs that started
            before this time may be missing or count as open. Null if the range is not affected.
        rebuiltAt:
          type: string
          format: date-time
          nullable: true
          description: When the reader last started again because the cluster was restored.
        problem: {type: string, nullable: true, description: Why the reader makes no progress.}
    DurationSummary:
      type: object
      nullable: true
      description: The mean is exact, and percentiles are within 3.2 %. Null without samples.
      required: [count, meanMs, p50Ms, p90Ms, p95Ms, p99Ms]
      properties:
        count: &count {type: integer, format: int64}
        meanMs: *count
        p50Ms: *count
        p90Ms: *count
        p95Ms: *count
        p99Ms: *count
    RunStatistics:
      type: object
      description: Runs by their current status, and the duration of the completed ones.
      required: [started, completed, faulted, cancelled, terminated, open, duration]
      properties:
        started: *count
        completed: *count
        faulted: *count
        cancelled: *count
        terminated: *count
        open: *count
        duration: {$ref: '#/components/schemas/DurationSummary'}
    IntervalStatistics:
      type: object
      required: [from, runs]
      properties:
        from: &time {type: string, format: date-time}
        runs: &runs {$ref: '#/components/schemas/RunStatistics'}
    DefinitionRuns:
      type: object
      required: [definition, runs]
      properties:
        definition: {type: string}
        runs: *runs
    VersionRuns:
      type: object
      required: [version, runs]
      properties:
        version: {type: string}
        runs: *runs
    DurationRange:
      type: object
      required: [fromMs, untilMs, count]
      properties:
        fromMs: *count
        untilMs: *count
        count: *count
    BranchStatistics:
      type: object
      required: [name, count]
      properties:
        name: {type: string, description: The name of a case of the `switch`.}
        count: *count
    TaskStatistics:
      type: object
      required: [version, task, count, failures, compensations, queueTime, workTime, branches]
      properties:
        version: {type: string}
        task: {type: string, description: The path of the task.}
        count: {type: integer, format: int64, description: 'Executions, including retries.'}
        failures: {type: integer, format: int64, description: 'Errors, including caught ones.'}
        compensations: {type: integer, format: int64, description: Completed compensations.}
        queueTime: {$ref: '#/components/schemas/DurationSummary'}
        workTime: {$ref: '#/components/schemas/DurationSummary'}
        waitTime: {$ref: '#/components/schemas/DurationSummary'}
        branches: {type: array, items: {$ref: '#/components/schemas/BranchStatistics'}}
        incidentTime: {$ref: '#/components/schemas/DurationSummary'}
        compensationTime: {$ref: '#/components/schemas/DurationSummary'}
    AttributeSum:
      type: object
      required: [attribute, started, completed]
      properties:
        attribute: {type: string, description: A numeric attribute whose sum is not zero.}
        started: {type: number, description: The sum over all runs.}
        completed: {type: number, description: The sum over the completed runs.}
    AttributeGroup:
      type: object
      description: The runs that have one value of an attribute.
      required: [started, completed, faulted, cancelled, terminated, open, sums]
      properties:
        value: {description: Absent in the group of all values beyond `maxGroups`.}
        maxUncounted:
          type: integer
          format: int64
          description: >-
            Up to this many further runs with the value are in the group of all others. 0: the
            counts and sums are exact.
        started: *count
        completed: *count
        faulted: *count
        cancelled: *count
        terminated: *count
        open: *count
        sums: &sums {type: array, items: {$ref: '#/components/schemas/AttributeSum'}}
    NamespaceStatistics:
      type: object
      required: [from, until, intervalMs, freshness, runs, series, definitions]
      properties:
        <<: &shared
          from:
            type: string
            format: date-time
            description: The start of the covered range. The reader's retention can shorten it.
          until: *time
          timeZone: {type: string}
          interval: {type: string, description: The name of the step of `series`.}
          intervalMs: {type: integer, format: int64, description: The usual length of that step.}
          freshness: {$ref: '#/components/schemas/StatisticsFreshness'}
          runs: *runs
          series: {type: array, items: {$ref: '#/components/schemas/IntervalStatistics'}}
        definitions: {type: array, items: {$ref: '#/components/schemas/DefinitionRuns'}}
      example:
        <<: &example
          from: '2026-12-01T09:00:00.000Z'
          until: '2026-12-01T10:00:00.000Z'
          timeZone: UTC
          interval: hour
          intervalMs: 3600000
          freshness: {asOf: '2026-12-01T10:04:59.800Z', lagMs: 200, incompleteBefore: null,
                      rebuiltAt: null, problem: null}
          runs: &open {started: 1, completed: 0, faulted: 0, cancelled: 0, terminated: 0, open: 1,
                       duration: null}
          series: [{from: '2026-12-01T09:00:00.000Z', runs: *open}]
        definitions: [{definition: order, runs: *open}]
    DefinitionStatistics:
      type: object
      required: [from, until, intervalMs, freshness, runs, series, versions, durationHistogram,
                 tasks, attributes, sums, maxGroups, groups]
      properties:
        <<: *shared
        versions: {type: array, items: {$ref: '#/components/schemas/VersionRuns'}}
        durationHistogram: {type: array, items: {$ref: '#/components/schemas/DurationRange'}}
        tasks: {type: array, items: {$ref: '#/components/schemas/TaskStatistics'}}
        attributes:
          type: array
          description: The first 64 attribute names of the definition's runs.
          items: {type: string}
        sums: *sums
        maxGroups:
          type: integer
          description: The most values that `groups` lists.
        maxUncounted:
          type: integer
          format: int64
          description: >-
            The reader has merged small values, and up to this many runs of any one value are in the
            group of all others. 0: the ranking and all groups are exact.
        groups:
          type: array
          description: The largest values of `attribute`, then the group of all others.
          items: {$ref: '#/components/schemas/AttributeGroup'}
      example:
        <<: *example
        versions: [{version: 1.0.0, runs: *open}]
        durationHistogram: []
        tasks:
          - {version: 1.0.0, task: /do/0/charge, count: 1, failures: 0, compensations: 0,
             queueTime: null, workTime: null, waitTime: null, branches: []}
        attributes: [country, total]
        sums: &total [{attribute: total, started: 120, completed: 0}]
        maxGroups: 100
        maxUncounted: 0
        groups:
          - {value: CH, started: 1, completed: 0, faulted: 0, cancelled: 0, terminated: 0, open: 1,
             maxUncounted: 0, sums: *total}
