# The problems that sections solve, in the words of readers who do not know pawl's terms yet. The
# search indexes them with the section, and no page shows them. A model wrote them.
#
# Each page maps anchors to phrases, which semicolons separate. `top` is the text before the first
# subheading. A section needs no entry. Name only what the section answers, even if it answers no.

start.html:
  top: Getting started; a quick start for beginners; hello world; build my first workflow; try it
    out locally on a laptop
  create-a-project: Scaffold a new project from a template; run a local development server or
    emulator
  change-the-definition: Hot reload during development

concepts.html:
  top: What a workflow engine is for, and when to use one; durable execution explained; terminology;
    the difference between a workflow ID and a run ID
  each-output-replaces-the-data: A variable is null or has disappeared in the next step; the result
    overwrites the original input; a task's response wipes out or drops the earlier fields
  who-does-the-work: The difference between a workflow, a task, an activity and a worker; where my
    business logic executes; whether workers pull or need an inbound port; orchestrate microservices
  failures: What happens by default when a step throws an exception; the difference between an
    incident, an error and a failure
  the-cluster: Where the state is persisted; which database or storage backend is required; the
    components of the server; whether workflows survive a restart or crash of the server; whether
    progress is lost after a reboot or a power cut; how data is replicated
  namespaces: Multi-tenancy; separate teams, customers, projects or environments on one
    installation; create a namespace; group and organize definitions
  coming-from-temporal-camunda-or-step-functions: A comparison with alternatives; switch over from
    another product
  differences-to-plan-for: Import or convert existing BPMN models; external dependencies, such as
    PostgreSQL, Cassandra or Elasticsearch; embed the engine in my application; a limit on the
    length of the history

install.html:
  top: Download and set up the server and the command line tool
  the-archive: Prebuilt binaries; system requirements; install offline, air-gapped or without root;
    uninstall
  from-source: Compile and build it myself
  macos-and-windows: Develop on a Mac, Apple silicon or WSL
  tested-platforms: Supported operating systems and processors, such as Ubuntu, Red Hat and ARM;
    Graviton or a Raspberry Pi

reference/authoring.html:
  top: Validate a definition offline before deploying it; render a workflow as a diagram, graph or
    picture
  editor-support: Autocompletion in an IDE, such as VS Code or IntelliJ
  lint: Static analysis; check a file for syntax errors and typos; suppress a warning
  test-scenarios: Assert which path was taken; simulate a failure, a timeout or a message in a test;
    stub a subprocess
  withdrawing-a-version: Deprecate or disable a version, so that no new instances use it
  deleting-a-version: Undeploy or unregister a process; remove old, unused deployments and
    definitions
  reusable-tasks-from-other-files: Share a library of tasks between definitions; import remote
    functions from a catalog
  declare-what-steps-return: Type checking for the inputs and outputs of tasks

guides/testing.html:
  cicd: Deploy automatically from git, GitLab or Jenkins; promote definitions from staging to
    production; infrastructure as code; compare two versions
  release-a-change: Versioning of workflows; what happens to instances in flight when I update or
    redeploy the definition; run old and new versions side by side; safely modify a process that has
    long-running instances; add a step while old runs are still going
  deploy-a-new-version: Publish an edited definition; which version a new instance uses
  move-running-workflows-to-the-new-version: Upgrade existing instances to the latest definition;
    apply a bug fix to executions in progress
  roll-back-a-bad-version: Revert a broken deployment to the previous version; a faulty or buggy
    release; get the old definition back
  chaos-tests: Fault injection; resilience testing; prove that my handlers are idempotent
  top: Write automated unit tests for a process; verify the logic locally without a server; a dry
    run
  mock-the-steps: Fake or stub activities and external services, so that a test does not call them
  skip-time-instead-of-waiting: Test long timers and sleeps quickly; fast-forward the clock
  test-a-handler-and-the-whole-workflow: Test a single activity in isolation; integration and
    end-to-end tests with JUnit, pytest or Jest

