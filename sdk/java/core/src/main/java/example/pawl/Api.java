package example.pawl;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The answers of the HTTP API. A JSON value is an Object: a Map, a List, a String, a Number, a
 * Boolean or null. A later release can append components to a record, and keeps its constructors.
 * scripts/generate writes this file; do not edit it.
 */
public final class Api {
  private Api() {}

  /** The schema Backfill. */
  public record Backfill(Instant from, Instant until, long total, long done) {}

  /** The schema ChildWorkflow. */
  public record ChildWorkflow(String namespace, String workflowId) {}

  /** The schema CollectedResults. */
  public record CollectedResults(String task, List<Long> items, long results, long remainingBytes,
      long remainingNodes) {}

  /** The schema Compensation. */
  public record Compensation(String task, String type, @Nullable Object input, boolean inputOmitted,
      Instant capturedAt) {}

  /** The schema Consequence. */
  public record Consequence(String kind, String message, @Nullable String task,
      @Nullable String title, @Nullable Instant dueAt, boolean renewable) {}

  /** The schema ControlResult. */
  public record ControlResult(String workflowId, String run, String status,
      long pendingCompensations, @Nullable Instant timeoutAt, @Nullable Long affectedChildren,
      @Nullable List<ChildWorkflow> awaitedChildren, @Nullable Long deletedChildCount,
      @Nullable Long remainingChildCount, @Nullable List<RemainingChild> remainingChildren,
      @Nullable String version, @Nullable ValueChange variables, @Nullable ValueChange input,
      @Nullable List<TaskMigration> tasks, @Nullable Long discardedSignals,
      @Nullable Long discardedCompensations, @Nullable List<CollectedResults> collected,
      boolean dataUnchecked, @Nullable Long draining, @Nullable Long unknownOutcomes,
      @Nullable Long unsettledChildCount, @Nullable SetWarning warning,
      @Nullable Long renewedCompensations, @Nullable Long outdatedCompensations, boolean committed,
      @Nullable Long noteCount, @Nullable List<Consequence> consequences,
      @Nullable List<OutdatedStep> outdatedSteps, @Nullable List<String> files,
      @Nullable List<LastingWork> lastingWork, boolean lastingWorkPartial, boolean kept,
      @Nullable String batch, boolean cancelling, @Nullable Long undecidedCompensations) {
    /** Sets the components of later releases to null or false. */
    public ControlResult(String workflowId, String run, String status, long pendingCompensations,
        @Nullable Instant timeoutAt, @Nullable Long affectedChildren,
        @Nullable List<ChildWorkflow> awaitedChildren, @Nullable Long deletedChildCount,
        @Nullable Long remainingChildCount, @Nullable List<RemainingChild> remainingChildren,
        @Nullable String version, @Nullable ValueChange variables, @Nullable ValueChange input,
        @Nullable List<TaskMigration> tasks) {
      this(workflowId, run, status, pendingCompensations, timeoutAt, affectedChildren,
          awaitedChildren, deletedChildCount, remainingChildCount, remainingChildren, version,
          variables, input, tasks, null, null, null, false, null, null, null, null, null, null,
          false, null, null, null, null, null, false, false, null, false, null);
    }

    /** Sets the components of later releases to null or false. */
    public ControlResult(String workflowId, String run, String status, long pendingCompensations,
        @Nullable Instant timeoutAt, @Nullable Long affectedChildren,
        @Nullable List<ChildWorkflow> awaitedChildren, @Nullable Long deletedChildCount,
        @Nullable Long remainingChildCount, @Nullable List<RemainingChild> remainingChildren,
        @Nullable String version, @Nullable ValueChange variables, @Nullable ValueChange input,
        @Nullable List<TaskMigration> tasks, @Nullable Long discardedSignals,
        @Nullable Long discardedCompensations, @Nullable List<CollectedResults> collected,
        boolean dataUnchecked, @Nullable Long draining, @Nullable Long unknownOutcomes) {
      this(workflowId, run, status, pendingCompensations, timeoutAt, affectedChildren,
          awaitedChildren, deletedChildCount, remainingChildCount, remainingChildren, version,
          variables, input, tasks, discardedSignals, discardedCompensations, collected,
          dataUnchecked, draining, unknownOutcomes, null, null, null, null, false, null, null, null,
          null, null, false, false, null, false, null);
    }

    /** Sets the components of later releases to null or false. */
    public ControlResult(String workflowId, String run, String status, long pendingCompensations,
        @Nullable Instant timeoutAt, @Nullable Long affectedChildren,
        @Nullable List<ChildWorkflow> awaitedChildren, @Nullable Long deletedChildCount,
        @Nullable Long remainingChildCount, @Nullable List<RemainingChild> remainingChildren,
        @Nullable String version, @Nullable ValueChange variables, @Nullable ValueChange input,
        @Nullable List<TaskMigration> tasks, @Nullable Long discardedSignals,
        @Nullable Long discardedCompensations, @Nullable List<CollectedResults> collected,
        boolean dataUnchecked, @Nullable Long draining, @Nullable Long unknownOutcomes,
        @Nullable Long unsettledChildCount, @Nullable SetWarning warning,
        @Nullable Long renewedCompensations, @Nullable Long outdatedCompensations) {
      this(workflowId, run, status, pendingCompensations, timeoutAt, affectedChildren,
          awaitedChildren, deletedChildCount, remainingChildCount, remainingChildren, version,
          variables, input, tasks, discardedSignals, discardedCompensations, collected,
          dataUnchecked, draining, unknownOutcomes, unsettledChildCount, warning,
          renewedCompensations, outdatedCompensations, false, null, null, null, null, null, false,
          false, null, false, null);
    }

    /** Sets the components of later releases to null or false. */
    public ControlResult(String workflowId, String run, String status, long pendingCompensations,
        @Nullable Instant timeoutAt, @Nullable Long affectedChildren,
        @Nullable List<ChildWorkflow> awaitedChildren, @Nullable Long deletedChildCount,
        @Nullable Long remainingChildCount, @Nullable List<RemainingChild> remainingChildren,
        @Nullable String version, @Nullable ValueChange variables, @Nullable ValueChange input,
        @Nullable List<TaskMigration> tasks, @Nullable Long discardedSignals,
        @Nullable Long discardedCompensations, @Nullable List<CollectedResults> collected,
        boolean dataUnchecked, @Nullable Long draining, @Nullable Long unknownOutcomes,
        @Nullable Long unsettledChildCount, @Nullable SetWarning warning,
        @Nullable Long renewedCompensations, @Nullable Long outdatedCompensations,
        boolean committed, @Nullable Long noteCount, @Nullable List<Consequence> consequences,
        @Nullable List<OutdatedStep> outdatedSteps, @Nullable List<String> files) {
      this(workflowId, run, status, pendingCompensations, timeoutAt, affectedChildren,
          awaitedChildren, deletedChildCount, remainingChildCount, remainingChildren, version,
          variables, input, tasks, discardedSignals, discardedCompensations, collected,
          dataUnchecked, draining, unknownOutcomes, unsettledChildCount, warning,
          renewedCompensations, outdatedCompensations, committed, noteCount, consequences,
          outdatedSteps, files, null, false, false, null, false, null);
    }

    /** Sets the components of later releases to null or false. */
    public ControlResult(String workflowId, String run, String status, long pendingCompensations,
        @Nullable Instant timeoutAt, @Nullable Long affectedChildren,
        @Nullable List<ChildWorkflow> awaitedChildren, @Nullable Long deletedChildCount,
        @Nullable Long remainingChildCount, @Nullable List<RemainingChild> remainingChildren,
        @Nullable String version, @Nullable ValueChange variables, @Nullable ValueChange input,
        @Nullable List<TaskMigration> tasks, @Nullable Long discardedSignals,
        @Nullable Long discardedCompensations, @Nullable List<CollectedResults> collected,
        boolean dataUnchecked, @Nullable Long draining, @Nullable Long unknownOutcomes,
        @Nullable Long unsettledChildCount, @Nullable SetWarning warning,
        @Nullable Long renewedCompensations, @Nullable Long outdatedCompensations,
        boolean committed, @Nullable Long noteCount, @Nullable List<Consequence> consequences,
        @Nullable List<OutdatedStep> outdatedSteps, @Nullable List<String> files,
        @Nullable List<LastingWork> lastingWork, boolean lastingWorkPartial) {
      this(workflowId, run, status, pendingCompensations, timeoutAt, affectedChildren,
          awaitedChildren, deletedChildCount, remainingChildCount, remainingChildren, version,
          variables, input, tasks, discardedSignals, discardedCompensations, collected,
          dataUnchecked, draining, unknownOutcomes, unsettledChildCount, warning,
          renewedCompensations, outdatedCompensations, committed, noteCount, consequences,
          outdatedSteps, files, lastingWork, lastingWorkPartial, false, null, false, null);
    }
  }

