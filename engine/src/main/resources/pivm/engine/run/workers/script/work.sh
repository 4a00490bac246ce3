
# What every work in a system takes: its log, its result, and the reasons of failures.

told() { printf '%s\n' "$*" >>"$dir/result.new"; }

# Nobody must find half a result.
finish() {
  own unhold
  told "outcome $1"
  told "message $2"
  mv "$dir/result.new" "$dir/result"
  exit 0
}

# Runs a command, its output both kept and logged; tries again while another one holds the lock.
attempt() {
  deadline=$(($(date +%s) + wait))
  while :; do
    echo "+ $*"
    { "$@" 2>&1; echo $? >"$dir/code"; } | tee "$dir/out"
    # It is searched for reasons, again and again, and a command may have printed without end.
    if [ "$(wc -c <"$dir/out")" -gt 1000000 ]; then
      tail -c 1000000 "$dir/out" >"$dir/end" && mv "$dir/end" "$dir/out"
    fi
    code=$(cat "$dir/code")
    busy=''
    [ "$code" -eq 0 ] && return 0
    { knows locked && own locked; } || grep -qiE "$locked" "$dir/out" || return "$code"
    busy=yes
    if [ "$(date +%s)" -ge "$deadline" ]; then
      return "$code"
    fi
    echo "+ the package manager is locked by another process; trying again"
    sleep 5
  done
}

locked='could not get lock|unable to lock|unable to acquire the dpkg|is another process using it'
locked="$locked"'|locked by another process|system management is locked|another app is currently holding'
locked="$locked"'|waiting for process with pid|already locked by|failed to obtain .*lock|transaction lock on'
unresolved='could(n.t| not) resolve|failure resolving|name or service not known|bad address'
unresolved="$unresolved"'|name resolution|dns: transient|dns lookup|dns error|dns: .* not|no such host'
unresolved="$unresolved"'|temporary error \(try again later\)'
unreached='network is unreachable|unable to connect|connection timed out|connection refused'
unreached="$unreached"'|no route to host|could(n.t| not) connect|failed to connect|network error'
unreached="$unreached"'|connection failed|operation timed out|failed to fetch|failed retrieving file'
unreached="$unreached"'|failed to download metadata|cannot download|all mirrors were tried|network unreachable'
full='no space left|enough free space|not enough space'
scripts='scriptlet failed|command failed to execute correctly|script exited with error'

routed() {
  awk '$2 == "00000000" {found = 1} END {exit !found}' /proc/net/route 2>/dev/null ||
    awk '$1 ~ /^0+$/ && $2 == "00" && $10 != "lo" {found = 1} END {exit !found}' \
      /proc/net/ipv6_route 2>/dev/null
}

# The first line of the last command's output that a pattern fits, and how many after it.
line() { grep -m 1 -iE -A "${2:-0}" "$1" "$dir/out" | tr -s ' \n' ' ' | sed 's/^[ -]*//; s/ *$//'; }

# Whether only some of the sources are used.
partial() { [ -s "$dir/dead" ]; }

# The last command's own words for what went wrong.
wrong() { line '^(e:|w:|error|err:|fatal|curl|warning)|fail|cannot|could not'; }

# Ends with the reason that the last command's output gives.
failed() {
  if [ -n "$busy" ]; then
    said=$(line "$locked")
    [ -n "$said" ] || said=$(line 'lock')
    finish locked "another process has held the package manager's lock for $wait s: $said$(own stale)"
  elif said=$(line "$full") && [ -n "$said" ]; then
    # Packages have changed, and there is no room to find out which.
    [ "$1" != upgrade ] || [ -z "$(line '^(unpacking|setting up|dpkg: error processing) ')" ] ||
      finish failed "its disk is full: $said"
    finish no-space "its disk is full: $said"
  elif said=$(line "$unresolved") && [ -n "$said" ]; then
    routed || finish no-network "it has no default route, so no network: $said"
    finish no-dns "names can't be resolved in it (see its /etc/resolv.conf): $said"
  elif [ "$1" = index ] && said=$(line "$unreached") && [ -n "$said" ]; then
    routed || finish no-network "it has no default route, so no network: $said"
    finish no-network "its package sources can't be reached: $said"
  fi
  # It may have come half the way.
  [ "$1" != upgrade ] || compare
  said=$(line '^dpkg: error processing' 1)
  [ -n "$said" ] || said=$(line '^(e:|error|err:|fatal|dpkg: error)')
  [ -n "$said" ] || said=$(grep -v '^ *$' "$dir/out" | tail -n 1)
  finish "${3:-failed}" "$2: $said"
}

# Takes the work on, apart from whoever asked for it; one process does.
take_on() {
  dir=$home/$1
  # Made and filled at once, by one process only.
  (set -C && echo $$ >"$dir/pid") 2>/dev/null || exit 0
  exec >>"$dir/log" 2>&1 </dev/null
  DEBIAN_FRONTEND=noninteractive APT_LISTCHANGES_FRONTEND=none UCF_FORCE_CONFFOLD=1
  NEEDRESTART_SUSPEND=1 NEEDRESTART_MODE=l
  wait=$(cat "$dir/wait")
  ZYPP_LOCK_TIMEOUT=$wait
  export DEBIAN_FRONTEND APT_LISTCHANGES_FRONTEND UCF_FORCE_CONFFOLD NEEDRESTART_SUSPEND
  export NEEDRESTART_MODE ZYPP_LOCK_TIMEOUT
  new=''
  busy=''
  : >"$dir/result.new"
  : >"$dir/out"
  manager=$(manager)
}