guides/code.html:
  top: Write the orchestration in a programming language instead of YAML; code first or declarative;
    durable functions
  how-a-function-survives-a-crash: Why workflow code must be deterministic; a nondeterminism error
    or journal mismatch; random numbers, UUIDs, the current time and I/O in workflow code; duplicate
    log output during replay; event sourcing; the sticky cache; what is allowed or forbidden inside
    a workflow function; make a network call or read a database directly in workflow code
  steps: Wrap a side effect; a local activity; activity options; serialize custom classes with a
    data converter; call an activity written in another language
  concurrency: Await several activities, promises or futures in parallel in code; a selector; a
    cancellation scope; start a child from code
  signals-updates-and-state: Query handlers and update handlers; the difference between a signal, a
    query and an update; validate an update; block until a condition is true; signal an external
    workflow or a child
  errors-compensation-and-cancellation: Try and catch a failed activity in code; run cleanup code
    when the workflow is cancelled
  long-running-functions: Continue as new; the event history grows too large or reaches a limit on
    its length; an infinite loop that runs forever; a workflow that never ends gets slower and
    slower; truncate the history
  testing: Unit test workflow code in a test environment that skips time
  changing-code: Patching and getVersion; worker versioning; add, remove or reorder activities
    without breaking executions in flight; a replay test for backward compatibility; a deployment of
    new code broke old runs; refactor safely

guides/connectors.html:
  top: Built-in integrations and system tasks that need no worker code
  calling-a-url-directly: Call an external REST API or a microservice from a workflow; make a GET or
    POST request with headers, query parameters and a body; handle the status code of a response;
    invoke a serverless function; gRPC, RabbitMQ or SQS; fetch JSON from a URL without writing a
    worker; a 404 or 500 from an endpoint
  network-access: A request to localhost or an internal host is blocked; an allowlist for outbound
    traffic; SSRF
  secrets: Store passwords, credentials and API keys for tasks; keep sensitive values out of the
    history, the logs and the UI; a vault or secrets manager; hide or mask a token; avoid
    hard-coding a key in the definition
  mail: Send an email notification from a process; SMTP settings; approve through a link in a mail
  programs: A script task; execute a bash command, inline Python or JavaScript, or a Docker
    container as a step
  named-services: Reusable connections; configure the base URL and authentication of an API once,
    per environment
  logins: Call an API that needs OAuth2 client credentials, basic authentication or a bearer token;
    refresh an expired token

guides/repairing.html:
  the-console: A web UI or dashboard to watch executions, like Operate or Cockpit
  top: Debug an execution; find the root cause of a failure; view the history with the inputs and
    outputs of past steps; manual intervention by an operator; see why a run failed, with its error
    message and stack trace
  incidents: Resolve an incident after the retries are used up; a dead letter queue for failed jobs
  unknown-outcomes: I do not know whether a call that timed out went through; reconcile with the
    other system
  retry: Manually rerun or clear a failed task; resume a failed execution
  change-data: Edit, update or overwrite the variables of a running instance; fix wrong input
  skip: Mark a task as successful or completed by hand; bypass a stuck step; force a workflow to
    continue; unblock an instance by ignoring a broken task
  move-to-another-task: Process instance modification; move the token; jump back or forward to a
    different activity; return to a previous step of a live instance; start from a step in the
    middle
  migrate-to-another-version: A migration plan that maps renamed activities
  fork-from-a-step: Reset or rewind to an earlier point; rerun a completed execution with the same
    input; clone a run; restart as new; time travel; redo a step that has already succeeded; execute
    a finished workflow again
  cancel-terminate-and-pause: Stop, abort or kill a running execution; the difference between
    cancelling and terminating; suspend an instance temporarily, and resume it later; put a workflow
    on hold; force a runaway workflow to end; stop gracefully
  many-workflows-at-once: Cancel, stop, retry or delete all matching executions in bulk; a mass
    operation on thousands of instances; rerun everything that failed during an outage
  runs-that-need-attention: Detect workflows that hang or have run for too long
  attributes: Find an instance by a business key, a variable or a value of its input, such as an
    order number; custom search attributes, tags and labels; all workflows that belong to one
    customer; attach metadata to a run

reference/console.html:
  one-workflow: See visually where an instance is and which path it took; inspect the input and
    output of each step in the browser
  search-and-bulk-actions: Select many instances in the UI; export a list to a spreadsheet; save a
    filter
  runs-per-task: How many instances are sitting at each activity
  the-inbox: A task list for end users; see the tasks assigned to me or my group; a direct link to a
    task
  forms: Build a form for a user task; dropdowns, checkboxes and date fields; show or hide a field
    conditionally; validate what users enter

