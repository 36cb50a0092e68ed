paths:
  /v1/cluster:
    get:
      operationId: getCluster
      tags: [cluster]
      summary: Get cluster health and the node that is safe to restart
      description: One node collects the statuses of all members. It needs no leader.
      responses:
        '200':
          description: The health report.
          content: {application/json: {schema: {$ref: '#/components/schemas/Cluster'}}}
        default: &problem {$ref: '#/components/responses/Problem'}
  /v1/cluster/members:
    post:
      operationId: changeMembers
      tags: [cluster]
      summary: Remove nodes, change the number of voters, or set a standby
      description: A change that would lose the quorum is rejected.
      x-permission: admin
      parameters: &key
        - $ref: '#/components/parameters/AnyIdempotencyKey'
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/MembersRequest'}}}
      responses:
        '200':
          description: The new membership.
          headers: &replayable
            Pawl-Replayable: {$ref: '#/components/headers/Replayable'}
          content: {application/json: {schema: {$ref: '#/components/schemas/Membership'}}}
        default: *problem
  /v1/cluster/resume:
    post:
      operationId: resumeCluster
      tags: [cluster]
      summary: Start the work of a cluster that was restored paused
      description: A cluster that is not paused stays unchanged.
      x-permission: admin
      parameters: *key
      responses:
        '200':
          description: The cluster is not paused.
          headers: *replayable
          content: {application/json: {schema: {$ref: '#/components/schemas/Membership'}}}
        default: *problem
  /v1/cluster/transfer:
    post:
      operationId: transferLeadership
      tags: [cluster]
      summary: Transfer leadership to another node
      x-permission: admin
      parameters: *key
      requestBody:
        content: {application/json: {schema: {$ref: '#/components/schemas/TransferRequest'}}}
      responses:
        '200':
          description: The new leader.
          headers: *replayable
          content: {application/json: {schema: {$ref: '#/components/schemas/Leadership'}}}
        default: *problem
  /v1/cluster/unblock:
    post:
      operationId: unblockCluster
      tags: [cluster]
      summary: Allow requests and background work that crashed a node to run again
      description: Quarantined runs stay quarantined until you retry or resume them.
      x-permission: admin
      parameters: *key
      responses:
        '200':
          description: The work is unblocked on all nodes.
          headers: *replayable
          content: {application/json: {schema: {$ref: '#/components/schemas/UnblockResult'}}}
        default: *problem
  /v1/nodes/{node}:
    parameters: &node
      - name: node
        in: path
        required: true
        description: The name or ID of the node.
        schema: {type: string, minLength: 1, maxLength: 128}
        example: n1
    get:
      operationId: getNode
      tags: [cluster]
      summary: Get the status of one node
      responses:
        '200':
          description: The status, as the node reports it.
          content: {application/json: {schema: {$ref: '#/components/schemas/NodeStatus'}}}
        default: *problem
  /v1/nodes/{node}/drain:
    parameters: *node
    post: &drain
      operationId: drainNode
      tags: [cluster]
      summary: Keep a node from being the leader, before maintenance
      x-permission: admin
      parameters: *key
      responses:
        '200':
          description: The drain state, which lasts until the node restarts.
          headers: *replayable
          content: {application/json: {schema: {$ref: '#/components/schemas/NodeDrain'}}}
        default: *problem
  /v1/nodes/{node}/resume:
    parameters: *node
    post: {<<: *drain, operationId: resumeNode, summary: Allow a drained node to be the leader}
  /v1/nodes/{node}/defragment:
    parameters: *node
    post:
      operationId: defragmentNode
      tags: [cluster]
      summary: Defragment a node's store to free disk space
      x-permission: admin
      parameters: *key
      responses:
        '202':
          description: The work has started. The node's status shows when it is finished.
          headers: *replayable
          content: {application/json: {schema: {$ref: '#/components/schemas/NodeStore'}}}
        default: *problem
  /v1/backup:
    get:
      operationId: getBackup
      tags: [cluster]
      summary: Download a backup of the cluster
      description: >-
        Streams the workflows, without the stored files. If the backup fails part way, the
        connection is closed before the last chunk. Check the file with `pawl backup verify`.
      x-permission: admin
      responses:
        '200':
          description: The backup file.
          content: {application/octet-stream: {schema: {type: string, format: binary}}}
        default: *problem
