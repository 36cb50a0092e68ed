definition: clean-up.yaml
steps:
  vm.create: { output: { id: vm-1 } }
scenarios:
  the build succeeds:
    steps:
      vm.build: { output: { image: i-1 } }
    expect: { output: { image: i-1 }, compensations: [ vm.delete ] }

  the build hangs:
    steps:
      vm.build: { after: never }
    expect: { error: timeout, compensations: [ vm.delete ], took: PT1H }