guides/definitions.html:
  pass-data-to-a-later-task: Pass values between tasks; share variables across steps; use the output
    of an earlier step several steps later; keep the original input and merge a result into it; set
    a global process variable; XCom; ResultPath; refer to what a previous task returned; access the
    workflow's start parameters in a later task; remember a value for later
  read-the-workflow-id-the-time-and-settings: Get the execution's own ID, name or start time inside
    a task; the context object; today's date; environment variables and configuration per
    environment; constants and settings that differ between dev, test and prod
  large-values: The payload is too big; the data size limit is exceeded; hand many
    megabytes, blobs or data sets to the next task; external payload storage; the claim check
    pattern; a task returns a very large result or response; how much data a workflow can carry
  top: Create a new workflow step by step; model a process in YAML or JSON
  write-the-tasks: Chain tasks in sequence; declare dependencies and the order of tasks; pass
    arguments to a task; required input parameters; return a final result
  run-it: Register and launch a workflow manually from the command line, with parameters
  transform-data-with-expressions: Intrinsic functions; concatenate or format strings; a default
    value for an optional parameter; check whether a field exists or is null; filter an array or get
    its length; parse a JSON string; arithmetic; transform data
  loop-over-a-list: Iterate over an array or collection; do the same for every element; sequential
    multi-instance; accumulate a total; call a task once per row, entry or record that the previous
    step returned
  branch-on-a-condition-if-else-and-switch: Conditional logic; take a different path depending on a
    value or a previous result; an exclusive gateway, a choice state or a decision task; a default
    branch; run a step only when a flag is set; if-then-else; decide which step comes next; skip a
    step conditionally
  repeat-until-a-condition-holds-or-end-early: A while or do-while loop with a counter; go back to a
    previous step; break out of a loop; finish successfully ahead of time, and skip the remaining
    tasks
  call-other-workflows-in-parallel: Trigger one workflow from another and use its result; a
    subprocess returns output to its parent; one pipeline depends on another; split up a big
    workflow; run steps simultaneously and join them; nest or compose workflows; invoke a
    subworkflow and wait for it; do two things at the same time, and wait for both

guides/signals.html:
  publish-an-event: Correlate a message with the right instance by a correlation key or business
    key; one event wakes up all instances instead of one; broadcast one message to many instances;
    publish and subscribe; the difference between a message, a signal and an event
  top: Send data or a message into a running instance from outside; let a user or customer change an
    order after it has started
  wait-for-a-signal: Pause until an external event or a confirmation arrives, and then continue; a
    receive task or message catch event; a durable promise; block or hold a process until another
    system calls an endpoint or a user clicks a button
  send-a-signal-from-a-program: Wake up or notify a waiting workflow from my application
  send-a-message-from-one-workflow-to-another: Communication between two workflows; a child notifies
    its parent, or a parent its child; a message throw event
  query-the-state-of-a-running-workflow: Get the current status of an execution by its ID; which
    step an instance is at; read its variables from outside; check whether it has finished; show the
    progress of an order in my frontend; inspect or peek at the internal state
  if-a-signal-has-no-effect: A message is not received or not correlated; a signal is sent too
    early, or after the workflow has completed

guides/designer.html:
  top: A graphical drag-and-drop modeler for business users and analysts; low code; let
    non-technical people who are not programmers or developers edit a process
  fields: Business rules and DMN decision tables; calculated fields
  approvals-deadlines-and-reminders: Return a request to its submitter for rework; several levels of
    approval

