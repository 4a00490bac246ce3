#!/usr/bin/env bash
# Compares pivm guest exec with ssh and pct exec in one container, and with a loop of pct exec and
# Ansible in many. The contenders take turns, so that the machine's load affects them alike.
#   benchmarks/exec.sh root@NODE TEMPLATE STORAGE FIRST_VMID [CONTAINERS [ROUNDS]]     20, 5
# Run it where PIVM is connected to that node, which must be there for tests, and ssh needs no
# password. It removes its containers at the end. Ansible needs paramiko and the connection
# community.proxmox.proxmox_pct_remote; ANSIBLE_CONNECTION_NAME names another, ANSIBLE_KEY a key.
set -eu

[[ $# -ge 4 ]] || {
  sed -n '2,7s/^# //p' "$0" >&2
  exit 64
}
login=$1 template=$2 storage=$3 first=$4 count=${5:-20} rounds=${6:-5}
last=$((first + count - 1))
here=$(cd -P -- "$(dirname -- "${BASH_SOURCE[0]}")" && pwd)
pivm=${PIVM:-${here%/*}/pivm}
connection=${ANSIBLE_CONNECTION_NAME:-community.proxmox.proxmox_pct_remote}

# Logs in anew each time, as PIVM does.
on_node() {
  ssh -n -o BatchMode=yes -o ControlPath=none "$login" "$@"
}

taken=$(on_node cat /etc/pve/.vmlist)
for vmid in $(seq "$first" "$last"); do
  if [[ $taken == *"\"$vmid\":"* ]]; then
    printf 'The VMID %s is in use.\n' "$vmid" >&2
    exit 1
  fi
done

work=$(mktemp -d)
export PIVM_SETUP_STATE_DIR=${PIVM_SETUP_STATE_DIR:-$work/state}
finish() {
  on_node "for vmid in \$(seq $first $last); do
    [ ! -e /etc/pve/lxc/\$vmid.conf ] || pct destroy \$vmid --force >/dev/null; done"
  rm -rf "$work"
}
trap finish EXIT

on_node "set -e; for vmid in \$(seq $first $last); do
  pct create \$vmid $template --hostname bench-\$vmid --rootfs $storage:1 --memory 64 \\
    --unprivileged 1 --start 1 >/dev/null; done"
for vmid in $(seq "$first" "$last"); do
  echo "bench-$vmid ansible_host=${login#*@} ansible_user=${login%@*} proxmox_vmid=$vmid" \
    "ansible_connection=$connection ${ANSIBLE_KEY:+ansible_private_key_file=$ANSIBLE_KEY}"
done >"$work/hosts"

one_by_ssh() { on_node pct exec "$first" -- hostname; }
one_by_pivm() { "$pivm" guest exec "$first" --no-snapshot --yes -- hostname; }
all_by_loop() { on_node "set -e; for vmid in \$(seq $first $last); do pct exec \$vmid -- hostname; done"; }
all_by_pivm() { "$pivm" guest exec "$first-$last" --no-snapshot --yes -- hostname; }
# The module raw is Ansible's fastest, and needs no Python in the containers.
all_by_ansible() { ansible all -i "$work/hosts" --forks 8 -m raw -a hostname; }

# NAME CONTAINERS: adds the milliseconds to the file NAME, if that many containers have answered.
measure() {
  local began=${EPOCHREALTIME/[.,]/}
  "$1" </dev/null >"$work/said" 2>&1 || true
  echo $(((${EPOCHREALTIME/[.,]/} - began) / 1000)) >>"$work/$1"
  if [[ $(grep -cE '^( +\| )?bench-[0-9]+\s*$' "$work/said") != "$2" ]]; then
    printf '%s has failed:\n' "$1" >&2
    cat "$work/said" >&2
    exit 1
  fi
}

median() {
  sort -n "$work/$1" | sed -n "$((($(wc -l <"$work/$1") + 1) / 2))p"
}

others=(all_by_loop)
if ansible-doc -t connection "$connection" 2>/dev/null </dev/null | grep -q proxmox_vmid; then
  others+=(all_by_ansible)
else
  echo "Ansible is left out: $connection isn't installed."
fi

# The first command also waits for Proxmox to list the new containers.
"$pivm" guest exec "$first-$last" --no-snapshot --yes -- true </dev/null >/dev/null
for _ in $(seq "$rounds"); do
  for name in one_by_ssh one_by_pivm; do measure "$name" 1; done
  for name in "${others[@]}" all_by_pivm; do measure "$name" "$count"; done
done

for name in one_by_ssh one_by_pivm "${others[@]}" all_by_pivm; do
  echo "${name//_/ }: $(median "$name") ms"
done
awk -v own="$(median one_by_pivm)" -v other="$(median one_by_ssh)" \
  'BEGIN {printf "one container: %.2f x the time of ssh and pct exec (limit: 1.2)\n", own / other}'
for name in "${others[@]}"; do
  awk -v own="$(median all_by_pivm)" -v other="$(median "$name")" -v name="${name##*_}" -v count="$count" \
    'BEGIN {printf "%d containers: %.1f x as fast as %s (limit: 5)\n", count, other / own, name}'
done
echo "load average: $(cut -d' ' -f1 /proc/loadavg)"
