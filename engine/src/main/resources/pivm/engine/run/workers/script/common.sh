#!/bin/sh
# Brings the system that it runs in up to date by that system's own package manager. PIVM runs it
# in guests and nodes; it needs a POSIX shell and no more than a small system has. Its parts are joined
# to one script: this one, one for each family of package managers, and the upgrade itself.
#
#   probe [pending]             what the system is, whether it was brought up to date within three
#                               hours, why it should be restarted, and how many packages its
#                               lists have newer
#   begin ID WAIT HEALTH TEXT [MODE [SPACE [HELD [COMMAND SECONDS]]]]
#                               starts "run ID" apart from whoever asked, once; TEXT is this script;
#                               MODE is upgrade (guests), dist-upgrade or security (nodes);
#                               COMMAND runs after the packages, for at most SECONDS
#   run ID                      the upgrade itself
#   poll ID LINES [SECONDS]     how far it is: its state, its log from that line on, its result;
#                               it waits so long for the end before it answers
#   services                    the services and Docker containers that run
#   lost SERVICE...             notes that an upgrade has left these down
#   restart                     why it should be restarted; nothing when it should not
#   health COMMAND              what a health check says
#
# The upgrade belongs to nobody's connection: it is a unit of its own, or a session of its own where
# there is no systemd, so that no package manager dies in the middle with the one who started it.
set -u
umask 022
PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
LC_ALL=C
export PATH LC_ALL
home=/var/lib/pivm-patch

# The package manager, by what the system calls itself, else by what it calls itself like.
manager() {
  for id in $(field ID) $(field ID_LIKE); do
    case $id in
      debian | ubuntu) has apt-get && echo apt && return ;;
      alpine) has apk && echo apk && return ;;
      fedora | rhel | centos | rocky | almalinux | ol | amzn)
        for one in dnf yum; do has $one && echo $one && return; done ;;
      arch | archarm) has pacman && echo pacman && return ;;
      opensuse* | suse | sles) has zypper && echo zypper && return ;;
    esac
  done
  echo none
}

# What each family of package managers does in its own way: FAMILY_WHAT.
family() { if [ "$manager" = yum ]; then echo dnf; else echo "$manager"; fi; }

knows() { has "$(family)_$1"; }

# Does it; nothing where the family has no such thing.
own() { ! knows "$1" || "$(family)_$1"; }

probe() {
  echo "os $(field ID)"
  echo "version $(field VERSION_ID)"
  echo "name $(field PRETTY_NAME)"
  manager=$(manager)
  echo "manager $manager"
  lately
  said=$(noted)
  [ -z "$said" ] || echo "restart $said"
  [ "${1:-}" != pending ] || echo "pending $(pending)"
}

# The upgrade that has brought it up to date within three hours.
lately() {
  for one in "$home"/*/result; do
    if [ -n "$(find "$one" -mmin -180 2>/dev/null)" ] &&
      grep -qE '^outcome (upgraded|current)$' "$one"; then
      one=${one%/result}
      echo "lately ${one##*/}"
    fi
  done
}

# By the lists as they are; nothing is fetched, written or waited for.
pending() { ! has timeout || own pending 2>/dev/null | tr -d ' '; }

restart() {
  manager=$(manager)
  said=$(noted)
  [ -n "$said" ] || said=$(own restart)
  [ -z "$said" ] || echo "$said"
}

# Short-lived ones say nothing about the system's health.
services() {
  if [ -d /run/systemd/system ]; then
    systemctl list-units --type=service --state=running --no-legend --plain --no-pager 2>/dev/null |
      awk '{print $1}' | sed 's/\.service$//' |
      grep -vE '^(pivm-(patch|setup)-|user@|session-|apt-daily|dpkg-db-backup|man-db|packagekit|dnf-)'
  elif has rc-status; then
    rc-status -a 2>/dev/null | awk '/\[ *started/ {print $1}' | sort -u
  elif has s6-rc; then
    # s6-rc only knows what it has started; the supervisors know what runs.
    for folder in /run/service/*; do
      case $(s6-svstat "$folder" 2>/dev/null) in up*) echo "${folder##*/}" ;; esac
    done
  fi
  containers "${1-}"
  return 0
}

# Docker's service may run although none of its containers can start. Asking would start a daemon
# that is off. Containers that remove themselves are jobs, and a swarm's task gets a new name each time.
# Those that Docker may not start again by itself end in :manual.
containers() (
  # shellcheck disable=SC2030 # only Docker needs it
  PATH=$PATH:/snap/bin
  { has docker && grep -qsx dockerd /proc/[0-9]*/comm; } || exit 0
  limit=''
  ! has timeout || limit='timeout 20'
  started_containers() {
    $limit docker ps -q --filter status=running | $limit xargs -r docker inspect \
      --format '{{.RestartCount}}@{{.State.StartedAt}} {{.HostConfig.AutoRemove}} {{.Name}} {{.HostConfig.RestartPolicy.Name}}'
  }
  running=$(started_containers)
  # One that keeps crashing runs most of the time, so young ones have to last for a while.
  young=$([ -z "$running" ] || $limit docker ps --format '/{{.Names}} {{.Status}}' | grep ' Up .*second' | tr '\n' ' ')
  if [ -n "$young" ]; then
    sleep 20
    running=$(started_containers | grep -xF "$running")
    # An upgrade isn't to blame for one that has been crashing all along.
    [ "$1" != before ] || running=$(echo "$running" | awk -v young="$young" '$1 + 0 < 3 || !index(young, $3 " ")')
  fi
  echo "$running" | cut -d ' ' -f 2- |
    sed -nE 's/(\.[a-z0-9]{25} .*| always| unless-stopped)$//; s/ (no|on-failure)?$/:manual/; s,^false /,docker:,p'
) 2>/dev/null </dev/null

