#!/usr/bin/env bash
# The steps of test_package.py, which run as root in a fresh Debian root with the packages in /tmp.
set -euxo pipefail
export DEBIAN_FRONTEND=noninteractive HOME=/root LC_ALL=C PATH=/usr/sbin:/usr/bin
unset XDG_CONFIG_HOME PAWL_CONNECTION
cd /tmp
local=/etc/systemd/system
wants=$local/multi-user.target.wants
examples=/usr/share/doc/pawl/examples

mock_systemd() {
    mkdir -p /run/systemd/system /tmp/state $wants
    cat >/usr/sbin/systemctl <<END
#!/bin/sh
for unit; do :; done
case " \$* " in
*" is-enabled "*) if [ -L $wants/\$unit ]; then echo enabled; else echo disabled; exit 1; fi ;;
*" is-active "*) cat /tmp/state/\$unit 2>/dev/null || exit 3 ;;
*" daemon-reload "*) ;;
*) echo "\$*" | sed 's/--[a-z]* //g' >>/tmp/calls ;;
esac
END
    chmod +x /usr/sbin/systemctl
    : >calls
}

# expect_calls LINE...: the calls of systemctl since the last time, in any order.
expect_calls() {
    diff <(printf '%s\n' "$@" | sed '/^$/d' | sort) <(sort calls)
    : >calls
}

enable() {
    for unit; do
        ln -sf "/usr/lib/systemd/system/${unit/@*/@}.service" "$wants/$unit.service"
    done
}

# expect_units FOLDER UNIT...: the folder has exactly these units, and none is a dangling link.
expect_units() {
    diff <(printf '%s.service\n' "${@:2}" | sed '/^.service$/d' | sort) \
        <(find "$1" -maxdepth 1 -name 'pawl*' ! -type d -printf '%f\n' | sort)
    [[ -z $(find "$1" -maxdepth 1 -name 'pawl*' -xtype l) ]]
}

unit_value() {
    local file=$local/$1.service
    [[ -e $file ]] || file=/usr/lib/systemd/system/$1.service
    sed -n "s/^$2=//p" "$file"
}

# in_unit UNIT: runs the unit's command with its environment, user and directory.
in_unit() {
    local user variables
    user=$(unit_value "$1" User)
    mapfile -t variables < <(unit_value "$1" Environment)
    install -d -o "$user" -m 700 "/var/lib/$(unit_value "$1" StateDirectory)"
    exec setpriv --reuid "$user" --regid "$user" --clear-groups --no-new-privs \
        env -i "${variables[@]}" sh -c "exec $(unit_value "$1" ExecStart)"
}

# start UNIT CHECK...: starts the unit, and waits until the check succeeds.
start() {
    in_unit "$1" &
    until "${@:2}" &>/dev/null; do
        kill -0 $!
        sleep 0.1
    done
}

stop_all() {
    for pid in $(jobs -p | tac); do
        kill "$pid"
        wait "$pid"
    done
}

# The README's first workflow.
run_hello() {
    ./hello &
    local worker=$!
    pawl wf start hello --id "$1" -i '{"name": "Ada"}' --wait | grep '{"said":"hello Ada"}'
    kill $worker
    wait $worker || true
}

step_install() {
    mock_systemd
    apt-get install -y -qq --no-install-recommends iproute2 ./pawl.deb ./libpawl*.deb
    if dpkg -s librdkafka1; then false; fi
    apt-get install -y -qq --no-install-recommends ./pawl-kafka.deb ./pawl-sql.deb
    [[ -z $(dpkg --verify pawl pawl-kafka pawl-sql) ]]
    expect_calls
    expect_units /usr/lib/systemd/system pawl pawl-connect@
    expect_units $wants
    [[ -d /etc/pawl && -z $(ls /etc/pawl) && ! -e /var/lib/pawl ]]
    grep -q '^==== react-dom .*(MIT)' /usr/share/pawl/console/third-party-licenses.txt
    grep -q 'Yann Collet' /usr/share/doc/pawl/copyright
    ls /usr/share/man/man1/pawl{,-kafka,-gateway}.1.gz /usr/share/man/man8/pawld.8.gz \
        /usr/share/{bash-completion/completions/pawl,zsh/vendor-completions/_pawl} \
        /usr/share/fish/vendor_completions.d/pawl.fish
}

step_use_remove_reinstall_purge() {
    ip link set lo up
    echo 'listen: 127.0.0.1' >/etc/pawl/pawl.yaml
    start pawl pawl health node
    until pawl health http://127.0.0.1:4780/third-party-licenses.txt; do sleep 0.1; done
    cp $examples/hello/hello.yaml .
    pawl def deploy hello.yaml
    run_hello first
    stop_all
    enable pawl pawl-connect@shop

    dpkg --remove pawl-kafka pawl-sql pawl
    [[ ! -e /usr/bin/pawld ]]
    expect_calls 'stop pawl-connect@*.service pawl.service'
    dpkg --install pawl.deb pawl-kafka.deb pawl-sql.deb
    expect_calls 'start '{pawl,pawl-connect@shop}.service
    start pawl pawl health node
    pawl wf result first
    stop_all

    touch /etc/pawl/{stats.key,sql.env} # an administrator's, although 0.8.0 had such files
    dpkg --purge pawl-kafka pawl-sql pawl
    rm /etc/pawl/{pawl.yaml,stats.key,sql.env}
    [[ -e /var/lib/pawl/identity.json && -z $(find /etc/systemd -name 'pawl*') ]]
    rm -r /etc/pawl /var/lib/pawl
}

