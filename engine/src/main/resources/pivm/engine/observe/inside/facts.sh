# What both an upgrade and a look ask of a system.

has() { command -v "$1" >/dev/null 2>&1; }

# Whoever owns the container may have put anything there, also what never ends.
field() {
  [ ! -f /etc/os-release ] ||
    head -c 65536 /etc/os-release | sed -n "s/^$1=//p" | head -n 1 | tr -d "\"'"
}

# This start of the system, told from any other; /proc/1 is the container's own first process.
booted() {
  echo "$(cat /proc/sys/kernel/random/boot_id)-$(sed 's/.*) //' /proc/1/stat | cut -d ' ' -f 20)"
}

# What was noted since it was started: by the system, by earlier upgrades, or by its first process,
# which keeps what it was started with.
noted() {
  for file in /run/reboot-required /var/run/reboot-required; do
    if [ -e "$file" ]; then
      said=$(sort -u "$file.pkgs" 2>/dev/null | tr '\n' ' ')
      echo "${said:-the system says so}"
      return
    fi
  done
  if [ -r "$home/restart" ] && read -r since said <"$home/restart" && [ "$since" = "$(booted)" ]; then
    echo "$said"
  elif grep -qE '/(libc|ld-musl|libsystemd)[^/]*[.]so[^/]* [(]deleted[)]$' /proc/1/maps 2>/dev/null; then
    echo 'its first process runs with libraries that were replaced'
  fi
}
