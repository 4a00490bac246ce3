# Ends a process that a VM's guest agent has started, and its children. What has detached stays.
# PID

children() { grep -ls "^PPid:[[:space:]]*$1\$" /proc/[0-9]*/status | cut -d / -f 3; }

family() {
  echo "$1"
  for child in $(children "$1"); do family "$child"; done
}

# If it has ended, another process may have its number. The agent is this script's parent too.
children "$PPID" | grep -qx "$1" || exit 0
all=$(family "$1")
for signal in TERM 0 KILL; do
  left=''
  for one in $all; do kill -s "$signal" "$one" 2>/dev/null && left=yes; done
  [ -n "$left" ] && [ "$signal" != KILL ] || break
  sleep 1
done
exit 0
