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

# SECONDS [TIME]: drops older lines. A line without a time belongs to the one before it.
# With TIME, which counts until a line has one, each line gets its time in front, in 20 characters.
younger() {
  awk -v since="$(ago "$1")" -v now="$(ago -86400)" -v stamp="${2-}" '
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
      if (at != "" && stamp != "") stamp = at
    }
    !old {print (stamp == "" ? "" : stamp " ") substr($0, 1, 2000)}'
}

# In a list of files, such a name could pass for another file's.
torn='*
*'

# SECONDS PATH...: the files that were written lately. A link may lead to a secret, so it doesn't count.
written() {
  minutes=$(($1 / 60 + 1))
  shift
  find "$@" -maxdepth 1 -type f -mmin "-$minutes" \( -name '*log' -o -name '*.err' -o -name messages \) \
    ! -name '*access*' ! -name "$torn" | head -n 4
}

# SECONDS FOLDER...: the logs that applications have written there lately. It leaves out the system's
# own, and those of databases such as 000003.log.
applications_files() {
  minutes=$(($1 / 60 + 1))
  shift
  for folder; do
    [ ! -d "$folder" ] || limited 3 find "$folder" -xdev -maxdepth 6 \
      \( -name "$torn" -o -name node_modules -o -name vendor -o -name .git -o -name site-packages \) -prune -o \
      -type f -name '*.log' -mmin "-$minutes" ! -name '*access*' ! -name '0*' -print |
      grep -vE '/var/log/(apt/|installer/|unattended|audit/|cloud-init|dnf|(dpkg|apk|alternatives|auth|kern|user|daemon|cron|mail|boot|bootstrap)[.]log)' |
      head -n 8 &
  done
  wait
}

# SECONDS
all_files() { applications_files "$1" /var/log /opt /srv /var/www; }

# NAME VARIABLE: the first word of a value in an OpenRC service's script or settings, which aren't run
openrc_value() {
  grep -hs "^[[:space:]]*$2=" "/etc/init.d/$1" "/etc/conf.d/$1" | tail -n 1 | tr -d "\"'" |
    name=$1 awk '{sub(/^[^=]*=/, ""); gsub(/[$][{]?(RC_)?SVCNAME[}]?/, ENVIRON["name"])} !/[$`]/ {print $1}'
}

# SECONDS LINES, with the files' names as input
file_ends() {
  while IFS= read -r file; do
    tail -c 2000000 "$file" | younger "$1" | tail -n "$2"
  done
}

# SECONDS NAME: the files that a service or an application writes by itself
own_files() {
  short=${2%.service}
  short=${short%@*}
  short=${short%-server}
  {
    written "$1" "/var/log/$short" "/var/log/$short.log" "/var/log/$short.err"
    applications_files "$1" "/var/log/$short" "/opt/$short" "/srv/$short" "/var/www/$short"
    [ $init != openrc ] || for stream in output_log error_log; do
      file=$(openrc_value "$2" $stream)
      case $file in /*) written "$1" "$file" ;; esac
    done
  } | awk '!seen[$0]++' | head -n 8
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

# SOURCE SECONDS LINES FILES: adds the files' lines to those of the input, in the order of their times.
joined() {
  others=$(
    printf '%s\n' "$4" | grep . | while IFS= read -r file; do
      tail -c 2000000 "$file" | younger "$2" "$(date -r "$file" '+%Y-%m-%d %H:%M:%S')" | tail -n "$3" |
        path=$file awk '{print substr($0, 1, 20) ENVIRON["path"] ": " substr($0, 21)}'
    done
  )
  if [ -z "$others" ]; then echo "$1"; elif [ "$1" = journal ]; then echo both; else echo files; fi
  {
    younger "$2" "$(ago 0)"
    [ -z "$others" ] || printf '%s\n' "$others"
  } | sort -s -k 1,2 | tail -n "$3" | cut -c 21-
}

# SECONDS LINES [NAME]: the first line says where the others are from.
logs() {
  name=${3-}
  if [ -z "$name" ] && [ $init = systemd ]; then
    journal "$1" "$2" -o short-iso | joined journal "$1" "$2" "$(all_files "$1")"
  elif [ -z "$name" ]; then
    if [ -f /var/log/messages ] || [ -f /var/log/syslog ]; then from=files; else from=none; fi
    syslog "$1" "$2" | joined $from "$1" "$2" "$(all_files "$1")"
  elif [ $init = systemd ] && [ "$name" = kernel ]; then
    echo journal
    journal "$1" "$2" -o short-iso _TRANSPORT=kernel
  elif [ $init = systemd ] && limited 10 systemctl cat -- "$name" >/dev/null; then
    journal "$1" "$2" -o short-iso -u "$name" | joined journal "$1" "$2" "$(own_files "$1" "$name")"
  elif has_docker && limited 10 docker container inspect -- "${name#docker:}" >/dev/null; then
    echo docker
    limited 20 docker logs --timestamps --since "${1}s" --tail "$2" -- "${name#docker:}" 2>&1
  else
    # A program needn't be a service to have a log.
    if [ $init = systemd ]; then
      from=journal found=$(journal "$1" "$2" -o short-iso -t "$name")
    else
      from=files found=$(syslog "$1" "$2" "$name")
    fi
    [ -n "$found" ] || [ -e "/etc/init.d/$name" ] || from=unknown
    printf '%s\n' "$found" | grep . | joined $from "$1" "$2" "$(own_files "$1" "$name")"
  fi
}
