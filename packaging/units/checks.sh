#!/usr/bin/env bash
# Runs in the system that try-units.sh has booted. Each check gives an installed unit some work, and
# then looks at the cluster or the node. Later checks build on earlier ones, so a failure ends all.
# shellcheck disable=SC2317,SC2329 # check calls the functions by name.
set -u
[[ $(systemd-detect-virt --container) != none && $0 == /opt/units/checks.sh ]] || exit 64
# shellcheck source=packaging/units/node.sh
. /opt/units/node.sh
# shellcheck source=packaging/units/work.sh
. /opt/units/work.sh

the_drift_timer_reads_both_nodes() {
  declare_dns 10.0.0.53
  systemctl start pivm-drift
  grep 'pve-2.*10.0.0.53' /var/log/pivm/pivm.log
  grep 10.0.0.53 /var/log/pivm/mail
}

the_drift_timer_says_what_it_cannot_read() {
  mv /root/.ssh/id_ed25519 /root/key
  trap 'mv /root/key /root/.ssh/id_ed25519; cp -r /usr/share/pivm/network .' EXIT
  fails systemctl start pivm-drift
  is_reported pivm-drift 'pve-2.*Permission denied'
}

a_timer_says_why_it_cannot_begin() {
  echo '[{' >"$guests"
  trap 'echo "[]" >"$guests"' EXIT
  fails systemctl start pivm-guests
  is_reported pivm-guests proxmox_dsc_state.json
}

the_images_timer_downloads() {
  echo '{"images": [{"os": "alpine", "source_page": "pveam", "pattern": "alpine-.*", "node": "pve-1"}]}' \
    >storage/host/proxmox_iso_sync.json
  fails cluster_has /nodes/pve-1/storage/local/content alpine
  systemctl start pivm-images
  cluster_has /nodes/pve-1/storage/local/content alpine
}

the_guests_timer_says_why_it_cannot_change_the_firewall() {
  declare_ban 192.0.2.1
  touch /var/lib/pivm/firewall-back
  trap 'rm /var/lib/pivm/firewall-back' EXIT
  fails systemctl start pivm-guests
  is_reported pivm-guests 'firewall-back.*File exists'
  fails pivm doctor --json >/tmp/doctor
  grep 'pivm-guests.timer[^}]*File exists' /tmp/doctor
  fails grep "can't be run" /tmp/doctor
}

the_guests_timer_changes_firewalls_guests_and_pools() {
  declare_guests 21
  echo '{"pools": [{"id": "shop"}]}' >cluster/pools.json
  systemctl start pivm-guests
  is_banned 192.0.2.1
  guests_are_set_up 21
  cluster_has /pools shop
}

the_guests_timer_works_without_a_token() {
  echo '[{"type": "lxc", "vmid": 100, "template": "EXISTING", "memory": 640}]' >"$guests"
  rm cluster/firewall.json
  systemctl set-environment PIVM_PROXMOX_VIA=cli
  trap 'systemctl unset-environment PIVM_PROXMOX_VIA' EXIT
  rm -f /var/lib/lxc/file
  systemctl start pivm-guests
  cluster_has /nodes/pve-1/lxc/100/config '"memory":640'
  [[ -u /var/lib/lxc/file ]]
}

the_update_timers_update_guests_and_nodes() {
  systemctl start pivm-containers
  cluster_has /nodes/pve-1/lxc/100/snapshot pre_
  systemctl start pivm-vms
  cluster_has /nodes/pve-1/qemu/211/snapshot pre_
  offer_package 2
  systemctl start pivm-hosts
  has_package 2
}

a_nodes_system_is_changed_by_root_and_compared_by_a_timer() {
  dpkg --remove example
  echo old >/etc/motd
  cat >cluster/nodes.json <<'END'
{"packages": [{"id": "pve-1/example"}],
 "files": [{"id": "pve-1/etc/motd", "text": "new", "mode": 640},
           {"id": "pve-1/etc/systemd/system/example.service", "service": "example",
            "text": "[Service]\nExecStart=sleep infinity\n[Install]\nWantedBy=multi-user.target"}],
 "scripts": [{"id": "pve-1/once", "text": "echo ran >>/root/ran"}]}
END
  confirmed apply nodes
  has_package 2
  systemctl is-enabled example
  systemctl stop example
  systemctl start pivm-drift
  grep example.service /var/log/pivm/pivm.log
  systemctl start example
  confirmed undo
  fails systemctl is-active example
  [[ $(cat /etc/motd /root/ran) == $'old\nran' && $(stat -c %a /etc/motd) == 644 ]]
}

