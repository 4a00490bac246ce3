# Describes or replaces a path and what is below it. Names start with the path's last part, and have
# escapes for printf %b.
#   look PATH              input: lines of LEAST MOST NAME. A file of such a size gets a checksum
#   write PATH CHECKSUM    input: a tar file with numbered files, and the plan with that checksum

fail() {
  printf '%s\n' "$*" >&2
  exit 1
}

checksum() {
  sum=$(sha256sum) || exit 1
  sum=${sum%% *}
}

locate() {
  case $name in *\\*) name=$(printf '%b.' "$name") && name=${name%.} ;; esac
  at=$base/$name
}

stamp() { stat -c %f,%s,%u,%g,%Y,%Z,%i "$at" 2>/dev/null || echo none; }

# A folder's owner could swap it for a link, but not the folder that this process is in.
enter() {
  cd -P "$1/" && [ "${PWD%/}" = "$1" ] || fail "$1 is no folder any more; the rest isn't written"
}

for program in sha256sum stat; do
  command -v "$program" >/dev/null || fail "it lacks the program $program"
done
cd -P "${2%/*}/" 2>/dev/null || exit 3
base=${PWD%/}

if [ "$1" = look ]; then
  while read -r least most name; do
    locate
    now=$(stamp) sum=-
    size=${now#*,} && size=${size%%,*}
    if [ -L "$at" ]; then
      sum=$(readlink "$at" | sha256sum)
    elif [ -f "$at" ] && [ "$size" -ge "$least" ] && [ "$size" -le "$most" ]; then
      checksum <"$at"
    fi
    echo "$now ${sum%% *}"
  done
  exit 0
fi

command -v tar >/dev/null || fail "it lacks the program tar"
# The path may be a mount point, and only a move within a file system is one step.
home=$base/${2##*/}
[ -d "$home" ] && [ ! -L "$home" ] || home=$base
work=$(mktemp -d "$home/.pivm.XXXXXX") || exit 1
trap 'rm -rf "$work"' EXIT
trap 'exit 1' HUP INT PIPE TERM
cd "$work" && [ "$(stat -c %u .)" = "$(id -u)" ] || fail "its new files don't belong to root"
exec 9<.
free=$(df -hP . 2>/dev/null | { read -r _ && read -r _ _ _ size _ && echo " ($size were free)"; })
errors=$(tar -xpf - 2>&1) || fail "nothing is written: $(printf '%s\n' "$errors" | head -n 1)$free"
checksum <plan
[ "$sum" = "$3" ] || fail "the content has changed on its way, so nothing is written"
exec 7<plan 8<plan

while read -r verb number wanted seen _ _ _ name <&7; do
  locate
  [ "$verb" = file ] || [ "$verb" = link ] || continue
  [ "$(stamp)" = "$seen" ] || fail "$at isn't as it was when it was compared, so nothing is written"
  [ "$verb" = file ] || continue
  checksum <"$number"
  [ "$sum" = "$wanted" ] || fail "the content has changed on its way, so nothing is written"
done
sync -f . 2>/dev/null

while read -r verb number _ seen owner mode time name <&8; do
  locate
  new=/proc/self/fd/9/$number leaf=./${at##*/}
  enter "${at%/*}"
  case $verb in
    folder) mkdir -m 700 "$leaf" ;;
    attributes) enter "$at" && chown "$owner" . && chmod "$mode" . && touch -d "@$time" . ;;
    *)
      if [ "$verb" = file ] && [ -f "$leaf" ] && [ ! -L "$leaf" ]; then
        chcon --reference="$leaf" "$new" 2>/dev/null
        getfacl -cp "$leaf" 2>/dev/null | setfacl --set-file=- "$new" 2>/dev/null && chmod "$mode" "$new"
      fi
      mv -fT "$new" "$leaf"
      ;;
  esac || fail "$at can't be written, nor is the rest"
done