guides/errors.html:
  top: Exception handling; the default retry policy; business errors and technical errors
  catch-an-error: Run a fallback task only when a step has failed; an error boundary event; continue
    although a task fails; handle different exceptions differently; a failure handler; carry on
    after an error instead of failing the whole workflow; try and except; route to an alternative
    path by error code; the trigger rule one_failed
  fail-a-step-with-or-without-a-retry: Throw a business error from a worker; a non-retryable or
    terminal exception; do not retry certain errors; fail immediately; give up on a permanent
    failure, such as invalid input; tell the engine that retrying is pointless
  fail-a-workflow-with-your-own-error: A fail state or error end event; throw a custom error with my
    own message from the definition; abort with a reason
  set-the-number-of-retries-the-backoff-and-a-timeout: Maximum attempts and the interval between
    them; exponential backoff; stop retrying forever; turn retries off; limit how long an activity
    may take; start-to-close timeout; how often and how many times a failed task is tried again;
    wait longer between tries; a flaky service; kill a task that hangs
  undo-the-earlier-steps-after-a-failure: Roll back a distributed transaction across services;
    compensating actions; revert completed work when a later step fails; refund a payment or cancel
    a booking when something goes wrong halfway; all or nothing
  mark-the-point-of-no-return: A pivot transaction; an irreversible step; an order was both shipped
    and refunded
  restart-a-workflow-from-the-failed-task: Resume from the point of failure instead of the
    beginning; redrive; what happens when retries are exhausted; rerun only the failed step; pick up
    where it left off after fixing a bug, without redoing the steps that succeeded
  get-notified-when-a-workflow-fails: Send an alert to Slack, email or a pager on failure; an
    on-failure callback for all workflows; tell the team that something broke; be informed or warned
    about errors, exceptions and incidents; page the developer on call

reference/language/listen-and-emit.html:
  signal-with-start: Start a workflow if it does not exist yet, and otherwise send it the message;
    get or create
  request-and-reply: A synchronous update that returns a value to the caller; get an intermediate
    response while the workflow continues
  deduplication: The same message is delivered twice; ignore duplicate signals
  guarantees: The ordering of messages; buffering of an event that is published too early, before
    anything subscribes; whether messages can be lost or expire; concurrent signals are handled in
    the order of their arrival; a message arrives before its subscription exists
  limits: Too many signals for one workflow
  top: Publish an event from a workflow
  filters: Wait for several messages, or for any one of them; continue when both of two events have
    arrived
  long-running-listeners: Handle a stream of repeated signals in a loop

guides/files.html:
  top: Process documents, images, videos and other binary data; download a file and pass it on
  starting-a-run-with-a-local-file: Upload a file as the input of a process
  steps-that-take-and-give-files: Send an attachment; post a multipart upload
  reading-csv: Import and parse a spreadsheet; process a big file line by line
  writing-csv: Export a report for Excel

reference/file-formats.html:
  xml-and-rss: Parse a SOAP or XML response

source/examples/sdk/go.html:
  top: A Golang client and worker

reference/clients.html:
  top: Control the engine through REST, with curl or Postman
  run-a-workflow: Trigger a workflow with an API request from a web application; start it
    synchronously, and return the output in the response; poll for the result
  lists-and-events: Page through the results of the API; push live status to a browser with
    server-sent events
  generating-a-client: The Swagger specification; a client for an unsupported language

guides/human-tasks.html:
  top: Pause for a manual approval or review; a human in the loop; assign a user task to a person, a
    role or a group dynamically; the four-eyes principle; record who completed a task; prefill a
    form and its options from variables; wait for a manager to sign off, accept or decline; ask a
    user for input in the middle of a process; several approvers
  who-can-decide: Claim a task; restrict who may see and complete a task; prevent self-approval
  hand-tasks-to-a-deputy: Delegate or reassign a task when someone is on vacation, is sick or has
    left; change the assignee; unclaim; transfer or forward work to a colleague or substitute; the
    approver is absent or out of office
  requests: A start form; let employees submit and track their own applications
  from-a-program: Build my own task list or frontend; fetch and complete user tasks through the API

reference/requests.html:
  answer-buttons: More outcomes than approve and reject; require a comment

source/examples/sdk/java.html:
  top: A JVM or Kotlin client; the Maven or Gradle dependency
  a-spring-boot-service: Dependency injection of beans into workers; annotations; application
    properties

guides/webhooks.html:
  kafka: Consume messages from a topic, and start or signal a workflow for each; integrate a message
    broker
  events-out: An exporter that streams status changes to a topic
  top: Trigger a workflow from an incoming HTTP call of a third party; an inbound connector; verify
    an HMAC signature; let Stripe, GitHub or a payment provider notify a workflow
  answering-with-the-result: Respond synchronously to a webhook
  callback-urls: Wait for an asynchronous API to call back; a task token or resume URL

reference/mappings.html:
  dead-letters: A poison or malformed message
  publishing-as-a-step: Produce a message to a topic from a task