  /** The schema DefinitionFinding. */
  public record DefinitionFinding(String severity, String message, long line, long column,
      @Nullable String code, @Nullable String reason, @Nullable Map<String, Object> values) {
    /** Sets the components of later releases to null or false. */
    public DefinitionFinding(String severity, String message, long line, long column,
        @Nullable String code) {
      this(severity, message, line, column, code, null, null);
    }
  }

  /** The schema DefinitionWarning. */
  public record DefinitionWarning(String message, long line, long column, @Nullable String reason,
      @Nullable Map<String, Object> values) {
    /** Sets the components of later releases to null or false. */
    public DefinitionWarning(String message, long line, long column) {
      this(message, line, column, null, null);
    }
  }

  /** The schema Deployment. */
  public record Deployment(String namespace, String name, String version, boolean existing,
      List<DefinitionWarning> warnings, @Nullable List<Finding> findings) {
    /** Sets the components of later releases to null or false. */
    public Deployment(String namespace, String name, String version, boolean existing,
        List<DefinitionWarning> warnings) {
      this(namespace, name, version, existing, warnings, null);
    }
  }

  /** The schema Doubt. */
  public record Doubt(String check, String id, @Nullable String expression,
      @Nullable String subject, @Nullable String argument, @Nullable List<String> members,
      @Nullable String fix) {}

  /** The schema ErrorMessage. */
  public record ErrorMessage(String detail, long count) {}

  /** The schema EventReceipt. */
  public record EventReceipt(String id, String source, boolean duplicate,
      @Nullable String workflowId, @Nullable String run, boolean started, boolean replied,
      @Nullable Object reply, @Nullable String replacedRun) {
    /** Sets the components of later releases to null or false. */
    public EventReceipt(String id, String source, boolean duplicate, @Nullable String workflowId,
        @Nullable String run, boolean started, boolean replied, @Nullable Object reply) {
      this(id, source, duplicate, workflowId, run, started, replied, reply, null);
    }
  }

  /** The schema ExceededQuota. */
  public record ExceededQuota(String name, long max, @Nullable Instant retryAt) {}

  /** The schema Explanation. */
  public record Explanation(String namespace, String workflowId, String run, String status,
      @Nullable String visit, List<Wait> waits, @Nullable List<LoopProgress> loops,
      @Nullable Long unknownOutcomes, @Nullable List<UnknownStep> unknownSteps,
      @Nullable Long noteCount) {
    /** Sets the components of later releases to null or false. */
    public Explanation(String namespace, String workflowId, String run, String status,
        @Nullable String visit, List<Wait> waits) {
      this(namespace, workflowId, run, status, visit, waits, null, null, null, null);
    }

    /** Sets the components of later releases to null or false. */
    public Explanation(String namespace, String workflowId, String run, String status,
        @Nullable String visit, List<Wait> waits, @Nullable List<LoopProgress> loops,
        @Nullable Long unknownOutcomes, @Nullable List<UnknownStep> unknownSteps) {
      this(namespace, workflowId, run, status, visit, waits, loops, unknownOutcomes, unknownSteps,
          null);
    }
  }

  /** The schema FailedFunction. */
  public record FailedFunction(@Nullable String lastOperation, @Nullable String source) {}

