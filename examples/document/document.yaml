# A document comes in, a program in a container reads it, and what it found goes to the archive.
document:
  dsl: '1.0.3'
  namespace: office
  name: document
  version: '1.0.0'
  title: A document read by a program in a container
input:
  schema:
    document:
      type: object
      required: [name, text]
      properties: { name: { type: string, minLength: 1 }, text: { type: string } }
do:
  - extract:
      run:
        container:
          image: python:3.15-alpine
          command: >-
            python -c 'import json, re, sys; t = sys.stdin.read();
            print(json.dumps({"amounts": re.findall(r"[0-9]+[.][0-9][0-9]", t)}))'
          stdin: ${ .text }
          lifetime: { cleanup: always }
      metadata: { pawl: { atMostOnce: false } }
      output: { as: fromjson }
  - check:
      switch:
        - found: { when: .amounts | length > 0, then: file }
        - nothing: { then: ask }
  - ask:
      call: office.read-by-hand
      with: { name: '${ $workflow.input.name }' }
      then: file
  - file:
      call: archive.store
      with: { name: '${ $workflow.input.name }', amounts: '${ .amounts }' }