guides/models.html:
  connecting-an-assistant: Let an AI assistant, such as Claude or Copilot, operate workflows
  top: Send a prompt to OpenAI, Ollama or another LLM; structured output
  agents: Build a durable AI agent or chatbot with tool calling

source/examples/patterns/index.html:
  top: Best practices, recipes and samples
  fan-out: Process a list in parallel and aggregate the results; a dynamic number of tasks, known
    only at runtime; a map state; scatter and gather; continue with the other items when one fails;
    spawn one task for each element of the previous output
  fan-out-to-children: A huge batch job with millions of records; split the work into chunks; a
    distributed map
  pagination: Fetch all pages of an API with a next token
  polling: Check repeatedly until an external job is done or a condition is met; a sensor that waits
    for a file or a row to appear; keep asking an endpoint for its status every few minutes until it
    is ready
  per-customer-order: A lock or mutex on a shared resource; serialize work per user or key; avoid
    race conditions between workflows
  debounce: Accumulate or aggregate several messages, and process them as one batch; reset a timer
    with each new event
  a-long-lived-entity: An actor or virtual object with state per key; one workflow per user, device,
    cart or subscription
  request-and-reply: Answer the sender of a signal
  reminders-with-a-deadline: Wait for a message or a timeout, whichever comes first; an event-based
    gateway; a repeating non-interrupting timer; follow up until the customer responds; cancel an
    order that is not paid in time; give up waiting after some days
  working-days: Skip weekends and public holidays; a business calendar and office hours
  clean-up: A finally block; a teardown step that always runs, regardless of success, failure or
    cancellation; release resources; run a last step no matter what happened; the trigger rule
    all_done
  approval-with-reminder-and-escalation: Escalate an overdue user task to a manager when nobody
    responds; a due date or SLA for an approval; remind the assignee

guides/rate-limits.html:
  top: Throttle calls to a third-party API to a number of requests per second or minute; avoid
    overloading a downstream service or database; a global concurrency limit, pool or semaphore
    across workers; fairness, so that one busy customer does not starve the others; cap how many
    tasks of one kind run simultaneously; stay within a vendor's API quota, and avoid 429 responses;
    slow down or pause a task queue
  circuit-breakers: Stop calling a dependency while it is down
  priorities: Run urgent or important jobs first, ahead of the backlog; a priority queue
  limits-on-runs: Job concurrency per tenant, team or plan; cap the concurrent executions of a
    function; a concurrency key
  queued-starts: Allow only one active instance at a time; a singleton; make the next execution wait
    until the previous has finished; process in FIFO order per key; two runs for the same entity
    must never overlap; run them one after another
  retention: How long the history of completed workflows is kept; purge or clean up old executions
    automatically; history time to live; the database keeps growing; delete an instance; remove
    finished runs after some days to save space; an old execution has disappeared
  archiving: Export closed histories to S3 or long-term storage for compliance; read a deleted run
  quotas: Cap the number of running workflows of a tenant; a noisy neighbour; resource isolation

reference/rate-limits.html:
  starting-from-a-file: Launch thousands of workflows in bulk

reference/repairs.html:
  a-compensation-that-failed: The rollback itself fails

reference/unsettled-runs.html:
  harmless-steps: False alarms after a cancel or a race; mark a worker's step as read-only or free
    of side effects

operating/personal-data.html:
  erase-one-persons-data: GDPR and the right to be forgotten; remove a customer's personal
    information; delete all data about one user

reference/retention.html:
  deleting-a-namespace: Remove or offboard a tenant; drop a namespace

guides/schedules.html:
  top: Recurring or periodic jobs; a timer start event; replace crontab; durable sleep for days,
    weeks or years; whether a sleeping workflow uses resources; the accuracy of timers; whether a
    timer still fires after the server was offline or restarted
  run-a-workflow-every-night: Trigger daily, hourly, weekly or every few minutes; cron in a local
    time zone; prevent overlapping runs while the previous one is still active; every morning, at
    midnight, on Mondays or on the first of the month; repeat at a fixed interval; max_active_runs
  start-it-now-or-for-missed-days: Catch up on past dates; reprocess a historical date range; runs
    missed during downtime; trigger a scheduled job manually
  pause-or-change-a-schedule: Disable, turn off or delete a cron trigger; update its frequency;
    temporarily stop a recurring job
  give-a-run-its-input-and-its-scheduled-time: Parameters for a cron job; the logical date or
    execution date; a separate schedule per customer, created dynamically
  if-a-scheduled-run-did-not-start: A cron job did not fire, was skipped, or ran at the wrong time;
    the scheduler is not triggering
  wait-between-steps-or-start-at-a-later-time: Sleep or pause for some time; delay a start; schedule
    a one-off run for a future date; wait until a date from a variable; fire a pending timer early;
    do something some hours or days later; postpone a step until a specific time of day
  set-a-timeout-for-the-whole-workflow: The maximum duration or lifetime of an execution;
    automatically abort a workflow that takes too long; an overall deadline; how long a workflow can
    run or stay open; expire stale instances

