#!/usr/bin/env bash
# Boots systemd in a copy of a Debian 13 root in which the package is installed, and has each of
# PIVM's units do its work there (units/checks.sh, unless you name another file in that folder).
#
#   packaging/try-units.sh ROOT [CHECKS]
#
# The system has its own processes, mounts and control group, and no network but its loopback
# interface. Exits with 77 if this machine can't boot one, and with 124 after 45 minutes: on a
# busy machine, its five minutes of work take more than 20.
set -eu
here=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")" && pwd)
# shellcheck source=packaging/root.sh
. "$here/root.sh"
if (($# < 1 || $# > 2)) || [[ ! -x $1/usr/bin/pivm ]]; then
  printf 'Usage: try-units.sh ROOT [CHECKS]\n' >&2
  exit 64
fi

skip() {
  printf 'try-units.sh: skipped: %s\n' "$1"
  exit 77
}
namespaces=(unshare --mount --pid --net --uts --ipc --cgroup --kill-child)
"${namespaces[@]}" true 2>/dev/null || skip 'namespaces cannot be made here'
groups=$(findmnt --noheadings --first-only --types cgroup2 --output TARGET) || skip 'cgroup2 is not mounted'
group=$groups$(sed -n 's/^0:://p' /proc/self/cgroup)/pivm-units-$$
mkdir -- "$group" 2>/dev/null || skip 'no control group can be made here'

work=$(mktemp -d "${TMPDIR:-/tmp}/pivm-units-XXXXXX")
clean() {
  [[ ! -e $group/cgroup.kill ]] || echo 1 >"$group/cgroup.kill"
  for _ in {1..100}; do
    find "$group" -depth -type d -delete 2>/dev/null && break
    sleep 0.2
  done
  rm -rf --one-file-system -- "$work"
}
trap clean EXIT

root=$work/root
cp -a -- "$1" "$root"
cp -r -- "$here/units" "$root/opt/"
inside "$root" apt-get install -y -q --no-install-recommends \
  systemd dbus git curl iproute2 openssh-server >"$work/apt.log" 2>&1 || {
  tail -n 5 "$work/apt.log" >&2
  exit 1
}
cat >"$root/etc/systemd/system/checks.service" <<END
[Unit]
Wants=basic.target dbus.service
After=dbus.service
SuccessAction=exit-force
FailureAction=exit-force

[Service]
Type=oneshot
User=root
ExecStart=/opt/units/${2:-checks.sh}
StandardOutput=append:/checks.log
END

limit=2700
(
  echo "$BASHPID" >"$group/cgroup.procs"
  exec timeout --signal=KILL "$limit" "${namespaces[@]}" "$here/units/boot.sh" "$root" checks.service
) </dev/null >"$work/boot.log" 2>&1 &
booted=$SECONDS
wait $! || true
[[ -e $root/checks.log ]] || skip "systemd does not start here: $(tail -n 1 "$work/boot.log")"
cat "$root/checks.log"
printf 'The system ran for %d s, and used %d s of processor time.\n' $((SECONDS - booted)) \
  $(($(sed -n 's/^usage_usec //p' "$group/cpu.stat") / 1000000))
((SECONDS - booted < limit)) || exit 124
[[ -e $root/passed ]]
