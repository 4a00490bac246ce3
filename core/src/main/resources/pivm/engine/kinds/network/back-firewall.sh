# The variant for a firewall: "arm SECONDS ID FILE" saves a file below /etc/pve.
# shellcheck disable=SC2034,SC2154 # It shares its variables with the script that it is joined with.
#
# All nodes share that file, and each has a timer. The mark says that the change is still open: the
# first node to confirm or revert removes it, so that no other node restores an outdated file.
retry=3
pve=$root/etc/pve
mark=$pve/priv/pivm-firewall-back

ordering() {
  echo "After=pve-cluster.service pve-firewall.service proxmox-firewall.service"
  echo "StartLimitIntervalSec=0"
}

is_open() {
  [ -s "$dir/$1" ] && cmp -s "$dir/$1" "$mark"
}

is_waiting() {
  is_open armed || [ -e "$dir/reverting" ]
}

save() {
  rm -f "$dir/armed" "$dir/saved"
  echo "$pve/$3" | write "$dir/file" || give_up "no place in $dir"
  [ ! -e "$pve/$3" ] || write "$dir/saved" <"$pve/$3" || give_up "$pve/$3 can't be saved"
  echo "$2" | share "$mark" || give_up "$pve is read-only"
}

is_saved() {
  file=$(cat "$dir/file")
  if [ -e "$dir/saved" ]; then cmp -s "$dir/saved" "$file"; else [ ! -e "$file" ]; fi
}

# While the nodes are losing each other, a write hangs.
share() {
  timeout -s KILL 5 sh -c 'cat >"$1.tmp.$$" && mv -f "$1.tmp.$$" "$1"' sh "$1"
}

remove() {
  timeout -s KILL 5 rm -f "$1"
}

keep() {
  if is_open confirmed && ! remove "$mark"; then
    mv -f confirmed armed
    fail "$pve is read-only"
  fi
}

put_back() {
  is_saved && return
  [ ! -e "$file" ] || write failed <"$file"
  if [ -e saved ]; then share "$file" <saved; else remove "$file"; fi
}

# Without quorum the file is read-only, and the new rules may be what keeps the nodes apart.
restore() {
  [ -d "$pve/priv" ] || fail "$pve is not mounted"
  if is_open reverting; then
    if ! put_back || ! remove "$mark"; then
      is_saved || stop_filtering
      fail "$pve is read-only; the file is put back when the node has quorum"
    fi
    say "$file was put back: the change was not confirmed"
  fi
  if [ -e stopped ]; then
    xargs systemctl --no-block start <stopped || fail "the firewall does not start"
    rm -f stopped
  fi
  mv -f reverting reverted
}

stop_filtering() {
  for service in pve-firewall.service proxmox-firewall.service; do
    if systemctl --quiet is-active "$service"; then
      echo "$service" >>stopped
      systemctl --no-block stop "$service"
      say "$service is stopped until the node has quorum"
    fi
  done
}
