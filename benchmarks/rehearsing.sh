#!/usr/bin/env bash
# Compares pivm rehearse with restoring, starting, checking and destroying the same backups by hand,
# one after the other. Half of the manual work runs before PIVM and half after it, so that a change
# in the machine's load affects both alike. Run it as root on a node that is there for tests.
#   benchmarks/rehearsing.sh TEMPLATE STORAGE BACKUP_STORAGE FIRST_VMID [CONTAINERS]     40
# It needs twice as many free VMIDs as containers, and removes its guests and backups at the end.
# To use the API as an installed PIVM does, set its connection and PIVM_PROXMOX_PMXCFS=/etc/pve.
set -eu

[[ $# -ge 4 ]] || {
  sed -n '2,6s/^# //p' "$0" >&2
  exit 64
}
template=$1 storage=$2 backups=$3 first=$4 count=${5:-40}
last=$((first + count - 1)) copy=$((first + count))
here=$(cd -P -- "$(dirname -- "${BASH_SOURCE[0]}")" && pwd)
pivm=${PIVM:-${here%/*}/pivm}

for vmid in $(seq "$first" $((last + count))); do
  if grep -q "\"$vmid\":" /etc/pve/.vmlist; then
    printf 'The VMID %s is in use.\n' "$vmid" >&2
    exit 1
  fi
done

work=$(mktemp -d)
cd "$work"
export PIVM_SETUP_STATE_DIR=$work/state
touch archives
watcher=
finish() {
  [[ -z $watcher ]] || kill "$watcher"
  for vmid in $(seq "$first" $((last + count))); do
    [[ ! -e /etc/pve/lxc/$vmid.conf ]] || pct destroy "$vmid" --force >/dev/null
  done
  while read -r archive; do rm -f -- "$archive" "${archive%.tar.zst}.log"; done <archives
  rm -rf "$work"
}
trap finish EXIT

mkdir -p compute/guest
echo "{\"rehearsal\": {\"firstVmid\": $copy}}" >variables.json
cat >compute/guest/proxmox_dsc_state.json <<JSON
[{"type": "lxc", "vmid": "$first-$last", "hostname": "bench-{vmid}", "template": "$template",
  "storage": "$storage:1", "memory": 64, "net0": "name=eth0,bridge=vmbr0",
  "node": "${HOSTNAME%%.*}", "state": "stopped", "health": {"command": "true"}}]
JSON
"$pivm" apply --yes --quiet >/dev/null
# shellcheck disable=SC2046 # one word for each VMID
vzdump $(seq "$first" "$last") --storage "$backups" --compress zstd --remove 0 |
  sed -n "s/.*creating vzdump archive '\(.*\)'/\1/p" >archives
"$pivm" rehearse "$first-$last" --dry-run >plan || {
  cat plan >&2
  exit 1
}

by_hand() {
  while read -r archive; do
    pct restore "$copy" "$archive" --storage "$storage" --net0 name=eth0,bridge=vmbr0,link_down=1
    pct start "$copy"
    pct exec "$copy" -- true </dev/null
    pct stop "$copy"
    pct destroy "$copy"
  done < <(sed -n "$1p" archives) >/dev/null
}

# Prints the number of copies twice a second.
watch_copies() {
  while sleep 0.5; do
    copies=0
    for ((vmid = copy; vmid <= last + count; vmid++)); do
      [[ ! -e /etc/pve/lxc/$vmid.conf ]] || copies=$((copies + 1))
    done
    echo "$copies"
  done
}

# NAME COMMAND: adds its seconds and the load average to the file NAME.
measure() {
  local name=$1 began=$SECONDS
  shift
  watch_copies >>"$name.copies" &
  watcher=$!
  "$@"
  kill "$watcher"
  watcher=
  echo "$((SECONDS - began)) $(cut -d' ' -f1 /proc/loadavg)" >>"$name"
}

measure hand by_hand "1,$((count / 2))"
measure pivm "$pivm" rehearse "$first-$last" --yes --quiet
measure hand by_hand "$((count / 2 + 1)),\$"

for name in hand pivm; do
  awk -v name="$name" -v peak="$(sort -n "$name.copies" | tail -n 1)" '{seconds += $1; load = load " " $2}
    END {printf "%s: %.1f min, at most %d GiB in copies; load average%s\n", name, seconds / 60, peak, load}' "$name"
done
awk 'FILENAME == "hand" {hand += $1} FILENAME == "pivm" {pivm = $1} END {printf "ratio: %.2f\n", pivm / hand}' hand pivm
