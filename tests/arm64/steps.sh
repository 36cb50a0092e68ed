#!/usr/bin/env bash
# The steps of test_packages.py, which systemd runs as root in the emulated machine.
set -euxo pipefail
trap 'journalctl --no-pager --unit pawl --lines 30' ERR
export HOME=/root PAWL_CONNECTION=/var/lib/pawl/pawl.sock PAWL_NAMES=standard

busybox depmod
busybox modprobe -a virtio_pci virtio_net
busybox ip address add 10.0.2.15/24 dev eth0
busybox ip link set eth0 up
systemctl start pawl

pawl def deploy - <<'END'
document: { dsl: '1.0.3', namespace: default, name: both, version: '1.0.0' }
do:
  - script:
      run:
        shell:
          command: >-
            uname -m; id -un; grep Seccomp: /proc/self/status;
            cat /etc/pawl/pawl.yaml 2>&1 || true
      export: { as: '${ {printed: .} }' }
      metadata: { pawl: { atMostOnce: false } }
  - reserve:
      call: sql.stock
      with: { statements: [ { sql: update stock set n = n - 3 returning n } ] }
      output: { as: '${ $context + {left: .results[0].rows[0].n} }' }
END
result=$(pawl wf start both --wait --timeout 5m)
[[ $result == *'aarch64\npawl\nSeccomp:\t2\n'*'Permission denied'* && $result == *'"left":7'* ]]

# A backup that is being written may have started before the run, but the one after it has not.
newest() {
    find /var/backups/pawl -name '*.backup.age' | sort | tail -n 1
}
for _ in 1 2; do
    last=$(newest)
    while [[ $(newest) == "$last" ]]; do sleep 1; done
done
cp "$(newest)" /backup.age

systemctl stop pawl
[[ $(systemctl show --value --property Result pawl) == success ]]
echo 'all steps have passed'