  /** The schema FeedEvent. */
  public record FeedEvent(String id, @Nullable String namespace, @Nullable String workflowId,
      @Nullable String run, @Nullable String definition, @Nullable String version,
      @Nullable Map<String, Object> attributes, @Nullable Instant startedAt, String event,
      Instant time, @Nullable String task, @Nullable String type, @Nullable Long step,
      @Nullable Long attempt, @Nullable String actor, @Nullable String detail,
      @Nullable Object value, @Nullable Instant dueAt, @Nullable String assignee,
      @Nullable String traceparent, @Nullable String fence, boolean valueOmitted,
      @Nullable List<Long> items, @Nullable String effect, boolean retryable, boolean inferred,
      @Nullable String warning, @Nullable String originalTask, @Nullable Instant startAt) {
    /** Sets the components of later releases to null or false. */
    public FeedEvent(String id, @Nullable String namespace, @Nullable String workflowId,
        @Nullable String run, @Nullable String definition, @Nullable String version,
        @Nullable Map<String, Object> attributes, @Nullable Instant startedAt, String event,
        Instant time, @Nullable String task, @Nullable String type, @Nullable Long step,
        @Nullable Long attempt, @Nullable String actor, @Nullable String detail,
        @Nullable Object value, @Nullable Instant dueAt, @Nullable String assignee,
        @Nullable String traceparent, @Nullable String fence, boolean valueOmitted) {
      this(id, namespace, workflowId, run, definition, version, attributes, startedAt, event, time,
          task, type, step, attempt, actor, detail, value, dueAt, assignee, traceparent, fence,
          valueOmitted, null, null, false, false, null, null, null);
    }

    /** Sets the components of later releases to null or false. */
    public FeedEvent(String id, @Nullable String namespace, @Nullable String workflowId,
        @Nullable String run, @Nullable String definition, @Nullable String version,
        @Nullable Map<String, Object> attributes, @Nullable Instant startedAt, String event,
        Instant time, @Nullable String task, @Nullable String type, @Nullable Long step,
        @Nullable Long attempt, @Nullable String actor, @Nullable String detail,
        @Nullable Object value, @Nullable Instant dueAt, @Nullable String assignee,
        @Nullable String traceparent, @Nullable String fence, boolean valueOmitted,
        @Nullable List<Long> items) {
      this(id, namespace, workflowId, run, definition, version, attributes, startedAt, event, time,
          task, type, step, attempt, actor, detail, value, dueAt, assignee, traceparent, fence,
          valueOmitted, items, null, false, false, null, null, null);
    }

    /** Sets the components of later releases to null or false. */
    public FeedEvent(String id, @Nullable String namespace, @Nullable String workflowId,
        @Nullable String run, @Nullable String definition, @Nullable String version,
        @Nullable Map<String, Object> attributes, @Nullable Instant startedAt, String event,
        Instant time, @Nullable String task, @Nullable String type, @Nullable Long step,
        @Nullable Long attempt, @Nullable String actor, @Nullable String detail,
        @Nullable Object value, @Nullable Instant dueAt, @Nullable String assignee,
        @Nullable String traceparent, @Nullable String fence, boolean valueOmitted,
        @Nullable List<Long> items, @Nullable String effect, boolean retryable, boolean inferred) {
      this(id, namespace, workflowId, run, definition, version, attributes, startedAt, event, time,
          task, type, step, attempt, actor, detail, value, dueAt, assignee, traceparent, fence,
          valueOmitted, items, effect, retryable, inferred, null, null, null);
    }

    /** Sets the components of later releases to null or false. */
    public FeedEvent(String id, @Nullable String namespace, @Nullable String workflowId,
        @Nullable String run, @Nullable String definition, @Nullable String version,
        @Nullable Map<String, Object> attributes, @Nullable Instant startedAt, String event,
        Instant time, @Nullable String task, @Nullable String type, @Nullable Long step,
        @Nullable Long attempt, @Nullable String actor, @Nullable String detail,
        @Nullable Object value, @Nullable Instant dueAt, @Nullable String assignee,
        @Nullable String traceparent, @Nullable String fence, boolean valueOmitted,
        @Nullable List<Long> items, @Nullable String effect, boolean retryable, boolean inferred,
        @Nullable String warning) {
      this(id, namespace, workflowId, run, definition, version, attributes, startedAt, event, time,
          task, type, step, attempt, actor, detail, value, dueAt, assignee, traceparent, fence,
          valueOmitted, items, effect, retryable, inferred, warning, null, null);
    }

    /** Sets the components of later releases to null or false. */
    public FeedEvent(String id, @Nullable String namespace, @Nullable String workflowId,
        @Nullable String run, @Nullable String definition, @Nullable String version,
        @Nullable Map<String, Object> attributes, @Nullable Instant startedAt, String event,
        Instant time, @Nullable String task, @Nullable String type, @Nullable Long step,
        @Nullable Long attempt, @Nullable String actor, @Nullable String detail,
        @Nullable Object value, @Nullable Instant dueAt, @Nullable String assignee,
        @Nullable String traceparent, @Nullable String fence, boolean valueOmitted,
        @Nullable List<Long> items, @Nullable String effect, boolean retryable, boolean inferred,
        @Nullable String warning, @Nullable String originalTask) {
      this(id, namespace, workflowId, run, definition, version, attributes, startedAt, event, time,
          task, type, step, attempt, actor, detail, value, dueAt, assignee, traceparent, fence,
          valueOmitted, items, effect, retryable, inferred, warning, originalTask, null);
    }
  }

  /** The schema FeedPage. */
  public record FeedPage(List<FeedEvent> events, String next, boolean hasMore,
      @Nullable String missingUpToIndex, @Nullable String restoredToIndex) {}

  /** The schema FileReference. */
  public record FileReference(String $file, String name, String type, long size, String sha256) {}

  /** The schema Finding. */
  public record Finding(String severity, String message, @Nullable String code,
      @Nullable String reason, @Nullable Map<String, Object> values, @Nullable Long line,
      @Nullable Long column) {}

  /** The schema FinishedStep. */
  public record FinishedStep(String run, String workflowId, boolean repeated) {}

  /** The schema FollowEvent. */
  public record FollowEvent(String event, @Nullable String run, @Nullable String status,
      @Nullable Object state, @Nullable Long oversizedState, @Nullable String stream,
      @Nullable String name, @Nullable String type, @Nullable Long step, @Nullable Long attempt,
      @Nullable Long index, @Nullable Object data, @Nullable Object progress, @Nullable Long missed,
      boolean complete, boolean succeeded, @Nullable Object output, @Nullable WorkflowError error,
      @Nullable String workflowId) {
    /** Sets the components of later releases to null or false. */
    public FollowEvent(String event, @Nullable String run, @Nullable String status,
        @Nullable Object state, @Nullable Long oversizedState, @Nullable String stream,
        @Nullable String name, @Nullable String type, @Nullable Long step, @Nullable Long attempt,
        @Nullable Long index, @Nullable Object data, @Nullable Object progress,
        @Nullable Long missed, boolean complete, boolean succeeded, @Nullable Object output,
        @Nullable WorkflowError error) {
      this(event, run, status, state, oversizedState, stream, name, type, step, attempt, index,
          data, progress, missed, complete, succeeded, output, error, null);
    }
  }

  /** The schema FollowToken. */
  public record FollowToken(String token, Instant expiresAt, String path) {}

  /** The schema ForkResult. */
  public record ForkResult(String workflowId, String run, String status, String version,
      String sourceRun, String task, String compensatedBy, @Nullable Long restartedCount) {
    /** Sets the components of later releases to null or false. */
    public ForkResult(String workflowId, String run, String status, String version,
        String sourceRun, String task, String compensatedBy) {
      this(workflowId, run, status, version, sourceRun, task, compensatedBy, null);
    }
  }

  /** The schema History. */
  public record History(String workflowId, String run, String status, List<HistoryEvent> events,
      @Nullable String previous, @Nullable String next, boolean truncated) {}