a_file_that_sshd_refuses_goes_back() {
  echo '{"files": [{"id": "pve-1/etc/ssh/sshd_config.d/1.conf", "text": "Nonsense yes"},
                   {"id": "pve-1/etc/motd", "text": "new"}]}' >cluster/nodes.json
  trap 'rm cluster/nodes.json' EXIT
  confirmed apply nodes 2>&1 | grep 'sshd refuses.*as it was before'
  [[ ! -e /etc/ssh/sshd_config.d/1.conf && $(</etc/motd) == old && ! -e /etc/systemd/system/pivm-system-back.timer ]]
}

# The system has no NFS, so a stand-in mounts memory under the share's name.
a_share_is_mounted_unless_its_server_refuses() {
  cat >/usr/sbin/mount.nfs <<'END'
#!/bin/sh
[ "$1" = nas:/good ] || { echo 'mount.nfs: access denied by server' >&2 && exit 32; }
exec mount -i -t tmpfs "$1" "$2"
END
  chmod 755 /usr/sbin/mount.nfs
  trap 'rm cluster/nodes.json' EXIT
  echo '{"mounts": [{"id": "pve-1/mnt/my-nas", "share": "nas:/bad"}],
         "folders": [{"id": "pve-1/mnt/my-nas/films", "owner": "101000:101000"}]}' >cluster/nodes.json
  confirmed apply nodes 2>&1 | tr -s ' \n' ' ' | grep "can't be mounted.*as it was before"
  [[ ! -e /mnt/my-nas ]]
  sed -i s/bad/good/ cluster/nodes.json
  confirmed apply nodes
  [[ $(findmnt -no SOURCE /mnt/my-nas) == nas:/good && $(stat -c %u /mnt/my-nas/films) == 101000 ]]
  confirmed undo
  [[ ! -e /mnt/my-nas && ! -e /etc/lxc/zz-pivm.sh ]]
}

the_rehearsal_timer_restores_a_backup() {
  vzdump 100 --storage local
  systemctl start pivm-rehearse
  has_rehearsed 1
}

