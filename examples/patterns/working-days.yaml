# Calls a customer at 09:00 in Berlin on the next working day.
document: { dsl: '1.0.3', namespace: patterns, name: working-days, version: '1.0.0' }
do:
  - morning:
      wait: >-
        ${ "Europe/Berlin" as $zone | (.holidays // []) as $holidays
        | now | add_workdays(1; $holidays; $zone) | at_time("09:00"; $zone) }
  - phone:
      call: customer.call
      with: { at: '${ now | strftime("%a %F %R"; "Europe/Berlin") }' }
      metadata: { pawl: { record: [ arguments ] } }