  /** The schema HistoryEvent. */
  public record HistoryEvent(String event, Instant time, @Nullable String task,
      @Nullable String type, @Nullable Long step, @Nullable Long attempt, @Nullable String actor,
      @Nullable String detail, @Nullable Object value, @Nullable Instant dueAt,
      @Nullable String assignee, @Nullable String traceparent, @Nullable String fence,
      @Nullable List<Long> items, @Nullable String effect, boolean retryable, boolean inferred,
      @Nullable String warning, @Nullable String originalTask) {
    /** Sets the components of later releases to null or false. */
    public HistoryEvent(String event, Instant time, @Nullable String task, @Nullable String type,
        @Nullable Long step, @Nullable Long attempt, @Nullable String actor,
        @Nullable String detail, @Nullable Object value, @Nullable Instant dueAt,
        @Nullable String assignee, @Nullable String traceparent, @Nullable String fence) {
      this(event, time, task, type, step, attempt, actor, detail, value, dueAt, assignee,
          traceparent, fence, null, null, false, false, null, null);
    }

    /** Sets the components of later releases to null or false. */
    public HistoryEvent(String event, Instant time, @Nullable String task, @Nullable String type,
        @Nullable Long step, @Nullable Long attempt, @Nullable String actor,
        @Nullable String detail, @Nullable Object value, @Nullable Instant dueAt,
        @Nullable String assignee, @Nullable String traceparent, @Nullable String fence,
        @Nullable List<Long> items) {
      this(event, time, task, type, step, attempt, actor, detail, value, dueAt, assignee,
          traceparent, fence, items, null, false, false, null, null);
    }

    /** Sets the components of later releases to null or false. */
    public HistoryEvent(String event, Instant time, @Nullable String task, @Nullable String type,
        @Nullable Long step, @Nullable Long attempt, @Nullable String actor,
        @Nullable String detail, @Nullable Object value, @Nullable Instant dueAt,
        @Nullable String assignee, @Nullable String traceparent, @Nullable String fence,
        @Nullable List<Long> items, @Nullable String effect, boolean retryable, boolean inferred) {
      this(event, time, task, type, step, attempt, actor, detail, value, dueAt, assignee,
          traceparent, fence, items, effect, retryable, inferred, null, null);
    }

    /** Sets the components of later releases to null or false. */
    public HistoryEvent(String event, Instant time, @Nullable String task, @Nullable String type,
        @Nullable Long step, @Nullable Long attempt, @Nullable String actor,
        @Nullable String detail, @Nullable Object value, @Nullable Instant dueAt,
        @Nullable String assignee, @Nullable String traceparent, @Nullable String fence,
        @Nullable List<Long> items, @Nullable String effect, boolean retryable, boolean inferred,
        @Nullable String warning) {
      this(event, time, task, type, step, attempt, actor, detail, value, dueAt, assignee,
          traceparent, fence, items, effect, retryable, inferred, warning, null);
    }
  }

  /** The schema HumanTask. */
  public record HumanTask(String id, String namespace, String title, Instant openedAt,
      @Nullable Instant dueAt, @Nullable String claimedBy, @Nullable Object show,
      @Nullable Object form, @Nullable List<String> requiredToReject,
      @Nullable RequestDetails request, @Nullable String requestTitle, @Nullable String requestedBy,
      @Nullable PastDecision decision, @Nullable String revision, @Nullable String lineage,
      @Nullable Object data, @Nullable Object dataSchemas, boolean truncated) {
    /** Sets the components of later releases to null or false. */
    public HumanTask(String id, String namespace, String title, Instant openedAt,
        @Nullable Instant dueAt, @Nullable String claimedBy, @Nullable Object show,
        @Nullable Object form) {
      this(id, namespace, title, openedAt, dueAt, claimedBy, show, form, null, null, null, null,
          null, null, null, null, null, false);
    }

    /** Sets the components of later releases to null or false. */
    public HumanTask(String id, String namespace, String title, Instant openedAt,
        @Nullable Instant dueAt, @Nullable String claimedBy, @Nullable Object show,
        @Nullable Object form, @Nullable List<String> requiredToReject) {
      this(id, namespace, title, openedAt, dueAt, claimedBy, show, form, requiredToReject, null,
          null, null, null, null, null, null, null, false);
    }

    /** Sets the components of later releases to null or false. */
    public HumanTask(String id, String namespace, String title, Instant openedAt,
        @Nullable Instant dueAt, @Nullable String claimedBy, @Nullable Object show,
        @Nullable Object form, @Nullable List<String> requiredToReject,
        @Nullable RequestDetails request) {
      this(id, namespace, title, openedAt, dueAt, claimedBy, show, form, requiredToReject, request,
          null, null, null, null, null, null, null, false);
    }

    /** Sets the components of later releases to null or false. */
    public HumanTask(String id, String namespace, String title, Instant openedAt,
        @Nullable Instant dueAt, @Nullable String claimedBy, @Nullable Object show,
        @Nullable Object form, @Nullable List<String> requiredToReject,
        @Nullable RequestDetails request, @Nullable String requestTitle,
        @Nullable String requestedBy, @Nullable PastDecision decision) {
      this(id, namespace, title, openedAt, dueAt, claimedBy, show, form, requiredToReject, request,
          requestTitle, requestedBy, decision, null, null, null, null, false);
    }

    /** Sets the components of later releases to null or false. */
    public HumanTask(String id, String namespace, String title, Instant openedAt,
        @Nullable Instant dueAt, @Nullable String claimedBy, @Nullable Object show,
        @Nullable Object form, @Nullable List<String> requiredToReject,
        @Nullable RequestDetails request, @Nullable String requestTitle,
        @Nullable String requestedBy, @Nullable PastDecision decision, @Nullable String revision,
        @Nullable String lineage) {
      this(id, namespace, title, openedAt, dueAt, claimedBy, show, form, requiredToReject, request,
          requestTitle, requestedBy, decision, revision, lineage, null, null, false);
    }
  }

  /** The schema HumanTaskChange. */
  public record HumanTaskChange(String id, String state, String actor) {}

  /** The schema HumanTaskList. */
  public record HumanTaskList(List<HumanTask> tasks, @Nullable String next) {}

  /** The schema IncidentCause. */
  public record IncidentCause(String cause, String namespace, String kind, String definition,
      String task, String detail, Instant raisedAt, String workflowId, String run, long incident,
      long count, boolean countCapped, @Nullable List<IncidentError> errors) {
    /** Sets the components of later releases to null or false. */
    public IncidentCause(String cause, String namespace, String kind, String definition,
        String task, String detail, Instant raisedAt, String workflowId, String run, long incident,
        long count, boolean countCapped) {
      this(cause, namespace, kind, definition, task, detail, raisedAt, workflowId, run, incident,
          count, countCapped, null);
    }
  }

  /** The schema IncidentCauseList. */
  public record IncidentCauseList(List<IncidentCause> causes, @Nullable String next) {}

