document:
  dsl: 1.0.3
  namespace: default
  name: claim
  version: 1.0.0
  metadata:
    pawl:
      defaults: safe
      request:
        outcome: [ outcome ]
        record: request
        fields:
          lines:
            title: lines
            type: array
            items:
              type: object
              properties:
                cost: { title: cost, type: number, x-currency: EUR }
                outcome: { title: Outcome, type: string }
          total: { title: total, type: number, x-currency: EUR }
        decisions: true
        withdraw: true
    designer:
      format: 1
      fields:
      - { key: rounds, label: rounds, type: integer }
      - key: next
        label: next
        type: integer
        formula: 'rounds + 1'
      - { key: scan, label: scan, type: file, optional: true }
      - key: lines
        label: lines
        type: list
        columns: [ { key: cost, label: cost, type: money, currency: EUR } ]
      - key: total
        label: total
        type: money
        currency: EUR
        formula: 'sum(lines.cost)'
      outcome: Paid
      zone: Europe/Berlin
      request: { title: '', sees: [ lines, total ], mayWithdraw: true }
input:
  schema:
    document:
      type: object
      required: [ rounds, lines ]
      properties:
        rounds: { title: rounds, type: integer }
        scan: { title: scan, type: [ object, 'null' ], format: file }
        lines:
          title: lines
          minItems: 1
          type: array
          items:
            type: object
            required: [ cost ]
            properties: { cost: { title: cost, type: number, multipleOf: 0.01, x-currency: EUR } }
do:
- request-open:
    set: "${ def exact: if fabs < 4e18 then . else error(\"a number is too large\") end; def
      over($n; $d): ($n % $d) as $r | (($n - $r) / $d | round) + (if ($r | abs) * 2 < ($d |
      abs) then 0 elif ($n < 0) == ($d < 0) then 1 else -1 end) | if fabs < 1e15 then . else
      error(\"a number is too large\") end; {rounds: .rounds, next: null, scan: .scan,
      lines: (.lines | if . == null then [] else map({cost: .cost}) end), total: null} | . +
      {next: (if .rounds == null then null else over(((.rounds | round | exact) + 1 |
      exact); 1) end)} | . + {total: (if .lines == null then null else over((reduce
      (.lines[] | select(.cost != null) | (.cost * 100 | round | exact)) as $n (0; (. + $n |
      exact))); 1) / 100 end)} }"
    export: { as: '$context + {request: .}' }
