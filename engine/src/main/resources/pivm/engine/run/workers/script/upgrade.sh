
# The upgrade itself.

# Without room for its log and its result, nobody would learn how it has ended. Only writing tells:
# df knows neither of quotas nor of root's reserve, and zeros may be compressed.
room() {
  said=$(dd if=/dev/urandom of="$home/$id/room" bs=65536 count=4 2>&1)
  rm -f "$home/$id/room"
  ! echo "$said" | grep -m 1 -iE 'no space left|quota exceeded' >&2
}

# WAIT HEALTH TEXT [MODE [SPACE [HELD [COMMAND SECONDS]]]]
prepare() {
  room || return 1
  printf '%s' "$1" >"$home/$id/wait"
  printf '%s' "$2" >"$home/$id/health"
  printf '%s' "${4:-upgrade}" >"$home/$id/mode"
  printf '%s' "${5:-0}" >"$home/$id/space"
  printf '%s' "${6:-}" >"$home/$id/held"
  (umask 077 && printf '%s' "${7:-}" >"$home/$id/command")
  printf '%s' "${8:-0}" >"$home/$id/seconds"
  printf '%s\n' "$3" >"$home/$id/patch.sh"
}

# What has a newer version that something else keeps from being installed.
kept_back() {
  awk '/kept back:$|^Skipping packages with|will NOT be installed:$/ {on = 1; next}
    !/^ / {on = 0}
    on {print}' "$dir/out" |
    if knows kept; then own kept; else tr -s ' ' '\n'; fi | grep . | sort -u | sed 's/^/kept /'
}

# Several versions of a package may be there at the same time, such as kernels.
changes() {
  awk 'NR == FNR {old[$0]; next}
    $0 in old {delete old[$0]; next}
    {now[$1] = $2}
    END {
      for (line in old) {
        split(line, word)
        if (word[1] in now) was[word[1]] = word[2]
        else print "package", word[1], word[2], "-"
      }
      for (name in now) print "package", name, (name in was ? was[name] : "-"), now[name]
    }' "$dir/before" "$dir/after" | sort
}

# Goes on with the sources that can be read. FAMILY_sources writes their names to "working" and those
# of the others, with a reason, to "dead". A node needs all of its sources: with some of them an
# upgrade may remove what the others have.
partly() {
  { [ "$mode" = upgrade ] && [ -z "$busy" ] && knows sources; } || return 1
  cp "$dir/out" "$dir/out.index"
  : >"$dir/working"
  own sources >"$dir/dead"
  if [ ! -s "$dir/working" ] || [ ! -s "$dir/dead" ]; then
    mv "$dir/out.index" "$dir/out"
    return 1
  fi
  sed 's/^/dead /' "$dir/dead" >>"$dir/result.new"
}

# What the upgrade has changed so far.
compare() {
  own packages | sort >"$dir/after"
  told "after $(wc -l <"$dir/after" | tr -d ' ')"
  changes >"$dir/changes"
  cat "$dir/changes" >>"$dir/result.new"
}

# What keeps running as it was until the whole system is restarted.
reboot() {
  pinned=$(head -n 1 /etc/kernel/proxmox-boot-pin 2>/dev/null)
  # shellcheck disable=SC2012 # kernels have plain names
  newest=${pinned:-$(ls /boot 2>/dev/null | sed -n 's/^vmlinuz-//p' | sort -V 2>/dev/null | tail -n 1)}
  if [ "$mode" != upgrade ] && [ -n "$newest" ] && [ "$newest" != "$(uname -r)" ]; then
    echo "reboot the kernel $newest"
    return
  fi
  kept=$(awk '$3 != "-" && $4 != "-" && $2 ~ /^(libc6|glibc|musl|systemd|systemd-sysv|sysvinit-core|openrc|s6|runit)([:.].*)?$/ {print $2}' "$dir/changes" | tr '\n' ' ')
  # A container runs on its node's kernel, whatever is installed in it.
  grep -qa 'container=' /proc/1/environ 2>/dev/null ||
    kept=$kept$(awk '$4 != "-" && $2 ~ /^(linux-image-.*|linux(-lts|-virt|-zen|-hardened)?|kernel(-core|-default|-uek)?)([:.].*)?$/ {print $2}' "$dir/changes" | tr '\n' ' ')
  said=$(noted)
  [ -n "$said" ] || said=$(own restart)
  [ -n "$said" ] || said=$kept
  [ -n "$said" ] || return
  # Whoever asked for this may be gone by now; the next one has to know.
  echo "$(booted) $said" >"$home/restart"
  echo "reboot $said"
}