guides/workers.html:
  top: Client libraries; start a workflow from application code, and block until its result is
    ready; attach to an existing execution by ID; reuse a client; implement a custom task, activity
    or job worker; run my own code or an existing executable as a step; how a worker gets its tasks;
    where workers run
  other-languages: Which programming languages are supported; mix languages in one workflow;
    polyglot workers
  serverless-platforms: Run a worker in AWS Lambda, Cloud Run or Azure Functions; scale to zero
  if-a-worker-crashes: A worker dies, runs out of memory or is restarted in the middle of a task;
    zombie tasks; all workers are offline; a worker's pod or container is killed, deleted or
    evicted; whether another worker takes over
  make-steps-idempotent: A task ran more than once; exactly-once or at-least-once execution; avoid
    double charges and duplicate side effects on retry; get the attempt number and the workflow ID
    in an activity; the same job is delivered to two workers; an email was sent twice; a customer
    was billed or paid two times
  concurrency: Scale out workers horizontally; how many tasks one worker handles in parallel; tune
    threads and pollers; load balancing between workers; limit the maximum number of active jobs per
    worker; work off a backlog faster; task queues and task domains; run activities on the same host
    or a dedicated machine; sessions and affinity; control which worker picks up a job
  stopping-a-worker: Graceful shutdown; shut a worker down without losing work; redeploy workers
    without interrupting tasks in progress; list the connected workers; SIGTERM during a rolling
    deployment

reference/sdk-rules.html:
  options: Configure the client's server address, TLS and request timeout
  tokens: Refresh or rotate a client's access token
  health: A liveness or readiness probe for a worker
  middleware: Interceptors; run code before and after every activity; propagate context; add the
    workflow ID to log lines
  generated-types: Type-safe inputs and outputs; generate code from a definition

reference/searching.html:
  top: List, filter or count executions by status, type or date; find all running or failed
    instances; visibility queries; find the children of a parent; show all executions that started
    or failed yesterday; how many workflows are open
  changing-attributes: Upsert a search attribute; set a custom status
  query-cost: Listing is slow
  the-event-feed: Subscribe to status changes; a listener that is called when any workflow
    completes; export or stream the history to Elasticsearch, a data warehouse or my own database

reference/resources.html:
  errors-with-status-200: Call Slack, GraphQL or Salesforce
  http: Outbound calls through a corporate proxy; trust a self-signed certificate

guides/sql.html:
  top: Query, insert into or update a database from a workflow; call a stored procedure
  copying-between-databases: An ETL pipeline that synchronizes tables incrementally
  outbox: Start a workflow atomically with my own database transaction; the dual write problem;
    trigger on a new row

guides/starting.html:
  top: Idempotent starts; the same request triggers two executions
  prevent-duplicate-workflows: Deduplicate by a unique business key; one instance per order; choose
    my own workflow ID; the error that an execution already exists or has already started; make sure
    that a process is not launched twice; a double click or a double submit
  choose-another-policy: Reuse the ID or name of an earlier execution; the ID conflict policy;
    replace the running instance with a new one
  repeat-a-request-after-a-timeout: Retry a start safely after a network error

operating/monitoring.html:
  statistics: Reports, analytics and KPIs of processes; find the bottleneck or the slowest step;
    average duration and failure rate; a chart or trend of how many runs succeed or fail per day
  tracing: Distributed traces in Jaeger, Tempo or Datadog
  top: Observe the health of the system; see the length of the queues and the number of pending
    tasks
  prometheus: Scrape metrics, and set up alerting; which metrics to watch
  health-checks-and-metrics: A health endpoint for liveness and readiness probes
  grafana: Ready-made dashboards
  a-workflow-does-not-progress: An execution is stuck or hangs in the running state; a task stays
    queued, scheduled or pending, and never starts; the worker does not pick up or receive jobs; the
    next step is not executed; nothing happens after the start

