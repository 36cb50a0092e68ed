# A history of more than one page.
document: { dsl: '1.0.3', namespace: default, name: long, version: '1.0.0' }
do:
  - loop:
      for: { in: '${ [range(10100)] }' }
      do:
        - mark: { set: { index: '${ $index }' } }
