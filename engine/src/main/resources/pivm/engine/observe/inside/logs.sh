# Finds and reads logs, for a look at a guest and for its own sake. Nothing here writes a file.
PATH=$PATH:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/snap/bin
LC_ALL=C
export PATH LC_ALL
exec 2>/dev/null </dev/null

init=none
if [ -d /run/systemd/system ]; then
  init=systemd
elif has rc-status && [ -d /run/openrc ]; then
  init=openrc
elif has s6-rc; then
  init=s6
fi

# SECONDS COMMAND...
# BusyBox's timeout leaves an orphan, which would stay a zombie where an application is process 1.
if timeout --version >/dev/null || { has timeout && [ $init != none ]; }; then
  limited() { timeout -s KILL "$@"; }
else
  limited() { shift && "$@"; }
fi

# Asking would start a daemon that is off.
has_docker() { has docker && grep -qsx dockerd /proc/[0-9]*/comm; }

# SECONDS
ago() { date -d "@$(($(date +%s) - $1))" '+%Y-%m-%d %H:%M:%S'; }

# SECONDS: drops older lines. A line without a time belongs to the one before it.
younger() {
  awk -v since="$(ago "$1")" -v now="$(ago -86400)" '
    {
      at = ""
      if (match($0, /^[A-Z][a-z][a-z] [ 0-9][0-9] [0-9][0-9]:[0-9][0-9]:[0-9][0-9]/)) {
        at = sprintf("-%02d-%02d %s", (index("JanFebMarAprMayJunJulAugSepOctNovDec", $1) + 2) / 3, $2, $3)
        at = (substr(now, 1, 4) at > now ? substr(now, 1, 4) - 1 : substr(now, 1, 4)) at
      } else if (match(substr($0, 1, 30), /20[0-9][0-9].[01][0-9].[0-3][0-9][T ][0-9][0-9]:[0-9][0-9]:[0-9][0-9]/)) {
        at = substr($0, RSTART, RLENGTH)
        gsub("/", "-", at)
        sub("T", " ", at)
      }
      if (at != "") old = at < since
    }
    !old'
}

# SECONDS PATH...: the files that were written lately. A link may lead to a secret, so it doesn't count.
written() {
  minutes=$(($1 / 60 + 1))
  shift
  find "$@" -maxdepth 1 -type f -mmin "-$minutes" \( -name '*log' -o -name '*.err' -o -name messages \) \
    ! -name '*access*' | head -n 4
}

# SECONDS LINES, with the files' names as input
file_ends() {
  while IFS= read -r file; do
    tail -c 2000000 "$file" | younger "$1" | tail -n "$2"
  done
}

# SECONDS LINES NAME: the files that a service writes by itself
own_files() {
  short=${3%.service}
  short=${short%@*}
  short=${short%-server}
  written "$1" "/var/log/$short" "/var/log/$short.log" "/var/log/$short.err" | file_ends "$1" "$2"
}

# SECONDS LINES [NAME]
syslog() {
  written "$1" /var/log/messages /var/log/syslog | head -n 1 | file_ends "$1" 50000 |
    grep -iF -e "${3-}" | tail -n "$2"
}

# SECONDS LINES [OPTION...]
# With --since, journalctl before version 254 prints the first lines of the period instead of the last.
journal() {
  since=$1 lines=$2
  shift 2
  limited 20 journalctl -q --no-pager -n "$lines" "$@" | younger "$since"
}

# SECONDS LINES [NAME]: the first line says where the others are from.
logs() {
  name=${3-}
  if [ -z "$name" ] && [ $init = systemd ]; then
    echo journal
    journal "$1" "$2" -o short-iso
  elif [ -z "$name" ]; then
    if [ -f /var/log/messages ] || [ -f /var/log/syslog ]; then echo files; else echo none; fi
    syslog "$1" "$2"
  elif [ $init = systemd ] && [ "$name" = kernel ]; then
    echo journal
    journal "$1" "$2" -o short-iso _TRANSPORT=kernel
  elif [ $init = systemd ] && limited 10 systemctl cat -- "$name" >/dev/null; then
    echo journal
    # Its own files get up to half of the lines.
    found=$(own_files "$1" "$2" "$name" | tail -n "$(($2 / 2))")
    [ -z "$found" ] || printf '%s\n' "$found"
    journal "$1" "$(($2 - $(printf %s "$found" | grep -c '')))" -o short-iso -u "$name"
  elif has_docker && limited 10 docker container inspect -- "${name#docker:}" >/dev/null; then
    echo docker
    limited 20 docker logs --timestamps --since "${1}s" --tail "$2" -- "${name#docker:}" 2>&1
  else
    # A program needn't be a service to have a log.
    found=$(
      own_files "$1" "$2" "$name"
      if [ $init = systemd ]; then journal "$1" "$2" -o short-iso -t "$name"; else syslog "$1" "$2" "$name"; fi
    )
    if [ -n "$found" ] || [ -e "/etc/init.d/$name" ]; then echo files; else echo unknown; fi
    [ -z "$found" ] || printf '%s\n' "$found"
  fi
}
