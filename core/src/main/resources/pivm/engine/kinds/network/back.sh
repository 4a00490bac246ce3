#!/bin/sh
# The way back of a network change: puts /etc/network/interfaces back as it was, unless the change
# is confirmed in time. PIVM writes it to a node before it has the network reloaded there, and it
# removes itself when it is done. It needs a shell and systemd; nothing of PIVM has to run.
#
#   arm SECONDS ID   saves the file and starts the time
#   extend SECONDS ID  starts the time again
#   check ID         whether everything is in place
#   run              what systemd calls: at boot, and when the time is over
#   now              goes back at once
#   confirm ID       the change stays
#   earlier          prints the interfaces of before the last confirmed change, as Proxmox reads them
#   restage          writes the file of before the last confirmed change as pending
#   unstage          takes that back; leaves anything else that is pending
#   status           what is going on, as NAME=VALUE lines
#
# Who is first to rename "armed" decides: "confirmed" keeps the change, "reverting" takes it back.
set -u
umask 077
what=network
retry=20
patience=180
root=${PIVM_ROOT-}
uptime=${PIVM_UPTIME:-/proc/uptime}
dir=$root/var/lib/pivm/$what-back
net=$root/etc/network
units=$root/etc/systemd/system
stamps=$root/run/pivm-$what-back
unit=pivm-$what-back

say() {
  echo "$*"
  logger -t "$unit" -- "$*" 2>/dev/null || true
}

fail() {
  echo "$*" >&2
  exit 1
}

