# Removes from a future template what each of its clones must have for itself. It can be repeated.
#
#   VMID lxc|qemu [ROOT]    prints: sealed, waits, unfinished, or failed and a reason

set -e
root=${3:-}
PATH=$root/usr/local/sbin:$root/usr/local/bin:$root/usr/sbin:$root/usr/bin:$PATH

answer() {
  echo "$*"
  exit 0
}

# The names end in a time. Those with another VMID came from the guest's own template.
for setup in "$root/var/lib/pivm-setup/$1-"*; do last=$setup; done
grep -qsx 'outcome done' "$last/result" || answer unfinished

# Proxmox only makes a container's host keys when it unpacks an archive, not when it clones.
renew_keys_at_boot() {
  if [ -d "$root/run/systemd/system" ]; then
    units=$root/etc/systemd/system
    mkdir -p "$units/multi-user.target.wants"
    cat >"$units/pivm-host-keys.service" <<UNIT
[Unit]
Description=Create missing ssh host keys
ConditionPathExistsGlob=!/etc/ssh/ssh_host_*_key
Before=ssh.service sshd.service
After=sshd-keygen.service sshd-keygen.target sshdgenkeys.service

[Service]
Type=oneshot
ExecStart=/usr/bin/ssh-keygen -A

[Install]
WantedBy=multi-user.target
UNIT
    ln -sf ../pivm-host-keys.service "$units/multi-user.target.wants/"
  elif [ -f "$root/etc/default/ssh" ]; then
    grep -qx 'ssh-keygen -A' "$root/etc/default/ssh" ||
      printf '\nssh-keygen -A\n' >>"$root/etc/default/ssh"
  elif ! grep -qs ssh-keygen "$root/etc/init.d/sshd" "$root/etc/sv/sshd/run"; then
    answer "failed nothing in it would create host keys at a clone's start; have its setup arrange that, and delete /etc/ssh/ssh_host_*"
  fi
}

if [ "$2" = qemu ]; then
  if ! command -v cloud-init >/dev/null || [ -e "$root/etc/cloud/cloud-init.disabled" ]; then
    answer 'failed its clones need cloud-init for their host keys, which its setup has removed or disabled'
  fi
  case $(cloud-init status 2>/dev/null) in *'status: running'*) answer waits ;; esac
  # This also deletes its copy of the setup script.
  cloud-init clean --logs >&2
elif [ -x "$root/usr/sbin/sshd" ] && ls "$root"/etc/ssh/ssh_host_*_key >/dev/null 2>&1; then
  renew_keys_at_boot
fi
rm -f "$root"/etc/ssh/ssh_host_*_key "$root"/etc/ssh/ssh_host_*_key.pub

# With an empty file, systemd makes an id but doesn't repeat its first boot (machine-id(5)).
if [ -d "$root/run/systemd/system" ]; then
  umount "$root/etc/machine-id" 2>/dev/null || true
  : >"$root/etc/machine-id"
else
  rm -f "$root/etc/machine-id"
fi
[ -L "$root/var/lib/dbus/machine-id" ] || rm -f "$root/var/lib/dbus/machine-id"

# DHCP servers recognise a client by these.
rm -f "$root"/var/lib/dhcp/dhclient*.leases "$root/var/lib/dhcpcd/duid"
sync "$root/etc"
answer sealed