  /** The schema IncidentError. */
  public record IncidentError(String cause, long count, String detail, String workflowId,
      @Nullable String type, @Nullable Long status, @Nullable String title, @Nullable String effect,
      @Nullable List<ErrorMessage> messages) {
    /** Sets the components of later releases to null or false. */
    public IncidentError(String cause, long count, String detail, String workflowId,
        @Nullable String type, @Nullable Long status, @Nullable String title) {
      this(cause, count, detail, workflowId, type, status, title, null, null);
    }
  }

  /** The schema LastingWork. */
  public record LastingWork(String task, String type, long count) {}

  /** The schema LateReport. */
  public record LateReport(String outcome, String effect, Instant at, @Nullable Object result,
      @Nullable Object error, boolean omitted) {}

  /** The schema LoopProgress. */
  public record LoopProgress(String task, List<Long> items, long finished, long total) {}

  /** The schema OmittedCounts. */
  public record OmittedCounts(@Nullable Long steps, @Nullable Long compensations,
      @Nullable Long incidents, @Nullable Long pendingEvents) {
    /** Sets the components of later releases to null or false. */
    public OmittedCounts(@Nullable Long steps, @Nullable Long compensations,
        @Nullable Long incidents) {
      this(steps, compensations, incidents, null);
    }
  }

  /** The schema OutdatedStep. */
  public record OutdatedStep(String task, @Nullable Long incident, @Nullable Object arguments) {}

  /** The schema PastDecision. */
  public record PastDecision(Instant decidedAt, @Nullable Object answer, @Nullable String label,
      @Nullable String reason) {}

  /** The schema PendingEvent. */
  public record PendingEvent(String type, String id) {}

  /** The schema Position. */
  public record Position(String position, @Nullable Instant dueAt) {}

  /** The schema Problem. */
  public record Problem(String type, String title, long status, String detail, String code,
      String outcome, boolean retryable, @Nullable String namespace, @Nullable String workflowId,
      @Nullable String run, @Nullable WorkflowError error,
      @Nullable List<DefinitionFinding> findings, @Nullable ExceededQuota quota,
      @Nullable String reason, @Nullable Map<String, Object> values) {
    /** Sets the components of later releases to null or false. */
    public Problem(String type, String title, long status, String detail, String code,
        String outcome, boolean retryable, @Nullable String namespace, @Nullable String workflowId,
        @Nullable String run, @Nullable WorkflowError error,
        @Nullable List<DefinitionFinding> findings, @Nullable ExceededQuota quota) {
      this(type, title, status, detail, code, outcome, retryable, namespace, workflowId, run, error,
          findings, quota, null, null);
    }
  }

  /** The schema RemainingChild. */
  public record RemainingChild(String namespace, String workflowId, String run,
      @Nullable String status) {}

  /** The schema Repair. */
  public record Repair(String operation, String when, @Nullable String needs,
      @Nullable Object request, @Nullable String cause) {
    /** Sets the components of later releases to null or false. */
    public Repair(String operation, String when, @Nullable String needs, @Nullable Object request) {
      this(operation, when, needs, request, null);
    }
  }

  /** The schema RequestDecision. */
  public record RequestDecision(String title, String actor, Instant decidedAt, long round,
      @Nullable Object answer, @Nullable String label, @Nullable String reason, boolean outdated) {
    /** Sets the components of later releases to null or false. */
    public RequestDecision(String title, String actor, Instant decidedAt, long round,
        @Nullable Object answer, @Nullable String label, @Nullable String reason) {
      this(title, actor, decidedAt, round, answer, label, reason, false);
    }
  }

  /** The schema RequestDetails. */
  public record RequestDetails(String id, String namespace, String definition, String title,
      String status, Instant submittedAt, @Nullable Instant finishedAt, @Nullable Object outcome,
      @Nullable String requestedBy, @Nullable Object fields, @Nullable Object fieldSchemas,
      @Nullable List<RequestDecision> decisions, boolean truncated,
      @Nullable List<RequestFieldChange> changes, @Nullable List<RequestReturn> returns,
      @Nullable List<RequestMissedDeadline> missedDeadlines, boolean changedSinceDecision,
      boolean stalled) {
    /** Sets the components of later releases to null or false. */
    public RequestDetails(String id, String namespace, String definition, String title,
        String status, Instant submittedAt, @Nullable Instant finishedAt, @Nullable Object outcome,
        @Nullable String requestedBy, @Nullable Object fields, @Nullable Object fieldSchemas,
        @Nullable List<RequestDecision> decisions, boolean truncated) {
      this(id, namespace, definition, title, status, submittedAt, finishedAt, outcome, requestedBy,
          fields, fieldSchemas, decisions, truncated, null, null, null, false, false);
    }

    /** Sets the components of later releases to null or false. */
    public RequestDetails(String id, String namespace, String definition, String title,
        String status, Instant submittedAt, @Nullable Instant finishedAt, @Nullable Object outcome,
        @Nullable String requestedBy, @Nullable Object fields, @Nullable Object fieldSchemas,
        @Nullable List<RequestDecision> decisions, boolean truncated,
        @Nullable List<RequestFieldChange> changes) {
      this(id, namespace, definition, title, status, submittedAt, finishedAt, outcome, requestedBy,
          fields, fieldSchemas, decisions, truncated, changes, null, null, false, false);
    }

    /** Sets the components of later releases to null or false. */
    public RequestDetails(String id, String namespace, String definition, String title,
        String status, Instant submittedAt, @Nullable Instant finishedAt, @Nullable Object outcome,
        @Nullable String requestedBy, @Nullable Object fields, @Nullable Object fieldSchemas,
        @Nullable List<RequestDecision> decisions, boolean truncated,
        @Nullable List<RequestFieldChange> changes, @Nullable List<RequestReturn> returns,
        @Nullable List<RequestMissedDeadline> missedDeadlines, boolean changedSinceDecision) {
      this(id, namespace, definition, title, status, submittedAt, finishedAt, outcome, requestedBy,
          fields, fieldSchemas, decisions, truncated, changes, returns, missedDeadlines,
          changedSinceDecision, false);
    }
  }

  /** The schema RequestFieldChange. */
  public record RequestFieldChange(String field, Instant changedAt, @Nullable Object before,
      @Nullable Object after, boolean byOperator, boolean restored) {
    /** Sets the components of later releases to null or false. */
    public RequestFieldChange(String field, Instant changedAt, @Nullable Object before,
        @Nullable Object after, boolean byOperator) {
      this(field, changedAt, before, after, byOperator, false);
    }
  }

  /** The schema RequestMissedDeadline. */
  public record RequestMissedDeadline(String title, Instant missedAt) {}

  /** The schema RequestReturn. */
  public record RequestReturn(String block, @Nullable String label, Instant returnedAt,
      @Nullable String reason) {}