# Services that an upgrade restarts take a moment.
down() {
  tries=0
  while :; do
    services >"$dir/services.after"
    # A container that was made anew may have another restart policy.
    awk 'function name() { one = $0; sub(/:manual$/, "", one); return one }
      FILENAME == ARGV[1] {now[name()] = $0; next}
      {print (name() in now) ? now[name()] : $0}' "$dir/services.after" "$dir/services.before" >"$dir/end"
    mv "$dir/end" "$dir/services.before"
    missing=$(grep -vxF -f "$dir/services.after" "$dir/services.before" | tr '\n' ' ')
    [ -s "$dir/services.before" ] || missing=''
    tries=$((tries + 1))
    { [ -z "$missing" ] || [ $tries -ge 7 ]; } && break
    sleep 5
  done
  [ -z "$missing" ] || echo "down $missing"
}

# Adds what earlier upgrades of a guest have left down, and notes both for the next one.
carry_over() {
  [ "$mode" = upgrade ] || return 0
  earlier=$(still_down | tr '\n' ' ')
  [ -z "$earlier" ] || echo "still-down $earlier"
  rm -f "$home/down"
  # shellcheck disable=SC2086 # a list of names
  lost $earlier $missing
}

# The note is in the guest, so that every machine finds it, and a rollback takes it back.
lost() { for one in "$@"; do printf '%s\n' "${one%:manual}" >>"$home/down"; done; }

# What earlier upgrades have left down, and nobody has started or removed since.
still_down() {
  sort -u "$home/down" 2>/dev/null | while read -r one; do
    grep -qxF -e "$one" -e "$one:manual" "$dir/services.before" "$dir/services.after" ||
      ! wanted "$one" </dev/null >/dev/null 2>&1 || printf '%s\n' "$one"
  done
}

# Whether a service that doesn't run is meant to.
wanted() (
  case $1 in
    docker:*)
      # shellcheck disable=SC2030,SC2031 # only Docker needs it
      PATH=$PATH:/snap/bin
      limit=''
      ! has timeout || limit='timeout 20'
      # Asking would start a daemon that is off.
      grep -qsx dockerd /proc/[0-9]*/comm && $limit docker container inspect "${1#docker:}"
      ;;
    *)
      if [ -d /run/systemd/system ]; then
        case $(systemctl is-active "$1.service") in
          failed | activating) ;;
          active) false ;;
          *)
            [ "$(systemctl is-enabled "$1.service")" = enabled ] &&
              ! systemctl show -p TriggeredBy "$1.service" | grep -q '=.'
            ;;
        esac
      else
        ls /etc/runlevels/*/"$1" || [ -e "/run/service/$1" ]
      fi
      ;;
  esac
)

healthy() {
  [ -n "$check" ] || return 0
  tries=0
  until health "$check" >"$dir/health.said"; do
    tries=$((tries + 1))
    [ $tries -ge 6 ] && return 1
    sleep 5
  done
}

# How a health check has ended. Like a command's output, what it said only goes to the log.
ailment() {
  sed -n 's/^health [0-9]* \(.\)/\1/p' "$dir/health.said" >&2
  sed 's/^health \([0-9]*\).*/ending with \1/' "$dir/health.said"
}

run() {
  take_on "$1"
  check=$(cat "$dir/health")
  mode=$(cat "$dir/mode")
  space=$(cat "$dir/space")
  told "manager $manager"
  told "name $(field PRETTY_NAME)"
  [ "$manager" != none ] || [ -s "$dir/command" ] ||
    finish unsupported "its system ($(field PRETTY_NAME)) has none of apt, dnf, apk, pacman, zypper"
  services before >"$dir/services.before"
  if [ -n "$check" ] && ! health "$check" >"$dir/health.said"; then
    finish unhealthy "nothing was done, since its health check fails already, $(ailment)"
  fi
  own guard
  own mend
  own packages | sort >"$dir/before"
  told "before $(wc -l <"$dir/before" | tr -d ' ')"
  own index || partly || failed index 'the package lists could not be read'
  own security >"$dir/security"
  own hold
  own guard_removals
  own upgrade || failed upgrade 'the upgrade failed'
  kept_back >>"$dir/result.new"
  broke=$(line "$scripts")
  own unhold
  failure=''
  [ -n "$broke" ] || [ ! -s "$dir/command" ] || run_command
  compare
  # What it has mended, where the package manager knows.
  if knows security; then
    own security >"$dir/security.left"
    grep -vxF -f "$dir/security.left" "$dir/security" | sed 's/^/security /' >>"$dir/result.new"
    told 'security-known yes'
  fi
  {
    reboot
    down
    carry_over
    sed 's/^/service /' "$dir/services.before"
  } >>"$dir/result.new"
  [ -z "$failure" ] || finish failed "$failure"
  healthy || finish unhealthy "its health check fails since, $(ailment)"
  [ -z "$broke" ] || finish failed "packages were upgraded, but the script of one failed: $broke"
  if [ -s "$dir/changes" ]; then
    finish upgraded 'packages were changed'
  fi
  finish current 'nothing was to be upgraded'
}
