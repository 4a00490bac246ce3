# Describes, reads or replaces one file. If PATH is a folder, NAME is the file in it.
#   facts PATH NAME
#   read PATH NAME BYTES [FIRST_MIB MIBS]
#   write PATH NAME CHECKSUM MODE EXPECTED    with the content as input

fail() {
  printf '%s\n' "$*" >&2
  exit 1
}

checksum() { sha256sum | cut -d ' ' -f 1; }

verb=$1 path=$2
[ -n "$3" ] && [ -d "$path" ] && path=${path%/}/$3
shift 3
for program in sha256sum stat; do
  command -v "$program" >/dev/null || fail "it lacks the program $program"
done
[ ! -d "$path" ] || fail "$path is a folder"
[ ! -e "$path" ] || [ -f "$path" ] || fail "$path is no ordinary file"

case $verb in
  facts)
    [ -e "$path" ] || exit 0
    facts=$(stat -L -c '%s %u %g %a' "$path") || exit 1
    [ "${facts%% *}" != 0 ] || [ "$(head -c 1 "$path" | wc -c)" = 0 ] ||
      fail "$path has no size, like the files of /proc; read it with: pivm guest exec GUEST -- cat"
    # A log may grow meanwhile.
    echo "$facts $(head -c "${facts%% *}" "$path" | checksum)"
    ;;
  read)
    [ $# -gt 1 ] || exec head -c "$1" "$path"
    dd if="$path" bs=1048576 skip="$2" count="$3" 2>/dev/null | head -c "$1"
    ;;
  write)
    case $path in */) fail "there is no folder $path" ;; esac
    [ -d "${path%/*}/" ] || fail "there is no folder ${path%/*}"
    # A link stays, and the file that it leads to is replaced.
    target=$(readlink -f "$path") || fail "$path is a link that leads nowhere"
    work=$(mktemp -d "${target%/*}/.pivm.XXXXXX") || exit 1
    trap 'rm -rf "$work"' EXIT
    trap 'exit 1' HUP INT PIPE TERM
    # The folder's owner could swap a path, but not the folder that this process is in.
    cd "$work" && [ "$(stat -c %u .)" = "$(id -u)" ] || fail "its new files don't belong to root"
    cat >new || exit 1
    [ "$(checksum <new)" = "$1" ] || fail "the content has changed on its way; $path stays as it was"
    present=none mode=$2
    if [ -e "$target" ]; then
      present=$(checksum <"$target") mode=$(stat -c %a "$target")
      chown "$(stat -c %u:%g "$target")" new || exit 1
      chcon --reference="$target" new 2>/dev/null
      getfacl -cp "$target" 2>/dev/null | setfacl --set-file=- new 2>/dev/null
    fi
    case ",$3," in
      *",$(printf %.12s "$present"),"*) ;;
      *) fail "$path isn't as it was when the difference was shown, so it stays" ;;
    esac
    chmod "$mode" new || exit 1
    sync new 2>/dev/null
    mv -f new "$target"
    ;;
esac