components:
  schemas:
    Cluster:
      type: object
      required: [clusterId, formed, targetVoters, leader, failureTolerance, restartNext,
                 stepsWaiting, stepsRunning, openIncidents, problems, nodes]
      properties:
        clusterId: &clusterId {type: string, x-from: cluster}
        formed: &formed {type: boolean, description: All initial voters have joined.}
        targetVoters: &targetVoters
          type: integer
          description: The configured number of voters.
          x-from: votersWanted
        leader: {type: string, nullable: true, description: The name of the leader.}
        failureTolerance:
          type: integer
          description: How many more voters can fail.
          x-from: survives
        restartNext: {type: string, nullable: true, description: The node that is safe to restart.}
        <<: &work
          stepsWaiting: &count {type: integer, format: int64}
          stepsRunning: {<<: *count, x-from: stepsOut}
          openIncidents: {<<: *count, x-from: incidentsWaiting}
        problems: {type: array, items: {type: string}, description: Empty if it is healthy.}
        problemReasons:
          type: array
          description: The reason of each problem, in the same order.
          items: {$ref: '#/components/schemas/ProblemReason'}
        nodes: {type: array, items: {$ref: '#/components/schemas/ClusterNode'}}
        clusterVersion:
          type: integer
          description: Determines the available features.
        versionHeldBy:
          type: array
          description: The nodes that keep the cluster version below that of the newest node.
          items: {$ref: '#/components/schemas/VersionHold'}
      example:
        clusterId: &id 8b97aeaf-fb86-4fb3-852c-bdc005f1c09e
        formed: true
        targetVoters: 1
        leader: n1
        failureTolerance: 0
        restartNext: null
        stepsWaiting: 4
        stepsRunning: 20
        openIncidents: 0
        problems: []
        nodes:
          - {nodeId: '1', name: n1, role: leader, up: true, lag: 0, version: 0.2.0,
             peerAddress: '10.0.0.1:4771', clientAddress: '10.0.0.1:4770'}
    ProblemReason:
      type: object
      required: [reason, values]
      properties:
        reason: {type: string, description: 'The stable reason, such as `node-down`.'}
        values: {type: object, additionalProperties: true, description: The values of the reason.}
    VersionHold:
      type: object
      required: [name, reason]
      properties:
        name: {type: string}
        reason:
          type: string
          description: The setting is the node's `max-cluster-version`.
          enum: [older-release, setting, unreachable]
    NodeRole:
      type: string
      description: A voter that is up has its Raft role. Other members have their membership role.
      enum: [leader, follower, candidate, pre-candidate, stopped, voter, learner, joining, leaving,
             standby]
      x-values: {arriving: joining}
    ClusterNode:
      type: object
      description: A node that is down has only the required fields.
      required: [nodeId, name, role, up, peerAddress, clientAddress]
      properties:
        <<:
          - &identity
            nodeId: {type: string, x-from: node}
            name: {type: string}
          - &counters
            stepsCompleted: {<<: *count, description: &since As the leader since the node started.}
            workflowsStarted: {<<: *count, description: *since}
            workflowsFinished: {<<: *count, description: *since, x-from: workflowsEnded}
        role: &role {$ref: '#/components/schemas/NodeRole'}
        up: {type: boolean}
        lag: {<<: *count, description: Committed entries that it is missing., x-from: behind}
        lagMs: &lagMs
          <<: *count
          description: Of a standby, the time since it last had all committed entries.
        version: {type: string}
        freeBytes: &freeBytes {<<: *count, description: Free disk space; 0 until it is measured.}
        daysUntilFull: &daysUntilFull
          type: integer
          description: Estimated whole days until the disk is full; absent without an estimate.
        peerAddress: {type: string}
        clientAddress: {type: string}
        parts: &parts
          type: array
          description: The other programs on the node's machine. Absent without `pawl serve`.
          items: {$ref: '#/components/schemas/Part'}
    Part:
      type: object
      required: [name, state, restarts]
      properties:
        name: {type: string}
        state: {type: string, enum: [ready, not-ready, down]}
        restarts: {<<: *count, description: Restarts after a failure since `pawl serve` started.}
    Member:
      type: object
      required: [nodeId, name, role]
      x-dropped: [stalled] # the cluster's status has it as a problem
      properties:
        <<: *identity
        role: *role
        peerAddress: {type: string}
        clientAddress: {type: string}
        matchIndex: {type: string, description: 'On the leader, the last replicated log index.'}
        lastContactMs:
          <<: *count
          description: On the leader, the time since the member last responded.
          x-from: lastHeardMs
        lagMs: *lagMs
    MembersRequest:
      type: object
      additionalProperties: false
      minProperties: 1
      properties:
        remove:
          type: array
          minItems: 1
          maxItems: 9
          description: The names of the nodes to remove permanently.
          items: {type: string, minLength: 1, maxLength: 128}
        voters: {type: integer, minimum: 1, maximum: 9, description: An odd number of voters.}
        standby: &standby
          type: string
          minLength: 1
          maxLength: 128
          description: A learner that must never vote. It must be the only field.
        endStandby: {<<: *standby, description: 'A standby that may vote, as the only field.'}
      example: {remove: [n4, n5], voters: 3}
    Membership:
      type: object
      required: [targetVoters, members]
      properties:
        targetVoters: *targetVoters
        members: &members {type: array, items: {$ref: '#/components/schemas/Member'}}
      example: {targetVoters: 1, members: &one [{nodeId: '1', name: n1, role: voter}]}
    TransferRequest:
      type: object
      additionalProperties: false
      properties:
        node:
          type: string
          minLength: 1
          maxLength: 128
          description: 'The name or ID of the new leader (default: the most current follower).'
      example: {node: n2}
    Leadership:
      type: object
      required: [leader, nodeId, term]
      properties:
        leader: {type: string, description: The name of the leader.}
        nodeId: {type: string, x-from: node}
        term: *count
      example: {leader: n2, nodeId: '2', term: 5}
    UnblockResult:
      type: object
      required: [unblocked]
      properties:
        unblocked: {type: integer, description: The number of blocks that were lifted.}
      example: {unblocked: 1}
    NodeDrain:
      type: object
      required: [nodeId, name, drained]
      properties:
        <<: *identity
        drained: {type: boolean}
      example: {nodeId: '2', name: n2, drained: true}
    NodeStore:
      type: object
      required: [nodeId, name, storeBytes, storeUsedBytes]
      properties:
        <<: *identity
        storeBytes: &storeBytes {<<: *count, description: The size of the store file.}
        storeUsedBytes: &storeUsedBytes {<<: *count, description: The part that is in use.}
      example: {nodeId: '2', name: n2, storeBytes: 8388608, storeUsedBytes: 1048576}
    NodeStatus:
      type: object
      description: The node's metrics endpoint has further counters.
      required: [clusterId, nodeId, name, role, term, lastIndex, commitIndex, members]
      # A gateway cannot reach a new node during its snapshot, so transfers are shown locally.
      x-dropped: [clockUs, resultsWaiting, decisions, refusals, logSyncs, flushes, loads,
                  snapshotBytes, snapshotPercent, snapshotRestarts, backupPercent, lastTerm,
                  needsLeader, awaitedNode, formerClusters]
      properties:
        <<: [*identity, *work, *counters]
        clusterId: *clusterId
        clusterKey: {type: string, description: The public key of the cluster.}
        version: {type: string}
        role: *role
        term: *count
        leaderId: {type: string, description: The node ID of the leader; `0` if there is none.,
                   x-from: leader}
        active: {type: boolean, description: The node is the leader and processes requests.}
        formed: *formed
        targetVoters: *targetVoters
        intendedVoters:
          type: integer
          description: The voters that the cluster should have; above the target after a restore.
        members: *members
        lastIndex: {type: string}
        commitIndex: {type: string}
        syncedIndex: {type: string, description: The log is on disk up to this index.}
        flushedIndex: {type: string, description: The store is on disk up to this index.}
        compactedIndex:
          type: string
          description: The log is compacted up to this index.
          x-from: cutIndex
        comparedIndex: {type: string, description: The stores last matched at this index.}
        scrubs: {<<: *count, description: The number of completed scrubs.}
        sessions: {<<: *count, description: The number of worker sessions.}
        stuckTimers: {<<: *count, description: Timers that could not fire., x-from: timersStuck}
        uptimeMs: *count
        memoryBytes: *count
        freeBytes: *freeBytes
        daysUntilFull: *daysUntilFull
        storeBytes: *storeBytes
        storeUsedBytes: *storeUsedBytes
        defragmenting: {type: boolean, x-from: compacting}
        outOfSpace: {type: boolean}
        paused: {type: boolean, description: The cluster was restored paused; otherwise absent.}
        drained: {type: boolean}
        recovering:
          type: boolean
          description: The node is non-voting until it has caught up.
          x-from: voteWithheld
        recoveryCause:
          type: string
          description: 'Why it is recovering: `lost-data`, `rolled-back` or `moved`.'
        stalled:
          type: boolean
          description: The node has accepted no entries for seconds; otherwise absent.
        clockOffsetMs: {<<: *count, description: The offset from other nodes., x-from: clockOffMs}
        clockSkewed: {type: boolean, x-from: clockOff}
        waitingFor: {type: string, description: Why the node has no leader.}
        stoppedReason: {type: string, x-from: stoppedBecause}
        quarantineReason: {type: string, x-from: quarantinedBecause}
        ineligibleReason:
          type: string
          description: Why the node cannot be the leader.
          x-from: unfitToLead
        verifyingStore:
          type: boolean
          description: The node has just started, and cannot be the leader for up to ten seconds.
        divergence:
          type: string
          description: How the node's data differs from that of another node.
          x-from: rowsDisputed
        quarantinedVersions:
          type: array
          description: The definition versions that are not evaluated after repeated crashes.
          items: {type: string}
        clusterVersion: {type: integer}
        supportedClusterVersion: {type: integer, description: The highest of the node's release.}
        maxClusterVersion:
          type: integer
          description: The node's `max-cluster-version`, or else the supported version.
        parts: *parts
      example:
        {clusterId: *id, nodeId: '1', name: n1, role: leader, term: 2, lastIndex: '48113',
         commitIndex: '48113', members: *one}
