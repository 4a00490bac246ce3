
# An entry's update command. Nobody is there to answer it, and it may print or run without end.

# Keeps the end of the output. Whatever the command has left running may write to it for years.
collect() {
  while [ ! -f "$dir/over" ] && dd bs=65536 count=1 of="$dir/chunk" 2>/dev/null && [ -s "$dir/chunk" ]; do
    cat "$dir/chunk" >>"$dir/said"
    if [ "$(wc -c <"$dir/said")" -gt 262144 ]; then
      tail -c 131072 "$dir/said" >"$dir/end" && mv "$dir/end" "$dir/said"
    fi
  done
  : >"$dir/over"
  exec cat >/dev/null
}

# The last lines of the output, without colours, frames and control characters.
last_said() {
  sed "s/$(printf '\033')[[(][0-9;?]*[A-Za-z]//g; s/$(printf '\342[\224\225]').//g" "$dir/said" |
    tr '\r\t' '\n ' | tr -d '\000-\011\013-\037\177' |
    grep -av '^ *$' | uniq | tail -n "$1" | cut -c 1-300
}

# Whether it waits for an answer. Programs such as ssh and docker watch their input while they work,
# so that only counts for dialogs, and for shells that wait in this way (BusyBox's read).
asks() {
  for one in /proc/[0-9]*; do
    # shellcheck disable=SC3013 # dash and BusyBox have it
    [ "$one/fd/0" -ef "$dir/input" ] || continue
    name=$(tr '\0' '\n' <"$one/cmdline" | head -n 1)
    case "${name##*/} $(cat "$one/wchan") $(cut -d ' ' -f 2 "$one/syscall")" in
      whiptail\ * | dialog\ * | *pipe_read\ 0x0 | sh\ *poll* | ash\ *poll*) return 0 ;;
    esac
  done
  # There is no terminal, so a question that insists on one is repeated for ever.
  [ "$(tail -n 30 "$dir/said" | grep -ac /dev/tty)" -ge 10 ]
} 2>/dev/null

# Ends it with everything that it has started, and gives it time to tidy up.
halt() {
  kill -TERM "-$job" || kill -TERM "$job"
  left=10
  while [ $left -gt 0 ] && { kill -0 "-$job" || kill -0 "$job"; }; do
    sleep 1
    left=$((left - 1))
  done
  kill -KILL "-$job" || kill -KILL "$job"
} 2>/dev/null

# Sets "stopped" to why it was ended, if it was.
watch_over() {
  latest=$(($(date +%s) + $(cat "$dir/seconds")))
  ticks=0
  while kill -0 "$job" 2>/dev/null && [ -z "$stopped" ]; do
    sleep 1
    ticks=$((ticks + 1))
    if asks; then
      stopped='waits for input'
    elif [ "$(date +%s)" -ge "$latest" ] && kill -0 "$job" 2>/dev/null; then
      stopped='has reached its time limit'
    elif [ $((ticks % 3)) -eq 0 ]; then
      # All others learn that there is no input.
      exec 9>&-
      sleep 0.05 2>/dev/null || sleep 1
      exec 9<>"$dir/input"
    fi
  done
  [ -z "$stopped" ] || halt
}

# Sets "failure" to what went wrong, if anything did.
run_command() {
  text=$(cat "$dir/command")
  printf '+ %s\n' "$text"
  told "command $text"
  : >"$dir/said"
  if ! mkfifo -m 600 "$dir/input" "$dir/output"; then
    failure="its update command couldn't be started"
    return
  fi
  collect <"$dir/output" &
  # An input that stays open and empty shows who waits for it.
  exec 9<>"$dir/input"
  (
    cd /root || cd / || exit 1
    unset LC_ALL
    # PHS_SILENT keeps the community scripts' update from opening a menu. It calls clear, which needs TERM.
    # shellcheck disable=SC2030,SC2031 # only the command gets it
    export HOME=/root USER=root LANG=C.UTF-8 TERM=xterm PHS_SILENT=1 PATH="$PATH:/snap/bin"
    ! has setsid || exec setsid /bin/sh -c "$text"
    exec /bin/sh -c "$text"
  ) <"$dir/input" >"$dir/output" 2>&1 9>&- &
  job=$!
  stopped=''
  watch_over
  wait "$job"
  code=$?
  exec 9>&-
  [ -f "$dir/over" ] || sleep 1
  : >"$dir/over"
  last_said 200
  # The output stays in the log, because the result also reaches those who may not enter the guest.
  if [ -n "$stopped" ]; then
    failure="its update command $stopped, and was ended"
  elif [ $code -ne 0 ]; then
    failure="its update command ended with $code"
  fi
}
