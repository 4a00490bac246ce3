#!/bin/sh
# Reads and replaces the records that the nodes share.
#   read NAME...     prints a line for each: its name, its checksum and its text in base64
#   put NAME SUM     replaces one by a line of input in base64, if it still has that checksum;
#                    an empty line removes it, and the folder with the last one
set -eu
cd /etc/pve
# Only the mounted cluster file system has this link.
[ -L local ] || { echo "the cluster file system isn't mounted" >&2; exit 1; }
folder=priv/pivm

text() {
  [ ! -e "$1" ] || base64 -w0 "$1"
}

sum() {
  printf %s "$1" | sha256sum | cut -c1-32
}

verb=$1
shift
if [ "$verb" = read ]; then
  for name; do
    [ -e "$folder/$name.json" ] || continue
    content=$(text "$folder/$name.json")
    echo "$name $(sum "$content") $content"
  done
  exit
fi

# A lost connection must neither cut the text short nor leave the lock behind.
read -r content
trap '' HUP PIPE

# See ClusterFileLock.
lock=priv/lock/pivm
mkdir -p priv/lock "$folder"
tries=0
until error=$(LC_ALL=C mkdir "$lock" 2>&1); do
  case $error in
    *exists*) touch -c -d @0 "$lock" 2>/dev/null || true ;;
    *) echo "the cluster file system can't be written; the node may lack quorum" >&2; exit 1 ;;
  esac
  tries=$((tries + 1))
  [ "$tries" -lt 50 ] || { echo "another node holds $PWD/$lock" >&2; exit 1; }
  sleep 0.2
done
file=$folder/$1.json
trap 'rm -f "$file.ssh"; rmdir "$lock"' EXIT

now=none
[ ! -e "$file" ] || now=$(sum "$(text "$file")")
if [ "$now" = "$2" ]; then
  if [ -n "$content" ]; then
    printf %s "$content" | base64 -d >"$file.ssh"
    mv "$file.ssh" "$file"
  else
    rm "$file"
    rmdir "$folder" 2>/dev/null || true
  fi
  echo written
fi
