# Checks a guest from inside. The last line of a check is "ok", "fails REASON" or "unknown REASON".

has() { command -v "$1" >/dev/null 2>&1; }

limited() {
  if has timeout; then timeout 20 "$@"; else "$@"; fi
}

end() {
  echo "$*"
  exit 0
}

# Its users don't come through the loopback address, so that only counts without another one.
addresses() {
  found=$(ip -o addr show scope global 2>/dev/null | awk '{sub("/.*", "", $4); print $4}')
  echo "${found:-127.0.0.1}"
}

# PORT
listens() {
  cat /proc/net/tcp /proc/net/tcp6 2>/dev/null | awk -v port="$(printf ':%04X' "$1")" '
    $4 == "0A" && substr($2, length($2) - 4) == port && $2 !~ /7F:|^0+1000000:/ {found = 1}
    END {exit !found}' && return
  # A port that is forwarded to a nested container has no socket.
  for address in $(addresses); do
    has bash && limited bash -c 'exec 3<>"/dev/tcp/$0/$1"' "$address" "$1" 2>/dev/null && return
  done
  return 1
}

# ADDRESS PORT PATH: prints the answer's status line.
get() {
  case $1 in *:*) host="[$1]" ;; *) host=$1 ;; esac
  if has bash; then
    limited bash -c 'exec 3<>"/dev/tcp/$0/$1" &&
      printf "GET %s HTTP/1.0\r\nHost: %s\r\n\r\n" "$2" "$3" >&3 && head -n 1 <&3' "$@" "$host"
  elif has curl; then
    limited curl -gs --noproxy '*' -o /dev/null -D - "http://$host:$2$3"
  else
    http_proxy='' limited wget -S -O /dev/null "http://$host:$2$3" 2>&1
  fi
}

# PORT PATH
serves() {
  has bash || has curl || has wget || end unknown "it has no bash, curl or wget to fetch $2 with"
  for address in $(addresses); do
    status=$(get "$address" "$1" "$2" 2>/dev/null |
      sed -n 's|^ *HTTP/[0-9.]* \([1-5][0-9][0-9]\).*|\1|p' | head -n 1)
    [ -z "$status" ] || break
  done
  [ -n "$status" ] || end fails "no web server answers on port $1"
  [ "$status" -lt 400 ] || end fails "$2 answers with $status"
}

# TCP WEB PATH COMMAND, each of which may be empty
check() {
  if [ -n "$4" ]; then
    said=$(limited sh -c "$4" 2>&1 </dev/null)
    code=$?
    if [ $code -ne 0 ]; then
      [ -z "$said" ] || printf '%s\n' "$said" | tail -n 5
      end fails "its health command exits with $code"
    fi
  fi
  [ -z "$1" ] || listens "$1" || end fails "port $1 doesn't answer"
  [ -z "$2" ] || serves "$2" "$3"
  end ok
}

verb=$1
shift
case $verb in
  check) check "$@" ;;
  *) exit 64 ;;
esac