the_kit_timer_writes_a_kit() {
  mkdir /srv/kits
  pivm secret init >/dev/null
  sed -i '1a "kit": {"to": "/srv/kits"},' variables.json
  pivm setup --yes --quiet --no-proxmox
  systemctl start pivm-kit
  ls /srv/kits/*
}

the_scheduled_timer_starts_a_plan() {
  local lead at
  qm stop 211
  # On a busy machine, the time may have passed before PIVM reads it.
  for lead in 10 90; do
    at=$((EPOCHSECONDS + lead))
    pivm guest start 211 --yes --at "$(date -d "@$at" '+%F %T')" && break
  done
  cluster_has /nodes/pve-1/qemu/211/status/current '"status":"stopped"'
  while ((EPOCHSECONDS <= at)); do sleep 1; done
  systemctl start pivm-scheduled
  cluster_has /nodes/pve-1/qemu/211/status/current '"status":"running"'
}

the_git_agent_says_why_it_cannot_change_the_firewall() {
  systemctl enable --now pivm-guests.timer
  git init --quiet --initial-branch=main /srv/repository
  cp -r cluster compute network storage ./*.sh /srv/repository/
  (cd /srv/repository && declare_ban 192.0.2.2 && commit)
  rm -rf /var/lib/pivm/firewall-back
  touch /var/lib/pivm/firewall-back
  trap 'rm /var/lib/pivm/firewall-back' EXIT
  systemctl set-environment PIVM_GITOPS_INTERVAL=5s
  pivm gitops enable /srv/repository --yes
  is_reported pivm-gitops 'firewall-back.*File exists'
  pivm gitops status --json | grep 'firewall-back.*File exists'
}

the_git_agent_changes_firewalls_and_guests() {
  (cd /srv/repository && declare_guests 22 && commit)
  eventually has_ended_commit
  is_banned 192.0.2.2
  guests_are_set_up 22
  is_confined pivm-gitops
}

the_git_agent_moves_a_timer() {
  systemctl enable --now pivm-hosts.timer
  trap 'systemctl disable --now pivm-hosts.timer' EXIT
  echo '{"reboot": "never", "schedule": "2099-01-03 02:00"}' >/srv/repository/compute/host/proxmox_autoupdate.json
  (cd /srv/repository && commit)
  eventually sh -c 'systemctl show --property TimersCalendar pivm-hosts.timer | grep 2099-01-03'
  systemctl is-active pivm-hosts.timer
}

the_server_changes_firewalls() {
  systemctl stop pivm-gitops
  (cd /srv/repository && declare_ban 192.0.2.3 && commit)
  pivm setup --yes --quiet --no-proxmox --serve 127.0.0.1:8007
  eventually has_ended_commit
  is_banned 192.0.2.3
  is_confined pivm-serve
}

the_server_updates_its_node() {
  eventually page /login --data user=root@pam --data password=simulated
  offer_package 3
  approve 'do=update-nodes&of=pve-1'
  eventually has_package 3
}

the_server_rehearses_a_backup() {
  approve 'do=rehearse&of=100'
  eventually has_rehearsed 2
}

the_server_changes_its_network() {
  echo '{"nodes": {"pve-1": {"interfaces": [{"iface": "vmbr7", "type": "bridge"}]}}}' \
    >/srv/repository/network/host/proxmox_network_state.json
  (cd /srv/repository && commit)
  eventually has_ended_commit
  approve 'do=apply-network'
  eventually test -e /var/lib/pivm/network-back/armed
  eventually keep_network
  cluster_has /nodes/pve-1/network vmbr7
}

the_server_opens_a_proposal() {
  eventually fails cluster_has /pools pivm-lock
  pct set 220 --memory 768
  eventually propose 220
}

the_timers_take_over_from_git() {
  systemctl stop pivm-serve
  pivm gitops disable --yes 2>&1 | tee /tmp/advice
  fails systemctl is-failed pivm-serve pivm-gitops
  systemctl is-enabled pivm-drift.timer
  systemctl is-active pivm-drift.timer
  fails systemctl is-enabled pivm-guests.timer
  grep -o 'systemctl enable .*' /tmp/advice | sh
  systemctl is-enabled pivm-guests.timer
  fails systemctl is-enabled pivm-images.timer
  [[ -z $(find . -name '*.sh' ! -perm 755) ]]
}

uninstalling_leaves_no_unit() {
  pvesh set /access/acl --path / --users pivm@pve --roles Administrator --delete 1
  ./uninstall.sh --yes >/tmp/words 2>&1
  fails grep 'made stays' /tmp/words
  [[ -z $(find /etc/systemd/system -name 'pivm*') ]]
  fails cluster_has /access/users pivm@pve
}

check a_node_is_set_up
cd /etc/pivm || exit 1
check the_drift_timer_reads_both_nodes
check the_drift_timer_says_what_it_cannot_read
check a_timer_says_why_it_cannot_begin
check the_images_timer_downloads
check the_guests_timer_says_why_it_cannot_change_the_firewall
check the_guests_timer_changes_firewalls_guests_and_pools
check the_guests_timer_works_without_a_token
check the_update_timers_update_guests_and_nodes
check a_nodes_system_is_changed_by_root_and_compared_by_a_timer
check a_file_that_sshd_refuses_goes_back
check a_share_is_mounted_unless_its_server_refuses
check the_rehearsal_timer_restores_a_backup
check the_kit_timer_writes_a_kit
check the_scheduled_timer_starts_a_plan
check the_git_agent_says_why_it_cannot_change_the_firewall
check the_git_agent_changes_firewalls_and_guests
check the_git_agent_moves_a_timer
check the_server_changes_firewalls
check the_server_updates_its_node
check the_server_rehearses_a_backup
check the_server_changes_its_network
check the_server_opens_a_proposal
check the_timers_take_over_from_git
check uninstalling_leaves_no_unit
touch /passed