  /** The schema RunError. */
  public record RunError(String cause, String task, String detail, @Nullable String type,
      @Nullable Long status, @Nullable String title, @Nullable String effect) {}

  /** The schema RuntimeChange. */
  public record RuntimeChange(@Nullable String recorded, @Nullable String failed) {}

  /** The schema Schedule. */
  public record Schedule(String namespace, String definition, String version, String kind,
      String expression, String timeZone, boolean paused, @Nullable Instant nextAt,
      @Nullable String lastRun, long started, long missed, @Nullable Instant backfilledTo,
      @Nullable Backfill backfill, @Nullable String workflowId, @Nullable String run,
      @Nullable List<String> overlappingRuns, @Nullable String key,
      @Nullable ScheduleSettings settings) {}

  /** The schema ScheduleList. */
  public record ScheduleList(List<Schedule> schedules, boolean hasMore, @Nullable String next) {}

  /** The schema ScheduleSettings. */
  public record ScheduleSettings(@Nullable String cron, @Nullable Long everyMs,
      @Nullable String timeZone, @Nullable String overlap, @Nullable Long catchUpMs,
      @Nullable Object input) {}

  /** The schema SetWarning. */
  public record SetWarning(String reason, String message) {}

  /** The schema StartedWorkflow. */
  public record StartedWorkflow(String namespace, String workflowId, String run, String status,
      @Nullable Object output, boolean existing, boolean queued, @Nullable WorkflowError error,
      @Nullable String replacedRun, @Nullable Instant startAt) {
    /** Sets the components of later releases to null or false. */
    public StartedWorkflow(String namespace, String workflowId, String run, String status,
        @Nullable Object output, boolean existing, boolean queued, @Nullable WorkflowError error) {
      this(namespace, workflowId, run, status, output, existing, queued, error, null, null);
    }

    /** Sets the components of later releases to null or false. */
    public StartedWorkflow(String namespace, String workflowId, String run, String status,
        @Nullable Object output, boolean existing, boolean queued, @Nullable WorkflowError error,
        @Nullable String replacedRun) {
      this(namespace, workflowId, run, status, output, existing, queued, error, replacedRun, null);
    }
  }

  /** The schema TaskMigration. */
  public record TaskMigration(String before, String after, String effect) {}

  /** The schema TaskRunCount. */
  public record TaskRunCount(String task, long open, long faulted, @Nullable Long incidents,
      @Nullable Long compensating) {
    /** Sets the components of later releases to null or false. */
    public TaskRunCount(String task, long open, long faulted) {
      this(task, open, faulted, null, null);
    }
  }

  /** The schema UnknownStep. */
  public record UnknownStep(String workflowId, String task, String type, String key,
      @Nullable List<Long> items, boolean interrupted, boolean compensated, @Nullable String cause,
      @Nullable LateReport lateReport, @Nullable String note, boolean undeclared) {
    /** Sets the components of later releases to null or false. */
    public UnknownStep(String workflowId, String task, String type, String key,
        @Nullable List<Long> items, boolean interrupted, boolean compensated) {
      this(workflowId, task, type, key, items, interrupted, compensated, null, null, null, false);
    }

    /** Sets the components of later releases to null or false. */
    public UnknownStep(String workflowId, String task, String type, String key,
        @Nullable List<Long> items, boolean interrupted, boolean compensated,
        @Nullable String cause, @Nullable LateReport lateReport) {
      this(workflowId, task, type, key, items, interrupted, compensated, cause, lateReport, null,
          false);
    }
  }

  /** The schema ValueChange. */
  public record ValueChange(@Nullable Object before, @Nullable Object after) {}

  /** The schema Wait. */
  public record Wait(String reason, String message, @Nullable String visit, @Nullable String task,
      @Nullable String type, @Nullable Long step, @Nullable Long attempt, @Nullable Long incident,
      @Nullable List<Long> items, @Nullable Instant since, @Nullable Instant dueAt,
      @Nullable String actor, @Nullable String detail, @Nullable Object progress,
      @Nullable String log, @Nullable Long pendingCompensations, @Nullable List<Worker> workers,
      @Nullable Map<String, Object> values, @Nullable String source, @Nullable String effect,
      @Nullable List<String> keys, @Nullable List<Repair> repairs, @Nullable String summary,
      @Nullable List<Repair> choices, @Nullable List<String> notes, boolean harmless,
      @Nullable RuntimeChange runtimeChange, @Nullable Doubt doubt, @Nullable Instant overdueSince,
      @Nullable FailedFunction failedFunction) {
    /** Sets the components of later releases to null or false. */
    public Wait(String reason, String message, @Nullable String visit, @Nullable String task,
        @Nullable String type, @Nullable Long step, @Nullable Long attempt, @Nullable Long incident,
        @Nullable List<Long> items, @Nullable Instant since, @Nullable Instant dueAt,
        @Nullable String actor, @Nullable String detail, @Nullable Object progress,
        @Nullable String log, @Nullable Long pendingCompensations, @Nullable List<Worker> workers) {
      this(reason, message, visit, task, type, step, attempt, incident, items, since, dueAt, actor,
          detail, progress, log, pendingCompensations, workers, null, null, null, null, null, null,
          null, null, false, null, null, null, null);
    }

    /** Sets the components of later releases to null or false. */
    public Wait(String reason, String message, @Nullable String visit, @Nullable String task,
        @Nullable String type, @Nullable Long step, @Nullable Long attempt, @Nullable Long incident,
        @Nullable List<Long> items, @Nullable Instant since, @Nullable Instant dueAt,
        @Nullable String actor, @Nullable String detail, @Nullable Object progress,
        @Nullable String log, @Nullable Long pendingCompensations, @Nullable List<Worker> workers,
        @Nullable Map<String, Object> values, @Nullable String source, @Nullable String effect,
        @Nullable List<String> keys, @Nullable List<Repair> repairs) {
      this(reason, message, visit, task, type, step, attempt, incident, items, since, dueAt, actor,
          detail, progress, log, pendingCompensations, workers, values, source, effect, keys,
          repairs, null, null, null, false, null, null, null, null);
    }

    /** Sets the components of later releases to null or false. */
    public Wait(String reason, String message, @Nullable String visit, @Nullable String task,
        @Nullable String type, @Nullable Long step, @Nullable Long attempt, @Nullable Long incident,
        @Nullable List<Long> items, @Nullable Instant since, @Nullable Instant dueAt,
        @Nullable String actor, @Nullable String detail, @Nullable Object progress,
        @Nullable String log, @Nullable Long pendingCompensations, @Nullable List<Worker> workers,
        @Nullable Map<String, Object> values, @Nullable String source, @Nullable String effect,
        @Nullable List<String> keys, @Nullable List<Repair> repairs, @Nullable String summary,
        @Nullable List<Repair> choices, @Nullable List<String> notes) {
      this(reason, message, visit, task, type, step, attempt, incident, items, since, dueAt, actor,
          detail, progress, log, pendingCompensations, workers, values, source, effect, keys,
          repairs, summary, choices, notes, false, null, null, null, null);
    }

    /** Sets the components of later releases to null or false. */
    public Wait(String reason, String message, @Nullable String visit, @Nullable String task,
        @Nullable String type, @Nullable Long step, @Nullable Long attempt, @Nullable Long incident,
        @Nullable List<Long> items, @Nullable Instant since, @Nullable Instant dueAt,
        @Nullable String actor, @Nullable String detail, @Nullable Object progress,
        @Nullable String log, @Nullable Long pendingCompensations, @Nullable List<Worker> workers,
        @Nullable Map<String, Object> values, @Nullable String source, @Nullable String effect,
        @Nullable List<String> keys, @Nullable List<Repair> repairs, @Nullable String summary,
        @Nullable List<Repair> choices, @Nullable List<String> notes, boolean harmless) {
      this(reason, message, visit, task, type, step, attempt, incident, items, since, dueAt, actor,
          detail, progress, log, pendingCompensations, workers, values, source, effect, keys,
          repairs, summary, choices, notes, harmless, null, null, null, null);
    }
  }

