#!/usr/bin/env bash
# Runs in the system that try-upgrade.sh has made. Only the timers start the jobs here.
# shellcheck disable=SC2317,SC2329 # check calls the functions by name.
set -u
[[ $(systemd-detect-virt --container) != none && $0 == /opt/units/upgrade.sh ]] || exit 64
# Release 1.3.0 would leave a background process behind.
export PIVM_STANDBY=off
# The upgrade must not replace the simulator's files.
dpkg-deb --extract /root/new.deb /opt/new
simulator=/opt/new/usr/bin/pivm
# shellcheck source=packaging/units/node.sh
. /opt/units/node.sh
# shellcheck source=packaging/units/work.sh
. /opt/units/work.sh

has_memory() {
  cluster_has /nodes/pve-1/lxc/100/config "\"memory\":$1"
}

timers() {
  ls /etc/systemd/system/timers.target.wants
  systemctl is-active pivm-guests.timer pivm-drift.timer
}

the_earlier_timers_apply_a_change() {
  echo '[{"type": "lxc", "vmid": 100, "template": "EXISTING", "memory": 2304}]' >"$guests"
  printf '[Timer]\nOnActiveSec=1\nOnUnitInactiveSec=30\nRandomizedDelaySec=0\nAccuracySec=1\n' |
    tee /run/systemd/system/pivm-{guests,drift}.timer.d/often.conf
  systemctl enable pivm-guests.timer
  systemctl restart pivm-guests.timer pivm-drift.timer
  eventually has_memory 2304
  eventually fails cluster_has /pools 'pivm-lock-[0-9]'
  pivm history --json | grep -oE '[0-9]{8}T[0-9]{6}Z-[0-9a-f]+' | head -n 1 | grep . >/root/first-run
}

a_run_outlasts_the_upgrade() {
  # The container's setup goes on for as long as this file exists. A silent pct would time out.
  install /dev/stdin /usr/bin/pct <<'END'
#!/bin/sh
if [ "${7-} ${8-}" = 'pivm-setup poll' ] && [ -e /root/hold ]; then
  touch /var/log/pivm/held
  exec echo 'state running'
fi
exec /run/simulator/pct "$@"
END
  touch /root/hold
  pivm guest add 210 type=lxc hostname=web node=pve-1 storage=local-lvm:4 memory=512 state=running \
    template=local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst setup.packages=nginx
  eventually test -e /var/log/pivm/held
  local process before
  process=$(systemctl show --value --property=MainPID pivm-guests)
  before=$(timers && cat variables.json "$guests")
  apt-get install -y /root/new.deb
  pivm version | grep -F "$(dpkg-deb --field /root/new.deb Version)"
  [[ $(timers && cat variables.json "$guests") == "$before" && -d /proc/$process ]]
  rm /root/hold
  eventually test ! -d "/proc/$process"
  fails journal_has pivm-guests 'Failed with result'
  cluster_has /nodes/pve-1/lxc/210/status/current '"status":"running"'
  pivm plan guests --detailed-exitcode
}

the_timers_go_on_with_the_new_units() {
  declare_ban 192.0.2.1
  eventually cluster_has /nodes/pve-1/firewall/rules 192.0.2.1
  eventually fails cluster_has /pools 'pivm-lock-[0-9]'
  is_banned 192.0.2.1
  declare_dns 10.0.0.53
  eventually grep 10.0.0.53 /var/log/pivm/mail
  fails journal_has pivm-drift 'Failed with result'
}

the_earlier_run_can_be_undone() {
  confirmed undo "$(</root/first-run)" || true
  cluster_has /nodes/pve-1/lxc/100/config "$(</root/memory)"
}

check a_node_is_set_up
cd /etc/pivm || exit 1
pvesh get /nodes/pve-1/lxc/100/config --output-format json | grep -o '"memory":[0-9]*' >/root/memory || exit 1
check the_earlier_timers_apply_a_change
check a_run_outlasts_the_upgrade
check the_timers_go_on_with_the_new_units
check the_earlier_run_can_be_undone
touch /passed