- request-0:
    try:
    - tally-stage:
        do:
        - tally-round:
            try:
            - tally-block:
                set: { rounds: '${ $context.request.next }' }
                export:
                  as: "def exact: if fabs < 4e18 then . else error(\"a number is too large\") end;
                    def
                    over($n; $d): ($n % $d) as $r | (($n - $r) / $d | round) + (if ($r |
                    abs) * 2 < ($d | abs) then 0 elif ($n < 0) == ($d < 0) then 1 else -1
                    end) | if fabs < 1e15 then . else error(\"a number is too large\") end;
                    $context + {request: ($context.request + . | . + {next: (if .rounds ==
                    null then null else over(((.rounds | round | exact) + 1 | exact); 1)
                    end)})}"
                metadata:
                  designer:
                    id: tally
                    title: tally
                    kind: set
                    values: { rounds: '{request.next}' }
                    branches: []
            - items-block:
                for: { in: $context.request.lines }
                do:
                - items-open:
                    set: '${ $item | {cost} }'
                    export:
                      as: '$context + {items: .}'
                - items-0:
                    try:
                    - line-block:
                        do:
                        - line-attempt:
                            try:
                            - line:
                                call: pawl.human
                                with:
                                  title: line
                                  groups: [ staff ]
                                  form:
                                    type: object
                                    required: [ answer ]
                                    properties:
                                      items_cost:
                                        title: cost
                                        type: number
                                        x-currency: EUR
                                        readOnly: true
                                      answer:
                                        x-buttons: true
                                        oneOf:
                                        - const: Yes
                                          title: Yes
                                        - const: No
                                          title: No
                                      reason: { title: Reason, type: string, pattern: '\S' }
                                    allOf:
                                    - if:
                                        required:
                                        - answer
                                        properties:
                                          answer:
                                            enum:
                                            - No
                                      then: { required: [ reason ] }
                                  defaults: { items_cost: '${ $context.items.cost }' }
                                timeout: { after: P7D }
                            - line-result:
                                set:
                                  line:
                                    answer: '${ .value.answer }'
                                    reason: '${ .value.reason }'
                                    by: '${ .by }'
                            catch:
                              errors:
                                with:
                                  type: "https://serverlessworkflow.io/spec/1.0.0/errors/timeout"
                              do: [ { line-missed: { set: { line: { answer: Deadline } } } } ]
                            export: { as: '$context + {items: ($context.items + .)}' }
                        - line-switch:
                            switch:
                            - line-0: { when: '$context.items.line.answer == "Yes"', then: exit }
                            - line-1: { when: '$context.items.line.answer == "No"', then: line-1 }
                            - line-2:
                                when: '$context.items.line.answer == "Deadline"'
                                then: line-2
                            - { otherwise: { then: exit } }
                        - line-1:
                            raise:
                              error:
                                type: 'https://pawl.dev/exits/items'
                                status: 409
                                title: Rejected
                        - line-2:
                            raise:
                              error:
                                type: 'https://pawl.dev/exits/items'
                                status: 409
                                title: No answer in time
                        metadata:
                          designer:
                            id: line
                            title: line
                            kind: ask
                            subject: ''
                            groups: [ staff ]
                            users: []
                            show: [ items.cost ]
                            fields: []
                            except: []
                            branches:
                            - { on: answer, label: Yes }
                            - on: answer
                              label: No
                              exit: { kind: stop, outcome: Rejected }
                              needsReason: true
                            - on: time
                              label: Deadline
                              time: { amount: 7, unit: days }
                              exit: { kind: stop, outcome: No answer in time }
                    - items-exit:
                        set: { outcome: Done }
                        export: { as: '$context + {items: ($context.items + .)}' }
                    catch:
                      errors: { with: { type: 'https://pawl.dev/exits/items' } }
                      do:
                      - items-outcome:
                          set: { outcome: '${ $error.title }' }
                          export: { as: '$context + {items: ($context.items + .)}' }
                output: { as: '{lines: .}' }
                export:
                  as: "def exact: if fabs < 4e18 then . else error(\"a number is too large\") end;
                    def
                    over($n; $d): ($n % $d) as $r | (($n - $r) / $d | round) + (if ($r |
                    abs) * 2 < ($d | abs) then 0 elif ($n < 0) == ($d < 0) then 1 else -1
                    end) | if fabs < 1e15 then . else error(\"a number is too large\") end;
                    $context + {request: ($context.request + . | . + {total: (if .lines ==
                    null then null else over((reduce (.lines[] | select(.cost != null) |
                    (.cost * 100 | round | exact)) as $n (0; (. + $n | exact))); 1) / 100
                    end)})}"
                metadata:
                  pawl: { collect: $context.items }
                  designer:
                    id: items
                    title: items
                    kind: each
                    list: lines
                    branches: [ { on: body, label: '' } ]
            - boss-block:
                do:
                - boss-attempt:
                    try:
                    - boss:
                        call: pawl.human
                        with:
                          title: boss
                          groups: [ staff ]
                          form:
                            type: object
                            required: [ answer ]
                            properties:
                              answer:
                                x-buttons: true
                                oneOf: [ { const: Yes, title: Yes }, { const: No, title: No } ]
                              reason: { title: Reason, type: string, pattern: '\S' }
                            allOf:
                            - if: { required: [ answer ], properties: { answer: { enum: [ No ] } } }
                              then: { required: [ reason ] }
                        timeout: { after: P7D }
                    - boss-result:
                        set:
                          boss:
                            answer: '${ .value.answer }'
                            reason: '${ .value.reason }'
                            by: '${ .by }'
                    catch:
                      errors:
                        with: { type: "https://serverlessworkflow.io/spec/1.0.0/errors/timeout" }
                      do: [ { boss-missed: { set: { boss: { answer: Deadline } } } } ]
                    export: { as: '$context + {request: ($context.request + .)}' }
                - boss-switch:
                    switch:
                    - boss-0: { when: '$context.request.boss.answer == "Yes"', then: exit }
                    - boss-1: { when: '$context.request.boss.answer == "No"', then: boss-1 }
                    - boss-2: { when: '$context.request.boss.answer == "Deadline"', then: boss-2 }
                    - { otherwise: { then: exit } }
                - boss-1:
                    raise:
                      error:
                        type: 'https://pawl.dev/exits/tally-stage'
                        status: 303
                        title: boss-correction1
                - boss-2:
                    raise:
                      error:
                        type: 'https://pawl.dev/exits/request'
                        status: 409
                        title: No answer in time
                metadata:
                  designer:
                    id: boss
                    title: boss
                    kind: ask
                    subject: ''
                    groups: [ staff ]
                    users: []
                    show: []
                    fields: []
                    except: []
                    branches:
                    - { on: answer, label: Yes }
                    - on: answer
                      label: No
                      exit: { kind: back, to: tally, correct: [ scan ] }
                      needsReason: true
                    - on: time
                      label: Deadline
                      time: { amount: 7, unit: days }
                      exit: { kind: stop, outcome: No answer in time }
            - { tally-exit: { set: { returnedBy: null } } }
            catch:
              errors: { with: { type: 'https://pawl.dev/exits/tally-stage' } }
              do: [ { tally-back: { set: { returnedBy: '${ $error.title }' } } } ]
        - tally-returned:
            if: '.returnedBy != null'
            do:
            - boss-correction1:
                if: '.returnedBy == "boss-correction1"'
                do:
                - boss_correction1-attempt:
                    try:
                    - boss_correction1:
                        call: pawl.human
                        with:
                          title: Correct your request
                          users: [ '${ $workflow.startedBy }' ]
                          form:
                            type: object
                            required: [ answer ]
                            properties:
                              scan: { title: scan, type: [ object, 'null' ], format: file }
                              answer:
                                x-buttons: true
                                oneOf:
                                - { const: Submit again, title: Submit again }
                                - { const: Give up, title: Give up }
                          defaults: { scan: '${ $context.request.scan }' }
                        timeout: { after: P30D }
                    - boss_correction1-result:
                        set:
                          scan: '${ .value.scan }'
                          boss_correction1: { answer: '${ .value.answer }', by: '${ .by }' }
                    catch:
                      errors:
                        with: { type: "https://serverlessworkflow.io/spec/1.0.0/errors/timeout" }
                      do:
                      - boss_correction1-missed:
                          set:
                            boss_correction1:
                              answer: No answer
                    export: { as: '$context + {request: ($context.request + .)}' }
                - boss_correction1-switch:
                    switch:
                    - boss_correction1-0:
                        when: "$context.request.boss_correction1.answer == \"Submit again\""
                        then: exit
                    - boss_correction1-1:
                        when: "$context.request.boss_correction1.answer == \"Give up\""
                        then: boss_correction1-1
                    - boss_correction1-2:
                        when: "$context.request.boss_correction1.answer == \"No answer\""
                        then: boss_correction1-2
                    - { otherwise: { then: exit } }
                - boss_correction1-1:
                    raise:
                      error:
                        type: 'https://pawl.dev/exits/request'
                        status: 409
                        title: Withdrawn
                - boss_correction1-2:
                    raise:
                      error:
                        type: 'https://pawl.dev/exits/request'
                        status: 409
                        title: Not corrected in time
                output: { as: $input }
            - tally-clear:
                set: '${ {boss: null} }'
                export: { as: '$context + {request: ($context.request + .)}' }
            then: tally-round
    - pay-block:
        do:
        - pay:
            call: api.company
            with:
              method: post
              path: /payments
              body:
                claim.total: '${ $context.request.total }'
                rounds: '${ $context.request.rounds }'
                scan: '${ $context.request.scan }'
            metadata:
              pawl:
                compensate:
                  call: api.company
                  with:
                    method: post
                    path: /refunds
                    body:
                      total: '${ $context.request.total }'
        metadata:
          designer:
            id: pay
            title: pay
            kind: step
            action:
              type: service
              call: api.company
              method: post
              path: /payments
              values:
                claim.total: '{request.total}'
                rounds: '{request.rounds}'
                scan: '{request.scan}'
            results: {}
            branches: []
            undo:
              type: service
              call: api.company
              method: post
              path: /refunds
              values: { total: '{request.total}' }
    - request-exit:
        set: { outcome: Paid }
        export: { as: '$context + {request: ($context.request + .)}' }
    catch:
      errors: { with: { type: 'https://pawl.dev/exits/request' } }
      do:
      - request-outcome:
          set: { outcome: '${ $error.title }' }
          export: { as: '$context + {request: ($context.request + .)}' }
      - request-undo: { if: '$error.status == 409', call: pawl.compensate }
- { request-result: { set: '${ $context.request }' } }