reference/observability.html:
  linking-the-caller: Propagate the trace context or a correlation ID across services

reference/workers.html:
  leases-and-revoked-steps: Heartbeats for an activity that takes hours; extend the lock or timeout
    of a job; how a running handler notices cancellation; whether a long or slow task must send
    heartbeats; how a dead worker is detected; a job times out while it is still being worked on
  progress-and-checkpoints: Report the percentage done; resume a long activity where it left off;
    heartbeat details; view the logs that a task prints
  detached-steps: Asynchronous activity completion; complete a task later from an external system
    with a task token; an awakeable

operating/access.html:
  top: Authentication and authorization; create users, API keys and service accounts; reset a lost
    or forgotten admin password; secure the API and the UI with a login
  connect-the-command-line: The default username and password; point the CLI at a remote server;
    switch between clusters
  connect-a-worker-or-a-client: Authenticate a remote worker on another host
  permissions: Roles and RBAC; a read-only user; restrict who may start, view, cancel or deploy
    workflows; keep one team from seeing or changing another team's workflows
  revoking-a-credential: Remove a user's access; invalidate a token; disable the API key or account
    of an employee who has left
  audit-log: Find out who changed, terminated or deleted something; an audit trail of operators'
    actions
  single-sign-on: Log in with a company identity provider, such as Keycloak, Okta, Google or Azure
    AD; OIDC, SAML or LDAP; map directory groups to roles

operating/recovery.html:
  backups: Take a hot snapshot of all data regularly; protect against data loss
  restore: Recover the cluster from a backup; move an installation to new servers
  top: What to do after an outage or a crash of the servers
  a-disk-is-lost: Replace a dead node whose volume was wiped
  the-quorum-is-lost: Two of three nodes are gone permanently; force a new cluster

reference/recovery.html:
  encrypt-and-upload: Encrypt backups with a public key
  buckets: Store backups off site in S3, Google Cloud Storage or Azure under an IAM role
  a-copy-for-staging: Clone production data into a test environment
  copies-of-data-directories: Back up with volume or VM snapshots
  a-store-is-corrupt-or-missing: Damaged data files; a node does not start

operating/production.html:
  maintenance: High availability and fault tolerance; how many nodes or replicas I need; restart a
    server for maintenance
  top: Self-host on premises or on virtual machines; the recommended deployment; reload the
    configuration
  a-single-machine: A minimal standalone installation on one server
  the-load-balancer: What happens when a server goes down; automatic failover; no single point of
    failure
  checklist: Production readiness; best practices and hardening before going live

reference/cluster.html:
  add-remove-and-replace-nodes: Scale the cluster up or down; join another server; decommission a
    broker; change a node's IP address
  from-one-node-to-three: Turn a standalone server into a replicated cluster
  disk-space: The disk or volume is full; reclaim space after deleting; compact or shrink the store;
    the server has run out of space, and rejects requests
  timeouts: Frequent leader elections; nodes in several zones with high network latency
  why-no-second-cluster-forms: Split brain

reference/containers.html:
  top: Run the server with Docker Compose
  the-image: A Dockerfile or official image; run as a non-root user
  autoscaling-workers: Scale worker pods with an HPA by queue depth or backlog

reference/file-store.html:
  top: Where uploaded documents are stored
  several-machines: Use S3, MinIO or NFS as blob storage
  forms: Let a user attach or upload a document in a task form

reference/gateway.html:
  tls: Enable HTTPS, SSL or mutual TLS for the API and the UI; renew a certificate
  behind-a-proxy: A reverse proxy, ingress or load balancer in front of the UI
  browsers: A CORS error in my frontend; the session timeout
  limits: Too many requests; the request is too large

operating/kubernetes.html:
  top: Deploy with Helm on EKS, GKE, AKS or OpenShift

reference/packages.html:
  top: Install with apt, and run as a systemd service

operating/performance.html:
  top: How fast it is, and how far it scales; a benchmark or load test; overhead and latency; how
    many workflows per second it handles