  /** The schema Worker. */
  public record Worker(String sessionId, @Nullable String workerId, String program, String version,
      String host, long pid, String namespace, List<String> types, String state, long slots,
      long busySlots, long freeSlots, Instant connectedAt) {}

  /** The schema Workflow. */
  public record Workflow(String namespace, String workflowId, String run, String definition,
      String version, String status, Instant startedAt, @Nullable Instant finishedAt,
      @Nullable Map<String, Object> attributes, @Nullable String parentRun,
      @Nullable String queuedBehind, @Nullable String nextRun, @Nullable Long priority,
      String position, @Nullable Instant dueAt, @Nullable List<Position> positions,
      @Nullable Object input, @Nullable Object output, @Nullable WorkflowError error,
      @Nullable Object variables, boolean variablesOmitted,
      @Nullable List<PendingEvent> pendingEvents, List<WorkflowStep> steps,
      List<Compensation> compensations, List<WorkflowIncident> incidents,
      @Nullable OmittedCounts omitted, @Nullable List<LoopProgress> loops,
      @Nullable Long unknownOutcomes, @Nullable List<UnknownStep> unknownSteps,
      @Nullable String continuedAs, @Nullable Object state, @Nullable RequestDetails request,
      @Nullable Long oversizedState, boolean committed, @Nullable String baggage,
      @Nullable List<String> acceptedArguments, @Nullable Long noteCount, @Nullable Instant startAt,
      boolean cancelKept) {
    /** Sets the components of later releases to null or false. */
    public Workflow(String namespace, String workflowId, String run, String definition,
        String version, String status, Instant startedAt, @Nullable Instant finishedAt,
        @Nullable Map<String, Object> attributes, @Nullable String parentRun,
        @Nullable String queuedBehind, @Nullable String nextRun, @Nullable Long priority,
        String position, @Nullable Instant dueAt, @Nullable List<Position> positions,
        @Nullable Object input, @Nullable Object output, @Nullable WorkflowError error,
        @Nullable Object variables, boolean variablesOmitted,
        @Nullable List<PendingEvent> pendingEvents, List<WorkflowStep> steps,
        List<Compensation> compensations, List<WorkflowIncident> incidents,
        @Nullable OmittedCounts omitted) {
      this(namespace, workflowId, run, definition, version, status, startedAt, finishedAt,
          attributes, parentRun, queuedBehind, nextRun, priority, position, dueAt, positions, input,
          output, error, variables, variablesOmitted, pendingEvents, steps, compensations,
          incidents, omitted, null, null, null, null, null, null, null, false, null, null, null,
          null, false);
    }

    /** Sets the components of later releases to null or false. */
    public Workflow(String namespace, String workflowId, String run, String definition,
        String version, String status, Instant startedAt, @Nullable Instant finishedAt,
        @Nullable Map<String, Object> attributes, @Nullable String parentRun,
        @Nullable String queuedBehind, @Nullable String nextRun, @Nullable Long priority,
        String position, @Nullable Instant dueAt, @Nullable List<Position> positions,
        @Nullable Object input, @Nullable Object output, @Nullable WorkflowError error,
        @Nullable Object variables, boolean variablesOmitted,
        @Nullable List<PendingEvent> pendingEvents, List<WorkflowStep> steps,
        List<Compensation> compensations, List<WorkflowIncident> incidents,
        @Nullable OmittedCounts omitted, @Nullable List<LoopProgress> loops,
        @Nullable Long unknownOutcomes, @Nullable List<UnknownStep> unknownSteps) {
      this(namespace, workflowId, run, definition, version, status, startedAt, finishedAt,
          attributes, parentRun, queuedBehind, nextRun, priority, position, dueAt, positions, input,
          output, error, variables, variablesOmitted, pendingEvents, steps, compensations,
          incidents, omitted, loops, unknownOutcomes, unknownSteps, null, null, null, null, false,
          null, null, null, null, false);
    }

    /** Sets the components of later releases to null or false. */
    public Workflow(String namespace, String workflowId, String run, String definition,
        String version, String status, Instant startedAt, @Nullable Instant finishedAt,
        @Nullable Map<String, Object> attributes, @Nullable String parentRun,
        @Nullable String queuedBehind, @Nullable String nextRun, @Nullable Long priority,
        String position, @Nullable Instant dueAt, @Nullable List<Position> positions,
        @Nullable Object input, @Nullable Object output, @Nullable WorkflowError error,
        @Nullable Object variables, boolean variablesOmitted,
        @Nullable List<PendingEvent> pendingEvents, List<WorkflowStep> steps,
        List<Compensation> compensations, List<WorkflowIncident> incidents,
        @Nullable OmittedCounts omitted, @Nullable List<LoopProgress> loops,
        @Nullable Long unknownOutcomes, @Nullable List<UnknownStep> unknownSteps,
        @Nullable String continuedAs, @Nullable Object state, @Nullable RequestDetails request) {
      this(namespace, workflowId, run, definition, version, status, startedAt, finishedAt,
          attributes, parentRun, queuedBehind, nextRun, priority, position, dueAt, positions, input,
          output, error, variables, variablesOmitted, pendingEvents, steps, compensations,
          incidents, omitted, loops, unknownOutcomes, unknownSteps, continuedAs, state, request,
          null, false, null, null, null, null, false);
    }

    /** Sets the components of later releases to null or false. */
    public Workflow(String namespace, String workflowId, String run, String definition,
        String version, String status, Instant startedAt, @Nullable Instant finishedAt,
        @Nullable Map<String, Object> attributes, @Nullable String parentRun,
        @Nullable String queuedBehind, @Nullable String nextRun, @Nullable Long priority,
        String position, @Nullable Instant dueAt, @Nullable List<Position> positions,
        @Nullable Object input, @Nullable Object output, @Nullable WorkflowError error,
        @Nullable Object variables, boolean variablesOmitted,
        @Nullable List<PendingEvent> pendingEvents, List<WorkflowStep> steps,
        List<Compensation> compensations, List<WorkflowIncident> incidents,
        @Nullable OmittedCounts omitted, @Nullable List<LoopProgress> loops,
        @Nullable Long unknownOutcomes, @Nullable List<UnknownStep> unknownSteps,
        @Nullable String continuedAs, @Nullable Object state, @Nullable RequestDetails request,
        @Nullable Long oversizedState) {
      this(namespace, workflowId, run, definition, version, status, startedAt, finishedAt,
          attributes, parentRun, queuedBehind, nextRun, priority, position, dueAt, positions, input,
          output, error, variables, variablesOmitted, pendingEvents, steps, compensations,
          incidents, omitted, loops, unknownOutcomes, unknownSteps, continuedAs, state, request,
          oversizedState, false, null, null, null, null, false);
    }

    /** Sets the components of later releases to null or false. */
    public Workflow(String namespace, String workflowId, String run, String definition,
        String version, String status, Instant startedAt, @Nullable Instant finishedAt,
        @Nullable Map<String, Object> attributes, @Nullable String parentRun,
        @Nullable String queuedBehind, @Nullable String nextRun, @Nullable Long priority,
        String position, @Nullable Instant dueAt, @Nullable List<Position> positions,
        @Nullable Object input, @Nullable Object output, @Nullable WorkflowError error,
        @Nullable Object variables, boolean variablesOmitted,
        @Nullable List<PendingEvent> pendingEvents, List<WorkflowStep> steps,
        List<Compensation> compensations, List<WorkflowIncident> incidents,
        @Nullable OmittedCounts omitted, @Nullable List<LoopProgress> loops,
        @Nullable Long unknownOutcomes, @Nullable List<UnknownStep> unknownSteps,
        @Nullable String continuedAs, @Nullable Object state, @Nullable RequestDetails request,
        @Nullable Long oversizedState, boolean committed, @Nullable String baggage,
        @Nullable List<String> acceptedArguments, @Nullable Long noteCount) {
      this(namespace, workflowId, run, definition, version, status, startedAt, finishedAt,
          attributes, parentRun, queuedBehind, nextRun, priority, position, dueAt, positions, input,
          output, error, variables, variablesOmitted, pendingEvents, steps, compensations,
          incidents, omitted, loops, unknownOutcomes, unknownSteps, continuedAs, state, request,
          oversizedState, committed, baggage, acceptedArguments, noteCount, null, false);
    }
  }

