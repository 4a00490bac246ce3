# Runs a command in a VM, and prints the first piece of its output and of its errors. If either fills
# its piece, both stay in FOLDER, as out and err.
# FOLDER PIECE_BYTES WORD...
#
# Proxmox loses an agent's answer that is too large. And the agent waits until its pipes are closed,
# which a process that the command leaves behind would prevent.

dir=$1 piece=$2
shift 2
{
  [ "$(df -Pk "${dir%/*}" | awk 'NR == 2 {print $4}')" -gt 33000 ] && mkdir -m 700 "$dir"
} 2>/dev/null || exec "$@"
if ! mkfifo "$dir/out.pipe" "$dir/err.pipe" 2>/dev/null; then
  rm -rf "$dir"
  exec "$@"
fi
trap 'rm -rf "$dir"; exit 143' TERM
# The shell's own remarks, such as "Killed", aren't the command's.
exec 3>&2 2>/dev/null

# Keeps 16 MiB, as the agent would.
keep() {
  # For a redirection at its call, the shell would hold on to the agent's pipes.
  exec <"$dir/$1.pipe" >/dev/null 3>&-
  trap '' XFSZ
  ulimit -f 32768
  cat >"$dir/$1"
  true >"$dir/$1.ended"
  exec cat
}
keep out &
keep err &
(exec "$@" >"$dir/out.pipe" 2>"$dir/err.pipe" 3>&-)
code=$?

for pause in 0.01 0.02 0.1 1; do
  [ -e "$dir/out.ended" ] && [ -e "$dir/err.ended" ] || sleep $pause
done
[ "$(wc -c <"$dir/out")" -ge "$piece" ] || [ "$(wc -c <"$dir/err")" -ge "$piece" ] || trap 'rm -rf "$dir"' EXIT
head -c "$piece" "$dir/out"
head -c "$piece" "$dir/err" >&3
exit $code
