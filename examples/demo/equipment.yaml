# A process of blocks, as the designer writes it. Open it in the designer to read or change it.
document:
  dsl: 1.0.3
  namespace: shop
  name: equipment
  version: 1.0.0
  title: Order equipment
  metadata:
    pawl:
      onSet:
        - "$context.request as $old | if .request == $old then . else . + {request:
          (.request | $old + .)} end"
        - 'def exact: if fabs < 4e18 then . else error("a number is too large") end; def
          over($n; $d): ($n % $d) as $r | (($n - $r) / $d | round) + (if ($r | abs) * 2 <
          ($d | abs) then 0 elif ($n < 0) == ($d < 0) then 1 else -1 end) | if fabs < 1e15
          then . else error("a number is too large") end; $context.request as $old | if
          .request == $old then . else . + {request: (.request | if $old and {total,
          quantity, price} == ($old | {total, quantity, price}) then . else (if .quantity ==
          null or .price == null then null else over(((.quantity | round | exact) * (.price
          * 100 | round | exact) | exact); 1) / 100 end) as $new | . + {total: (if .total |
          IN($old.total, $new) then $new else error("Total is computed; change the fields
          that it depends on") end)} end)} end'
      request:
        title: 'Equipment: ${ .item | . // "" | tostring }'
        outcome:
          - outcome
        record: request
        fields:
          item:
            title: Item
            type: string
          quantity:
            title: Quantity
            type: integer
          price:
            title: Price
            type: number
            x-currency: EUR
          total:
            title: Total
            type: number
            x-currency: EUR
        decisions: true
        holders: true
    designer:
      fields:
        - key: item
          label: Item
          type: text
        - key: quantity
          label: Quantity
          type: integer
          min: 1
        - key: price
          label: Price
          type: money
          currency: EUR
          min: 0
        - key: total
          label: Total
          type: money
          currency: EUR
          formula: quantity * price
      outcome: Shipped
      zone: UTC
      request:
        title: "Equipment: {request.item}"
        sees:
          - item
          - quantity
          - price
          - total
        showsHolders: true
      format: 2
input:
  schema:
    document:
      type: object
      required:
        - item
        - quantity
        - price
      properties:
        item:
          title: Item
          pattern: \S
          type: string
        quantity:
          title: Quantity
          type: integer
          minimum: 1
        price:
          title: Price
          type: number
          multipleOf: 0.01
          x-currency: EUR
          minimum: 0
do:
  - request-open:
      set: '${ def exact: if fabs < 4e18 then . else error("a number is too large") end; def
        over($n; $d): ($n % $d) as $r | (($n - $r) / $d | round) + (if ($r | abs) * 2 < ($d
        | abs) then 0 elif ($n < 0) == ($d < 0) then 1 else -1 end) | if fabs < 1e15 then .
        else error("a number is too large") end; {item: .item, quantity: .quantity, price:
        .price, total: null} | . + {total: (if .quantity == null or .price == null then null
        else over(((.quantity | round | exact) * (.price * 100 | round | exact) | exact); 1)
        / 100 end)} }'
      export:
        as: "$context + {request: .}"
  - request-0:
      try:
        - largeOrder-block:
            do:
              - largeOrder-switch:
                  switch:
                    - largeOrder-0:
                        when: $context.request.total > 500
                        then: largeOrder-0
                    - largeOrder-1:
                        then: exit
              - largeOrder-0:
                  do:
                    - approval-block:
                        do:
                          - approval-attempt:
                              try:
                                - approval:
                                    call: pawl.human
                                    with:
                                      title: Approve ${ $context.request.quantity | . // ""
                                        | tostring } × ${
                                        $context.request.item | . // "" | tostring }
                                      groups:
                                        - finance
                                      form:
                                        type: object
                                        required:
                                          - answer
                                        properties:
                                          item:
                                            title: Item
                                            type: string
                                            readOnly: true
                                          quantity:
                                            title: Quantity
                                            type: integer
                                            readOnly: true
                                          price:
                                            title: Price
                                            type: number
                                            x-currency: EUR
                                            readOnly: true
                                          total:
                                            title: Total
                                            type: number
                                            x-currency: EUR
                                            readOnly: true
                                          answer:
                                            x-buttons: true
                                            oneOf:
                                              - const: Approve
                                                title: Approve
                                              - const: Reject
                                                title: Reject
                                          reason:
                                            title: Reason
                                            type: string
                                            pattern: \S
                                        allOf:
                                          - if:
                                              required:
                                                - answer
                                              properties:
                                                answer:
                                                  enum:
                                                    - Reject
                                            then:
                                              required:
                                                - reason
                                      defaults:
                                        item: ${ $context.request.item }
                                        quantity: ${ $context.request.quantity }
                                        price: ${ $context.request.price }
                                        total: ${ $context.request.total }
                                    timeout:
                                      after: P7D
                                - approval-result:
                                    set:
                                      approval:
                                        answer: ${ .value.answer }
                                        reason: ${ .value.reason }
                                        by: ${ .by }
                              catch:
                                errors:
                                  with:
                                    type: https://serverlessworkflow.io/spec/1.0.0/errors/timeout
                                do:
                                  - approval-missed:
                                      set:
                                        approval:
                                          answer: Deadline
                              export:
                                as: "$context + {request: ($context.request + .)}"
                          - approval-switch:
                              switch:
                                - approval-0:
                                    when: $context.request.approval.answer == "Approve"
                                    then: exit
                                - approval-1:
                                    when: $context.request.approval.answer == "Reject"
                                    then: approval-1
                                - approval-2:
                                    when: $context.request.approval.answer == "Deadline"
                                    then: approval-2
                                - otherwise:
                                    then: exit
                          - approval-1:
                              raise:
                                error:
                                  type: https://pawl.dev/exits/request
                                  status: 409
                                  title: Rejected
                          - approval-2:
                              raise:
                                error:
                                  type: https://pawl.dev/exits/request
                                  status: 410
                                  title: No answer in time
                        metadata:
                          designer:
                            id: approval
                            title: Approval
                            kind: ask
                            subject: Approve {request.quantity} × {request.item}
                            groups:
                              - finance
                            users: []
                            show:
                              - request.item
                              - request.quantity
                              - request.price
                              - request.total
                            fields: []
                            except: []
                            branches:
                              - on: answer
                                label: Approve
                              - on: answer
                                label: Reject
                                exit:
                                  kind: stop
                                  outcome: Rejected
                                needsReason: true
                              - on: time
                                label: Deadline
                                time:
                                  amount: 7
                                  unit: days
                                exit:
                                  kind: expire
                                  outcome: No answer in time
                  then: exit
            metadata:
              designer:
                id: largeOrder
                title: Large order
                kind: choice
                branches:
                  - on: case
                    when:
                      tests:
                        - field: request.total
                          is: ">"
                          value: "500"
                    label: ""
                  - on: otherwise
                    label: Otherwise
        - reserve-block:
            do:
              - reserve:
                  call: inventory.reserve
                  with:
                    item: ${ $context.request.item }
                    quantity: ${ $context.request.quantity }
                  metadata:
                    pawl:
                      compensate:
                        call: inventory.release
                        with:
                          item: ${ $context.request.item }
                          quantity: ${ $context.request.quantity }
            metadata:
              designer:
                id: reserve
                title: Reserve
                kind: step
                action:
                  type: worker
                  call: inventory.reserve
                  values:
                    item: "{request.item}"
                    quantity: "{request.quantity}"
                results: {}
                branches: []
                undo:
                  type: worker
                  call: inventory.release
                  values:
                    item: "{request.item}"
                    quantity: "{request.quantity}"
        - ship-block:
            do:
              - ship:
                  call: shipping.book
                  with:
                    item: ${ $context.request.item }
                    quantity: ${ $context.request.quantity }
            metadata:
              designer:
                id: ship
                title: Ship
                kind: step
                action:
                  type: worker
                  call: shipping.book
                  values:
                    item: "{request.item}"
                    quantity: "{request.quantity}"
                results: {}
                branches: []
        - request-exit:
            set:
              outcome: Shipped
            export:
              as: "$context + {request: ($context.request + .)}"
      catch:
        errors:
          with:
            type: https://pawl.dev/exits/request
        do:
          - request-outcome:
              set:
                outcome: ${ $error.title }
              export:
                as: "$context + {request: ($context.request + .)}"
          - request-undo:
              if: $error.status == 409
              call: pawl.compensate
  - request-record-index:
      call: pawl.attributes
      with:
        outcome: ${ [$context.request.outcome][0] | if type == "string" then .[:100] else . end }
  - request-result:
      set: ${ $context.request }