  /** The schema WorkflowCount. */
  public record WorkflowCount(long count, @Nullable String next, boolean fullScan,
      @Nullable String warning, @Nullable List<TaskRunCount> tasks) {}

  /** The schema WorkflowError. */
  public record WorkflowError(@Nullable String type, @Nullable Long status, @Nullable String title,
      @Nullable String detail, @Nullable String instance, @Nullable String effect,
      @Nullable String message, @Nullable Object data, boolean dataOmitted) {
    /** Sets the components of later releases to null or false. */
    public WorkflowError(@Nullable String type, @Nullable Long status, @Nullable String title,
        @Nullable String detail, @Nullable String instance) {
      this(type, status, title, detail, instance, null, null, null, false);
    }

    /** Sets the components of later releases to null or false. */
    public WorkflowError(@Nullable String type, @Nullable Long status, @Nullable String title,
        @Nullable String detail, @Nullable String instance, @Nullable String effect) {
      this(type, status, title, detail, instance, effect, null, null, false);
    }
  }

  /** The schema WorkflowIncident. */
  public record WorkflowIncident(String kind, String task, String detail, Instant raisedAt,
      @Nullable Instant resolvedAt) {}

  /** The schema WorkflowList. */
  public record WorkflowList(List<WorkflowSummary> workflows, @Nullable String next,
      boolean fullScan, @Nullable String warning) {}

  /** The schema WorkflowStep. */
  public record WorkflowStep(long step, String type, String task, String state, long attempt,
      boolean compensation, @Nullable Object input, boolean inputOmitted,
      @Nullable String sessionId, @Nullable String childWorkflowId, @Nullable String fence) {}

  /** The schema WorkflowSummary. */
  public record WorkflowSummary(String namespace, String workflowId, String run, String definition,
      String version, String status, Instant startedAt, @Nullable Instant finishedAt,
      @Nullable Map<String, Object> attributes, @Nullable List<String> tasks,
      @Nullable String errorMessage, @Nullable String requestTitle, @Nullable String requestedBy,
      @Nullable List<String> unknownKeys, @Nullable String requestOutcome,
      @Nullable List<RunError> errors) {
    /** Sets the components of later releases to null or false. */
    public WorkflowSummary(String namespace, String workflowId, String run, String definition,
        String version, String status, Instant startedAt, @Nullable Instant finishedAt,
        @Nullable Map<String, Object> attributes, @Nullable List<String> tasks,
        @Nullable String errorMessage) {
      this(namespace, workflowId, run, definition, version, status, startedAt, finishedAt,
          attributes, tasks, errorMessage, null, null, null, null, null);
    }

    /** Sets the components of later releases to null or false. */
    public WorkflowSummary(String namespace, String workflowId, String run, String definition,
        String version, String status, Instant startedAt, @Nullable Instant finishedAt,
        @Nullable Map<String, Object> attributes, @Nullable List<String> tasks,
        @Nullable String errorMessage, @Nullable String requestTitle, @Nullable String requestedBy,
        @Nullable List<String> unknownKeys) {
      this(namespace, workflowId, run, definition, version, status, startedAt, finishedAt,
          attributes, tasks, errorMessage, requestTitle, requestedBy, unknownKeys, null, null);
    }

    /** Sets the components of later releases to null or false. */
    public WorkflowSummary(String namespace, String workflowId, String run, String definition,
        String version, String status, Instant startedAt, @Nullable Instant finishedAt,
        @Nullable Map<String, Object> attributes, @Nullable List<String> tasks,
        @Nullable String errorMessage, @Nullable String requestTitle, @Nullable String requestedBy,
        @Nullable List<String> unknownKeys, @Nullable String requestOutcome) {
      this(namespace, workflowId, run, definition, version, status, startedAt, finishedAt,
          attributes, tasks, errorMessage, requestTitle, requestedBy, unknownKeys, requestOutcome,
          null);
    }
  }
}