# A health check may be any command; its last line is what people are told.
health() {
  limit=''
  ! has timeout || limit='timeout 50'
  said=$($limit sh -c "$1" 2>&1 </dev/null)
  code=$?
  echo "health $code $(printf '%s' "$said" | tail -n 1)"
  return $code
}

# Whether a process holds a lock on one of these files. The kernel tells so (proc_locks(5)); what
# programs say of it changes from version to version.
held() {
  for file in "$@"; do
    node=$(stat -c %i "$file" 2>/dev/null) || continue
    ! grep -q ":$node " /proc/locks 2>/dev/null || return 0
  done
  return 1
}

alive() {
  pid=$(cat "$1/pid" 2>/dev/null) || return 1
  [ -r "/proc/$pid/cmdline" ] && tr '\0' ' ' <"/proc/$pid/cmdline" | grep -qF "$1/patch.sh"
}

# Prepared a moment ago, and not begun yet: a run begins by writing down its process.
young() { [ ! -s "$1/pid" ] && [ -n "$(find "$1" -prune -mmin -2 2>/dev/null)" ]; }

yield() {
  rm -rf "${home:?}/$id"
  echo "busy ${1##*/}"
  exit 0
}

# Of several that come at once each has made its folder before it looks at the others', so that one
# of two sees the other. Where both do, the later name gives way, and the earlier waits for that.
take_turn() {
  left=20
  for other in "$home"/*; do
    { [ -d "$other" ] && [ "$other" != "$home/$id" ]; } || continue
    while young "$other"; do
      if [ $left -le 0 ] || expr "x${other##*/}" \< "x$id" >/dev/null; then yield "$other"; fi
      left=$((left - 1))
      sleep 1
    done
    ! alive "$other" || yield "$other"
    rm -rf "$other"
  done
}

begin() {
  id=$1
  shift
  mkdir -p "$home" || exit 1
  # Only one caller makes the folder, so that nothing is started twice.
  if said=$(mkdir "$home/$id" 2>&1); then
    take_turn
    { true >"$home/$id/log" && prepare "$@"; } || {
      rm -rf "${home:?}/$id"
      exit 1
    }
    launch "$home/$id/patch.sh" "$id"
  elif [ ! -d "$home/$id" ]; then
    echo "$said" >&2
    exit 1
  fi
  echo "begun $id"
}

launch() {
  # cloud-init is not done before its scripts are.
  if [ -n "${PIVM_WAITS:-}" ]; then
    /bin/sh "$1" run "$2" >/dev/null 2>&1 </dev/null
    return 0
  fi
  if [ -d /run/systemd/system ] && has systemd-run; then
    # An update command may start its application, which must outlive this unit.
    ends=control-group
    [ ! -s "$home/$2/command" ] || ends=process
    systemd-run --quiet --collect --unit="${home##*/}-$2" --property=KillMode=$ends \
      /bin/sh "$1" run "$2" >/dev/null 2>&1 </dev/null && return
  fi
  if has setsid; then
    setsid /bin/sh "$1" run "$2" >/dev/null 2>&1 </dev/null &
  else
    (trap '' HUP; exec /bin/sh "$1" run "$2") >/dev/null 2>&1 </dev/null &
  fi
}

state() {
  if [ -f "$dir/result" ]; then
    echo ended
  elif [ ! -d "$dir" ]; then
    echo absent
  elif [ ! -s "$dir/pid" ]; then
    # It is on its way, unless whoever launched it was cut off long ago.
    if [ -n "$(find "$dir/patch.sh" -mmin -2 2>/dev/null)" ]; then
      echo running
    else
      echo unstarted
    fi
  elif alive "$dir"; then
    echo running
  elif [ -f "$dir/result" ]; then
    echo ended
  else
    echo died
  fi
}

poll() {
  dir=$home/$1
  left=${3:-0}
  state=$(state)
  while [ "$state" = running ] && [ "$left" -gt 0 ]; do
    sleep 1
    left=$((left - 1))
    state=$(state)
  done
  echo "state $state"
  [ -f "$dir/log" ] && tail -n "+$(($2 + 1))" "$dir/log" | head -n 2000 | sed 's/^/| /'
  [ -f "$dir/result" ] && sed 's/^/= /' "$dir/result"
  return 0
}
