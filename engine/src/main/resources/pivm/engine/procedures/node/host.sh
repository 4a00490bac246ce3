#!/bin/sh
# Looks at a Proxmox VE node, and saves it, before it is brought up to date. PIVM runs it as root.
#
#   look                    what the node is
#   facts                   the same, what would be upgraded, what would be in the way
#   refresh WAIT            reads the package lists again
#   archive FOLDER NAME     /etc, the cluster's database and the list of packages, checked readable;
#                           with a third word, a root on ZFS gets no snapshot
#   tidy                    removes the root's older snapshots, but for the last one
#   state                   whether it has restarted, and what of its services failed
#   check COMMAND           what a health check says
#   maintenance VERB NODE       enable or disable HA maintenance; HA does it at its next round
#   onboot COMMAND          has a shell run COMMAND when the node has started
#   offboot                 takes that back
set -u
umask 077
PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
LC_ALL=C
export PATH LC_ALL
again=/var/lib/pivm/continue.sh
units=/etc/systemd/system
goes_on=pivm-continue.service

has() { command -v "$1" >/dev/null 2>&1; }

# Whether a process holds a lock on one of these files (proc_locks(5)).
held() {
  for file in "$@"; do
    node=$(stat -c %i "$file" 2>/dev/null) || continue
    ! grep -q ":$node " /proc/locks 2>/dev/null || return 0
  done
  return 1
}

free() { df -Pk "$1" 2>/dev/null | awk 'NR == 2 {print $4}'; }

state() {
  echo "boot $(cat /proc/sys/kernel/random/boot_id)"
  echo "uptime $(cut -d. -f1 /proc/uptime)"
  echo "kernel $(uname -r)"
  [ "$(systemctl is-system-running 2>/dev/null)" != stopping ] || echo 'stopping yes'
  systemctl list-units --failed --no-legend --plain --no-pager 2>/dev/null | awk '{print "failed", $1}'
}

# The kernel that the next start would take, where that is another one than runs.
kernel() {
  pinned=$(cat /etc/kernel/proxmox-boot-pin 2>/dev/null | head -n 1)
  newest=${pinned:-$(ls /boot 2>/dev/null | sed -n 's/^vmlinuz-//p' | sort -V | tail -n 1)}
  [ -z "$newest" ] || [ "$newest" = "$(uname -r)" ] || echo "reboot the kernel $newest"
}

# Reads what apt would do.
upgrades() {
  awk '
    $1 == "Inst" {
      from = "-"; to = $3
      if (substr($3, 1, 1) == "[") {from = substr($3, 2, length($3) - 2); to = $4}
      sub(/^\(/, "", to)
      print "upgrade", $2, from, to, (tolower($0) ~ /-security|debian-security/ ? "security" : "other")
    }
    $1 == "Remv" {print "remove", $2}'
}

look() {
  state
  [ ! -e /run/reboot-required ] || echo "reboot $(sort -u /run/reboot-required.pkgs 2>/dev/null | tr '\n' ' ')"
  kernel
  echo "free-root $(free /)"
  ! mountpoint -q /boot 2>/dev/null || echo "free-boot $(free /boot)"
  # In the middle of another's work it looks unfinished.
  held /var/lib/dpkg/lock-frontend /var/lib/dpkg/lock ||
    ! dpkg --audit 2>/dev/null | grep -q . || echo 'unfinished dpkg'
  apt-mark showhold 2>/dev/null | sed 's/^/held /'
  [ ! -e /etc/network/interfaces.new ] || echo 'pending network'
  ! grep -qs "^boot:[^ ]* $(cat /proc/sys/kernel/random/boot_id) " /var/lib/pivm/system/record ||
    echo 'kernel-settings changed'
  systemctl list-units --type=service --state=running --no-legend --plain --no-pager 2>/dev/null |
    awk '{print "service", $1}' | sed 's/\.service$//'
  root=$(findmnt -n -o FSTYPE,SOURCE / 2>/dev/null)
  case $root in zfs*) echo "zfs ${root##* }" ;; esac
  # Its votes are expected also while its service is down, when Proxmox does not tell of it.
  sed -n '/^[[:space:]]*device[[:space:]]*{/,$ {/^[[:space:]]*algorithm:/ {s/.*:[[:space:]]*/qdevice /p; q}}' \
    /etc/pve/corosync.conf 2>/dev/null
  if grep -rqs '^[^#]*enterprise.proxmox.com' /etc/apt/sources.list /etc/apt/sources.list.d; then
    echo 'repository enterprise'
  fi
}

