# Each night the day's files become one report: a step for each file, and one that puts them
# together. A file that cannot be read is named in the report, and stops nothing.
document:
  dsl: '1.0.3'
  namespace: reports
  name: nightly
  version: '1.0.0'
  title: A nightly extract over many files
  metadata:
    pawl:
      schedule:
        timeZone: Europe/Berlin
        overlap: skip
        catchUp: PT6H
        input: { folder: /srv/sales }
schedule: { cron: '30 2 * * *' }
use:
  timeouts:
    patient: { after: PT15M }
do:
  - find:
      run:
        shell:
          command: find "$1" -name '*.csv' -mtime -1 | sort
          arguments: ['${ .folder }']
      metadata: { pawl: { atMostOnce: false } }
      timeout: patient
      output: { as: 'split("\n") | map(select(. != ""))' }
  - begin: { set: { files: '${ . }', sums: [], broken: [] } }
  - each:
      for: { each: file, in: .files }
      do:
        - one:
            try:
              - sum:
                  run:
                    shell:
                      command: awk -F, 'NR > 1 { s += $3 } END { print s + 0 }' "$1"
                      arguments: ['${ $file }']
                  metadata: { pawl: { atMostOnce: false, harmless: true } }
                  timeout: patient
                  output: { as: "{ file: $file, sum: (trim | tonumber) }" }
            catch:
              retry: { delay: PT10S, limit: { attempt: { count: 2 } } }
              do: [{ unreadable: { set: { file: '${ $file }', sum: null } } }]
            export: { as: '$context + { found: (($context.found // []) + [$output]) }' }
  - merge:
      set:
        total: '${ [$context.found[]?.sum // 0] | add // 0 }'
        files: '${ $context.found // [] | length }'
        broken: '${ [$context.found[]? | select(.sum == null) | .file] }'
