# Deletes a temporary machine after success, after a failure and after a cancellation.
document: { dsl: '1.0.3', namespace: patterns, name: clean-up, version: '1.0.0',
            metadata: { pawl: { onFault: compensate } } }
do:
  - create:
      call: vm.create
      metadata: { pawl: { compensate: { call: vm.delete, with: { id: '${ $output.id }' } } } }
  - build: { call: vm.build, timeout: { after: PT1H }, metadata: { pawl: { harmless: true } } }
  - release: { call: pawl.compensate }