reference/capacity.html:
  disks: Estimate how much storage is needed; capacity planning
  hardware-processors-and-memory: Sizing; how much CPU and RAM the servers need; minimum
    requirements; which machine or instance size to choose
  when-one-cluster-is-not-enough: Sharding and partitions; scale the engine horizontally

reference/security.html:
  top: Encryption in transit
  if-a-secret-is-stolen: A leaked or compromised key
  what-is-not-protected: Encryption at rest; encrypt sensitive payloads end to end with a codec; the
    threat model

reference/sso.html:
  let-services-use-their-tokens: Machine-to-machine authentication with a JWT

reference/standby.html:
  top: Multi-region replication; an active-passive setup across data centres; disaster recovery, RPO
    and RTO
  when-the-first-site-is-lost: Fail over to the secondary region
  the-way-back: Fail back

reference/troubleshooting.html:
  a-command-fails: The client cannot connect to the server; connection refused; deadline exceeded;
    permission denied or unauthorized; resource exhausted and backpressure; workflow not found
  a-definition-is-rejected: The deployment fails with a parse error; invalid YAML
  nodes: The server does not start, or does not join the cluster

operating/upgrading.html:
  rolling-upgrade: Update the server to a new release without downtime; the compatibility of older
    clients and SDKs; install a newer version of the engine while workflows keep running; a schema
    migration
  going-back: Downgrade the server

reference/language/batch-loops.html:
  top: A parallel for-each, map or multi-instance task; dynamic task mapping
  results: Collect the outputs of all iterations into an array
  concurrency: Limit how many items are processed at once; the maximum concurrency of a map
  errors-and-compensation: Tolerate failed iterations; one failing item aborts the whole loop

reference/language/calls.html:
  recording-arguments: See which input a step received

reference/language/error-handling.html:
  errors: Read the error message and cause in a catch block; catch all errors; ignore the failure of
    an optional task; rethrow
  retries: Jitter; retry only on specific errors; retry a group of steps together; retry
    indefinitely; the total time for all attempts, or schedule-to-close
  timeouts: An interrupting timer boundary event; take another path when a task takes too long
  at-most-once: Never repeat a step that is not idempotent, such as a payment

reference/language/expressions.html:
  top: The expression language, in place of JSONPath, FEEL or templates; try out and debug an
    expression
  variables: Built-in variables; find out which user started the process
  days-working-days-and-months: Date arithmetic; add days to a date
  time-zones: Format a date in local time

reference/language/schedules.html:
  top: Cron syntax; the overlap policy; daylight saving time
  starting-on-events: A message start event; trigger a workflow when an event occurs or another
    workflow finishes; event-driven scheduling

reference/language/tasks.html:
  top: The syntax and specification of the DSL; start a specific version
  tasks: The available task types, operators or states; a pass or no-op task
  control-flow: Goto; cycles; end a workflow early
  data-flow: Input and output mappings; the scope of variables
  schemas: Validate the input against a JSON Schema
  loops: The index or counter of the current iteration; nested loops
  parallel-branches: Fork and join; wait for all branches, or only for the fastest; combine the
    results of branches; what happens to the other branches when one fails; a race that continues as
    soon as any one branch is done, and cancels the rest
  child-workflows: Fire and forget a subworkflow; the parent close policy; let a child outlive its
    parent; errors and cancellation propagate between parent and child; pass variables to a
    subprocess; call across namespaces; recursion; start another workflow asynchronously without
    waiting for it; whether cancelling a parent stops its children
  reusable-tasks: Reuse a group of steps without copying it; share one retry policy
  extensions: An execution listener or hook before and after every task

reference/limits.html:
  data: The maximum size of a payload or a variable
  definitions: The maximum number of steps or parallel branches

reference/guarantees.html:
  top: Consistency, durability and delivery semantics

reference/http-workers.html:
  top: Long polling for jobs over REST; fetch and lock; write a worker without an SDK

reference/pawl-yaml.html:
  top: The server's configuration file
  ports: Which ports to open in the firewall; change the default port

internals/architecture.html:
  top: How the engine works internally, under the hood

reference/cli.html:
  pawl-def-ls: List all deployed or registered workflow definitions
  pawl-wf-result: Get the output or return value of a finished execution; wait for a workflow to
    complete
  pawl-wf-history: View or download the event log of one execution; which steps ran, and when