facts() {
  look
  # A dpkg that was left unfinished is told by the look, and is why apt can't tell more.
  said=$(apt-get -s dist-upgrade 2>&1 </dev/null) || dpkg --audit 2>/dev/null | grep -q . ||
    lost "apt can't tell what it would do: $(printf '%s\n' "$said" | grep '^E:' | head -n 1)"
  said=$(printf '%s\n' "$said" | upgrades)
  for one in $(printf '%s\n' "$said" | awk '$1 == "remove" {print $2}'); do
    [ "$(dpkg-query -W -f '${Essential}' "$one" 2>/dev/null)" != yes ] || echo "essential $one"
  done
  printf '%s\n' "$said"
  echo 'end'
}

refresh() {
  deadline=$(($(date +%s) + $1))
  while :; do
    said=$(apt-get -q -o APT::Update::Error-Mode=any update 2>&1 </dev/null) && break
    held /var/lib/apt/lists/lock || printf '%s' "$said" | grep -qiE 'could not get lock|unable to lock' || {
      printf '%s\n' "$said" | grep -E '^(E|W):' | tail -n 1
      exit 1
    }
    [ "$(date +%s)" -lt "$deadline" ] || {
      echo 'another process holds the lock of the package lists'
      exit 1
    }
    sleep 5
  done
}

lost() {
  echo "$*"
  exit 1
}

# FROM TO: copies a database with its log. The two fit together unless a checkpoint came between,
# which changes the database or the log's header. SQLite ignores a log's unfinished end.
copied() {
  rm -f "$2-wal" "$2-shm"
  cp "$1" "$2" || return 1
  [ ! -e "$1-wal" ] || { cp "$1-wal" "$2-wal" && cmp -s -n 32 "$1-wal" "$2-wal"; } || return 1
  cmp -s "$1" "$2"
}

# SQLite must only open the copy. pmxcfs forks after opening the database (pve-cluster,
# src/pmxcfs/pmxcfs.c), and so holds no lock on it. Another program takes itself for the last user,
# and deletes the log that pmxcfs goes on writing to: a power cut then loses the later changes.
database() {
  source=/var/lib/pve-cluster/config.db
  copy=$1/config.db
  [ -f $source ] || return 0
  for left in 4 3 2 1 0; do
    ! copied $source "$copy" || break
    [ $left -gt 0 ] || lost 'the cluster database could not be copied'
    sleep 1
  done
  # Closing the copy merges its log into it.
  if has sqlite3; then
    said=$(sqlite3 "$copy" 'PRAGMA integrity_check')
  elif has python3; then
    said=$(python3 - "$copy" <<'END'
import sqlite3, sys
copy = sqlite3.connect(sys.argv[1])
print(copy.execute("PRAGMA integrity_check").fetchone()[0])
copy.close()
END
    )
  elif has perl; then
    said=$(perl -MDBI -e '
      my $copy = DBI->connect("dbi:SQLite:dbname=$ARGV[0]", "", "", {RaiseError => 1});
      print $copy->selectrow_array("PRAGMA integrity_check");' "$copy")
  else
    lost 'nothing here can check the cluster database: install sqlite3'
  fi
  [ "${said:-}" = ok ] || lost "the copy of the cluster database is not sound: ${said:-it could not be made}"
}

archive() {
  folder=$1/$2
  mkdir -p "$folder" || lost "$folder can't be made"
  root=$(findmnt -n -o FSTYPE,SOURCE / 2>/dev/null)
  case ${3:-$root} in
    zfs*)
      zfs snapshot "${root##* }@pivm-$2" 2>/dev/null || zfs list -t snapshot "${root##* }@pivm-$2" >/dev/null 2>&1 ||
        lost "the root file system ${root##* } could not be given a snapshot"
      echo "snapshot ${root##* }@pivm-$2"
      ;;
  esac
  # A file that changes while it is read is told by 1, and is no harm.
  tar -C / -czf "$folder/etc.tar.gz" --exclude=etc/pve etc 2>/dev/null || [ $? -eq 1 ] || lost '/etc could not be archived'
  tar -tzf "$folder/etc.tar.gz" >/dev/null 2>&1 || lost 'the archive of /etc is not readable'
  if [ -d /etc/pve/nodes ]; then
    tar -C / -czf "$folder/pve.tar.gz" etc/pve 2>/dev/null || [ $? -eq 1 ] || lost '/etc/pve could not be archived'
  fi
  database "$folder"
  dpkg-query -W -f '${db:Status-Abbrev} ${binary:Package} ${Version}\n' >"$folder/packages" || lost 'the list of packages could not be kept'
  [ -s "$folder/packages" ] || lost 'the list of packages is empty'
  for file in "$folder"/*; do
    echo "kept $file $(wc -c <"$file" | tr -d ' ')"
  done
  # The last five are enough.
  ls -1d "$1"/*/ 2>/dev/null | sort -r | tail -n +6 | while read -r old; do rm -rf "$old"; done
}