# Hundredths of a second since boot: no change of the clock moves it.
ticks() {
  read -r up rest <"$uptime"
  whole=${up%.*}
  part=${up#*.}
  echo "$whole${part%"${part#??}"}"
}

# A copy is whole or not there.
copy() {
  cp -p "$1" "$2.part" && sync "$2.part" && mv -f "$2.part" "$2" && sync "$(dirname "$2")"
}

write() {
  cat >"$1.part" && sync "$1.part" && mv -f "$1.part" "$1"
}

ordering() {
  cat <<END
DefaultDependencies=no
RequiresMountsFor=/var/lib/pivm/$what-back /etc/network
After=local-fs.target pvenetcommit.service
Before=network-pre.target ifupdown2-pre.service networking.service shutdown.target
Conflicts=shutdown.target
END
}

is_waiting() {
  [ -e "$dir/armed" ] || [ -e "$dir/reverting" ]
}

save() {
  copy "$net/interfaces" "$dir/saved" || give_up "$net/interfaces can't be saved"
}

is_saved() {
  cmp -s "$dir/saved" "$net/interfaces"
}

keep() {
  cp -p saved previous.part && mv -f previous.part previous
}

write_units() {
  write "$units/$unit.service" <<END
[Unit]
Description=Take a $what change back unless it is confirmed
$(ordering)
ConditionPathExists=/var/lib/pivm/$what-back/back.sh

[Service]
Type=oneshot
ExecStart=/bin/sh /var/lib/pivm/$what-back/back.sh run
TimeoutStartSec=$patience
Restart=on-failure
RestartSec=5

[Install]
WantedBy=multi-user.target
END
  write "$units/$unit.timer" <<END
[Unit]
Description=Time to confirm a $what change

[Timer]
OnActiveSec=${1}s
OnUnitInactiveSec=${retry}s
AccuracySec=500ms

[Install]
WantedBy=timers.target
END
  # Read by everybody, as units are.
  chmod 644 "$units/$unit.service" "$units/$unit.timer"
}

# Locks the folder until the script ends, after waiting for at most $1 seconds. The timer can fire at
# any time, and would clean up a way back that is being armed or whose confirmation may still fail.
lock() {
  exec 9<"$dir"
  flock -w "$1" 9
}

# What was begun is taken back: nothing is armed and nothing is left.
give_up() {
  rm -f "$dir/armed"
  clean
  fail "$*"
}

arm() {
  seconds=$1
  id=$2
  mkdir -p "$dir" "$stamps" "$units" || fail "$dir can't be made"
  if ! lock 10 || is_waiting; then
    fail "another $what change waits here to be confirmed"
  fi
  rm -f "$dir/confirmed" "$dir/reverted" "$dir/touched" "$dir/failed" "$dir/returning"
  # If a return to the earlier file is itself taken back, it can be asked for again.
  ! cmp -s "$dir/previous" "$net/interfaces.new" || : >"$dir/returning"
  save "$@"
  write_units "$seconds" || give_up "the units can't be written to $units"
  systemctl daemon-reload || give_up "systemd does not read its units"
  systemctl --quiet enable "$unit.service" "$unit.timer" || give_up "the units can't be enabled"
  rm -f "$stamps"/*
  start_time "$seconds" "$id" || give_up "no place in $stamps"
  # The timer runs before anything is armed, so nothing is ever armed without it.
  systemctl restart "$unit.timer" || give_up "the timer does not start"
  echo "$id" | write "$dir/armed" || give_up "no place in $dir"
  sync "$dir"
  (check "$id") || give_up "the $what is left alone"
}

start_time() {
  echo "$(($(ticks) + $1 * 100 - 50))" | write "$stamps/$2"
}

extend() {
  [ "$(cat "$dir/armed" 2>/dev/null)" = "$2" ] || fail "$(outcome)"
  start_time "$1" "$2"
}

check() {
  [ "$(cat "$dir/armed" 2>/dev/null)" = "$1" ] || fail "the way back is not armed"
  is_saved || fail "the saved file is not the one in use"
  [ -s "$dir/back.sh" ] || fail "$dir/back.sh is not there"
  [ -e "$stamps/$1" ] || fail "the time is not kept"
  for one in "$unit.service" "$unit.timer"; do
    systemctl --quiet is-enabled "$one" || fail "$one is not enabled"
  done
  systemctl --quiet is-active "$unit.timer" || fail "$unit.timer does not run"
  status
}

# Whether the time is not over; after a reboot it is, and there is no stamp.
has_time() {
  stamp=$stamps/$(cat "$dir/armed" 2>/dev/null)
  [ -f "$stamp" ] && [ "$(ticks)" -lt "$(cat "$stamp")" ]
}

early() {
  has_time
}

run() {
  cd "$dir" 2>/dev/null || exit 0
  case $1 in
    run) lock 0 || exit 0 ;; # The timer fires again.
    now) lock 10 || true ;;
  esac
  if [ -e armed ]; then
    if [ "$1" = run ] && early; then
      exit 0
    fi
    mv armed reverting 2>/dev/null
    [ ! -e armed ] || fail "$dir is not writable"
  fi
  if [ -e reverting ]; then
    # A daemon that this starts, such as dhclient, must not inherit the lock.
    restore 9<&-
  fi
  clean
}

restore() {
  if [ ! -s saved ]; then
    say "the saved network configuration is gone; $net/interfaces is left as it is"
  elif ! cmp -s saved "$net/interfaces"; then
    [ -e failed ] || copy "$net/interfaces" failed || true
    : >touched
    copy saved "$net/interfaces" || fail "$net/interfaces can't be put back"
  fi
  if [ -e touched ]; then
    reload
    say "the network configuration was put back: the change was not confirmed"
  fi
  mv -f reverting reverted
  rm -f touched
}

# At boot the network comes up with the right file by itself, right after this.
reload() {
  if [ -e "$stamps/$(cat reverting)" ] || systemctl --quiet is-active networking.service; then
    # A restart of networking would cut off every guest, so a second try is all.
    timeout 100 ifreload -a || timeout 60 ifreload -a || say "ifreload -a ended with errors"
  fi
}

confirm() {
  cd "$dir" 2>/dev/null || fail "no $what change waits to be confirmed"
  lock 10 || true
  [ "$(cat armed 2>/dev/null)" = "$1" ] || fail "$(outcome)"
  mv armed confirmed 2>/dev/null || fail "$(outcome)"
  keep 9<&- # A write that hangs without quorum can outlive the script.
  say "the $what change was confirmed"
  clean
}

may_return() {
  [ -s "$dir/previous" ] || fail "no earlier network configuration is kept here"
  [ ! -e "$net/interfaces.new" ] || fail "changes wait to be applied here; apply or revert them first"
}

# Nothing is written: only this command sees the earlier file in the place of the one in use.
earlier() {
  may_return
  ! diff -b -q "$dir/previous" "$net/interfaces" >/dev/null || fail "it is already as it was before the last change"
  unshare --mount sh -c 'mount --bind "$1" "$2" && exec pvesh get /nodes/localhost/network --output-format json' \
    sh "$dir/previous" "$net/interfaces"
}

restage() {
  may_return
  cp -p "$dir/previous" "$net/interfaces.new.part" && mv -f "$net/interfaces.new.part" "$net/interfaces.new"
}

unstage() {
  [ ! -e "$net/interfaces.new" ] || ! cmp -s "$dir/previous" "$net/interfaces.new" || rm -f "$net/interfaces.new"
}

outcome() {
  if [ -e "$dir/reverted" ] || [ -e "$dir/reverting" ]; then
    echo "the time is over: the $what configuration was put back"
  elif [ -e "$dir/confirmed" ]; then
    echo "the $what change was confirmed already"
  elif [ -e "$dir/armed" ]; then
    echo "another $what change waits to be confirmed"
  else
    echo "no $what change waits to be confirmed"
  fi
}

# Leaves what tells how it ended: confirmed or reverted, and the files of before.
clean() {
  systemctl --no-block stop "$unit.timer" 2>/dev/null
  rm -f "$units/$unit.service" "$units/$unit.timer"
  rm -f "$units/multi-user.target.wants/$unit.service" "$units/timers.target.wants/$unit.timer"
  rm -rf "$stamps"
  rm -f "$dir/saved" "$dir/back.sh" "$dir"/*.part
  # While the node boots, systemd is not told to read everything again.
  if systemctl --quiet is-active networking.service; then
    systemctl --no-block daemon-reload
  fi
}

status() {
  for state in armed reverting reverted confirmed; do
    if [ -e "$dir/$state" ]; then
      echo "state=$state"
      echo "id=$(cat "$dir/$state")"
      if [ "$state" = armed ] && [ -e "$stamps/$(cat "$dir/armed")" ]; then
        left=$((($(cat "$stamps/$(cat "$dir/armed")") - $(ticks)) / 100))
        [ "$left" -gt 0 ] || left=0
        echo "left=$left"
      fi
      if [ "$state" = reverted ] && [ -e "$dir/returning" ]; then
        echo "returning=1"
      fi
      return 0
    fi
  done
  echo "state=none"
}

# A variant's own functions go here.

case ${1-} in
  arm | extend | check | confirm | earlier | restage | unstage | status) verb=$1 && shift && "$verb" "$@" ;;
  run | now) run "$1" ;;
  *) fail "use arm, extend, check, run, now, confirm, earlier, restage, unstage or status" ;;
esac