# From the last release, with edited settings and a running node.
step_upgrade() {
    ip link set lo up
    rm -rf /root/.config
    dpkg --install released-pawl.deb
    echo 'name: edited' >>/etc/pawl/pawld.yaml
    start pawld pawl node status
    pawl cluster init --voters 1
    pawl def deploy $examples/hello/hello.yaml
    pawl wf start hello --id before -i '{"name": "Ada"}'
    : >calls

    dpkg --install pawl.deb </dev/null >output
    grep 'pawld.service .* was copied' output
    grep 'was not restarted' output
    expect_calls
    expect_units $wants pawld
    pawl node status | grep "^version: $(dpkg-deb --field released-pawl.deb Version)"
    stop_all
    start pawld pawl health node
    pawl node status | grep '^name: edited'
    pawl node status | grep "^version: $(dpkg-deb --field pawl.deb Version)"
    run_hello after
    pawl wf result before
    stop_all
    purge
}

purge() {
    dpkg --purge pawl-kafka pawl-sql pawl
    [[ ! -e /etc/pawl && -z $(find /etc/systemd /var/lib/systemd -name 'pawl*') ]]
    rm -rf /var/lib/pawl state/*
    mkdir -p $wants
}

install_released() {
    dpkg --install released-pawl{,-sql,-kafka}.deb
    : >calls
}

# The optional packages come first, so that their units are gone when pawl is unpacked.
upgrade() {
    dpkg --install pawl{-sql,-kafka,}.deb </dev/null >output 2>&1
    cat output
}

check_units_in_use_are_kept() {
    install_released
    enable pawl-{gateway,sql,hooks,sso,connect@shop}
    echo activating >state/pawl-traces.service
    ln -s /dev/null $local/pawl-hooks.service
    echo '# edited' | cat - /usr/lib/systemd/system/pawl-sso.service >$local/pawl-sso.service
    mkdir $local/pawld.service.d
    echo '[Service]' >$local/pawld.service.d/override.conf
    echo PAWL_SQL_LISTEN=127.0.0.1:1 >>/etc/pawl/sql.env
    sha256sum /etc/pawl/* $local/pawl-sso.service $local/pawld.service.d/* >settings

    local enabled=(pawld pawl-{gateway,sql,hooks,sso,connect@shop})
    upgrade
    [[ $(grep -c 'was copied' output) == 5 ]]
    expect_calls
    expect_units $local pawld pawl-{gateway,stats,traces,sql,hooks,sso}
    expect_units $wants "${enabled[@]}"
    [[ $(readlink $local/pawl-hooks.service) == /dev/null ]]
    sha256sum --check settings

    install_released # going back, and forward again
    upgrade
    expect_units $wants "${enabled[@]}"
    sha256sum --check settings

    dpkg --remove pawl-kafka pawl-sql pawl
    grep -q 'pawl-gateway.service .* pawld.service' calls
    grep -qx 'stop pawl-sql.service' calls
    [[ ! -e $(unit_value pawld ConditionFileIsExecutable) ]]
    : >calls
    upgrade
    [[ -x $(unit_value pawld ConditionFileIsExecutable) ]]
    expect_calls 'start '{pawld,pawl-{gateway,sql,hooks,sso,connect@shop}}.service

    dpkg --purge pawl-kafka pawl-sql pawl
    rm -r $local/pawl-{hooks,sso}.service $local/pawld.service.d # the administrator's
    purge
}

check_pawl_serve_gets_no_old_unit() {
    install_released
    enable pawl pawl-gateway
    upgrade
    expect_units $local
    expect_units $wants pawl
    if grep 'no longer' output; then false; fi

    install_released
    expect_units $wants pawl
    echo active >state/pawld.service # the unit pawl has not been started yet
    upgrade
    expect_units $local pawld
    purge
}

check_a_disabled_node_is_kept() {
    install_released
    rm $wants/pawld.service
    mkdir /var/lib/pawl
    upgrade
    expect_units $local pawld
    expect_units $wants
    purge
}

check_a_removed_unit_is_reported() {
    install_released
    dpkg --remove pawl-kafka pawl-sql pawl
    upgrade
    grep 'pawld.service is enabled, but is no longer in the package' output

    install_released
    upgrade
    expect_units $wants pawld
    purge
}

# The units of separate programs, which the last release has.
step_old_units() {
    check_units_in_use_are_kept
    check_pawl_serve_gets_no_old_unit
    check_a_disabled_node_is_kept
    check_a_removed_unit_is_reported
}

"step_$1"