check() {
  said=$(sh -c "$1" 2>&1 </dev/null)
  code=$?
  echo "health $code $(printf '%s' "$said" | tail -n 1)"
  exit $code
}

maintenance() { ha-manager crm-command node-maintenance "$1" "$2"; }

# Only those that were taken here, by name. One that a clone or a hold needs stays.
tidy() {
  root=$(findmnt -n -o FSTYPE,SOURCE / 2>/dev/null)
  case $root in
    zfs*) root=${root##* } ;;
    *) return 0 ;;
  esac
  zfs list -H -d 1 -t snapshot -o name "$root" 2>/dev/null |
    grep -E "^$root@pivm-[0-9]{8}-[0-9]{6}\$" | sort -r | tail -n +2 |
    while read -r old; do
      if zfs destroy "$old" 2>/dev/null; then echo "removed $old"; else echo "still needed $old"; fi
    done
}

onboot() {
  mkdir -p "${again%/*}" && printf '%s\n' "$1" >"$again" || lost "$again can't be written"
  # A masked unit is a link to /dev/null, whose mode chmod would change.
  (umask 022 && cat >$units/$goes_on) <<END
[Unit]
Description=PIVM goes on with the update that this node was restarted for
After=network-online.target pve-cluster.service pveproxy.service corosync.service
Wants=network-online.target

[Service]
Type=oneshot
Environment=PIVM_ACTOR=timer:pivm-continue.service
ExecStartPre=-/usr/bin/timeout 600 /bin/sh -c 'while grep -qs "quorate.: 0" /etc/pve/.members; do sleep 2; done'
ExecStart=/bin/sh $again
ExecStopPost=/bin/sh -c '[ -e $again ] || { rm -f $units/$goes_on; systemctl --no-block daemon-reload; }'
TimeoutStartSec=infinity

[Install]
WantedBy=multi-user.target
END
  systemctl daemon-reload && systemctl enable $goes_on >/dev/null 2>&1
}

# A unit whose file is gone loses its type and its time limit when systemd reads its units again, and
# is ended for having taken too long. So one that runs, and with it who asks this, takes its file
# away itself when it ends.
offboot() {
  rm -f "$again" $units/multi-user.target.wants/$goes_on
  [ -e $units/$goes_on ] || exit 0
  case $(systemctl is-active $goes_on 2>/dev/null) in
    active | activating | deactivating) exit 0 ;;
  esac
  rm -f $units/$goes_on
  systemctl daemon-reload
}

verb=$1
shift
case $verb in
  look | facts | refresh | archive | tidy | state | check | maintenance | onboot | offboot) "$verb" "$@" ;;
  *)
    echo "no such verb: $verb" >&2
    exit 64
    ;;
esac
