#!/usr/bin/env bash
# Tries the package in a clean Debian 13: installs it by apt, sets PIVM up, has systemd check the
# units, removes everything, and compares the whole file system with what it was before. Then it
# tries the archives and the workflows of docs/guides/gitops.md there, unless --deb names a package.
# Meanwhile, try-units.sh boots a copy of the system and has the units do their work.
#
#   packaging/try-clean-root.sh [--deb FILE] [--base DIR] [--keep]
#
# It needs root, and a Debian mirror among apt's own sources; where one of them is missing it says so
# and is skipped. --base names a Debian 13 root to copy instead of making one.
set -eu
here=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.." && pwd)
. "$here/packaging/root.sh"
deb=
base=
keep=
archives=
while (($#)); do
  case $1 in
    --deb) deb=$(readlink -f -- "$2") && shift ;;
    --base) base=$(readlink -f -- "$2") && shift ;;
    --keep) keep=yes ;;
    *)
      printf 'Usage: try-clean-root.sh [--deb FILE] [--base DIR] [--keep]\n' >&2
      exit 64
      ;;
  esac
  shift
done

obstacle=$(root_obstacle)
if [[ -n $obstacle ]]; then
  printf 'try-clean-root.sh: skipped: %s\n' "$obstacle"
  printf '0 passed, 0 failed, 1 skipped\n'
  exit 0
fi
if [[ -z $deb ]]; then
  "$here/packaging/make-deb.sh"
  deb=$(ls -t "$here"/target/pivm_*.deb | head -n 1)
  "$here/packaging/make-archives.sh"
  archives=yes
fi

work=$(mktemp -d "${TMPDIR:-/tmp}/pivm-clean-XXXXXX")
[[ -n $keep ]] || trap 'wait; rm -rf --one-file-system -- "$work"' EXIT
root=$work/root
if [[ -n $base ]]; then
  cp -a -- "$base" "$root"
else
  printf 'Making a clean Debian 13\n'
  make_root "$root"
fi
cp -- "$deb" "$root/root/pivm_new.deb"
cp -- "$here/setup.sh" "$root/root/"

inside "$root" apt-get update -q >"$work/apt.log" 2>&1
inside "$root" apt-get install -y -q --no-install-recommends \
  ca-certificates systemd git logrotate curl >>"$work/apt.log" 2>&1 || {
  tail -n 5 "$work/apt.log" >&2
  exit 1
}

passed=0
failed=0
check() {
  local name=$1
  shift
  if "$@" >"$work/last.log" 2>&1; then
    passed=$((passed + 1))
    printf '✓ %s\n' "$name"
  else
    failed=$((failed + 1))
    printf '✗ %s\n' "$name"
    sed 's/^/    /' "$work/last.log" | tail -n 25
  fi
}

# All of the file system, but for what a package manager writes down about itself.
everything() {
  (cd "$root" && find . -xdev \
    \( -path ./proc -o -path ./dev -o -path ./run -o -path ./tmp -o -path ./var/cache/apt \
    -o -path ./var/cache/ldconfig -o -path ./var/lib/apt -o -path ./var/log/apt \
    -o -path ./var/log/dpkg.log -o -path './var/lib/dpkg/status*' -o -path ./var/lib/dpkg/lock \
    -o -path ./var/cache/debconf -o -path './var/lib/dpkg/diversions*' \
    -o -path './var/lib/dpkg/statoverride*' -o -path ./var/lib/dpkg/triggers \) -prune -o \
    -printf '%y %m %U:%G %p %l\n' -type f -exec md5sum {} + | LC_ALL=C sort)
}
code() {
  local wanted=$1 got=0
  shift
  "$@" || got=$?
  [[ $got == "$wanted" ]] || {
    printf 'exit code %s instead of %s\n' "$got" "$wanted"
    return 1
  }
}

try_units() {
  local ended=0
  "$here/packaging/try-units.sh" "$work/with-package" || ended=$?
  ((ended == 1 && ${PIVM_TEST_RERUNS:-0} > 0)) || return "$ended"
  printf 'The units are tried again. If they pass now, the check above is flaky.\n'
  "$here/packaging/try-units.sh" "$work/with-package"
}

# An ordinary user, who has a home folder before anything is compared.
inside "$root" id anna >/dev/null 2>&1 || inside "$root" useradd --create-home --shell /bin/bash anna
everything >"$work/before"
check "setup.sh --dry-run before anything is installed" inside "$root" /root/setup.sh --dry-run
everything >"$work/looked"
check "it changed nothing" diff "$work/before" "$work/looked"
check "apt installs the package" inside "$root" apt-get install -y --no-install-recommends /root/pivm_new.deb
cp -a -- "$root" "$work/with-package"
try_units >"$work/units.log" 2>&1 &
units=$!
check "pivm version" inside "$root" pivm version
check "the start-up cache is made, and Java takes it" inside "$root" sh -c \
  '/usr/lib/pivm/runtime/bin/java -XX:+UseSerialGC -XX:-UsePerfData -Xmx2g -XX:TieredStopAtLevel=1 \
    -XX:AOTCache=/usr/lib/pivm/pivm.aot -XX:AOTMode=on -cp /usr/lib/pivm/lib/pivm.jar \
    pivm.cli.Main version'
check "an ordinary user runs the demo" inside "$root" su - anna -c 'pivm demo'
check "and declares guests in a folder of their own" inside "$root" su - anna -c \
  'set -e
   pivm sim --listen 127.0.0.1:0 --guests 4 --json >sim & sim=$!
   trap "cd; kill $sim; wait; rm -rf sim infra .local" EXIT
   until [ -s sim ]; do kill -0 $sim; sleep 0.2; done
   said() { sed "s/.*\"$1\":\"\([^\"]*\)\".*/\1/" sim; }
   export PIVM_ENDPOINT=$(said endpoint) PIVM_TOKEN=$(said token) PIVM_FINGERPRINT=$(said fingerprint)
   pivm | grep "No guests are declared"
   pivm plan 2>&1 | grep "There is no manifest"
   pivm init infra && cd infra && pivm import && pivm guest set 100 memory=768
   pivm apply --yes && pivm history | grep " anna "'
everything >"$work/installed"
check "the comparison sees the package" code 1 diff -q "$work/before" "$work/installed"
check "the page is served, by a process without rights" inside "$root" sh -c \
  'PIVM_ENDPOINT=https://127.0.0.1:9 PIVM_TOKEN=a@pve!b=c PIVM_ACTOR=human pivm serve --listen 127.0.0.1:0 >/tmp/serve 2>&1 &
   for _ in $(seq 60); do grep -q http: /tmp/serve && break; sleep 1; done; cat /tmp/serve
   for one in /proc/[0-9]*; do
     grep -qs PageProcess "$one/cmdline" && user=$(stat -c %U "$one") && kill "${one#/proc/}"
   done
   wait; rm -rf /run/pivm-serve /var/lib/pivm; [ "$user" = nobody ]'
check "pivm setup --dry-run" inside "$root" pivm setup --dry-run
everything >"$work/dry"
check "the dry run changed nothing" diff "$work/installed" "$work/dry"
check "pivm setup" inside "$root" pivm setup --yes
check "a second pivm setup finds everything there" inside "$root" sh -c \
  'pivm setup --yes 2>&1 | grep "Everything is already set up"'
check "systemd-analyze verify" inside "$root" sh -c \
  'out=$(systemd-analyze verify --man=no --recursive-errors=no /etc/systemd/system/pivm-*.service /etc/systemd/system/pivm-*.timer 2>&1); code=$?; printf "%s\n" "$out"; [ $code = 0 ] && ! printf "%s\n" "$out" | grep "pivm-"'
check "systemd-analyze calendar" inside "$root" sh -c \
  'sed -n "s/^OnCalendar=//p" /etc/systemd/system/pivm-*.timer | while read -r at; do systemd-analyze calendar "$at" || exit 1; done'
check "no timer is switched on while no cluster is named" inside "$root" sh -c \
  '! ls /etc/systemd/system/timers.target.wants | grep pivm'
check "the timer that looks is, once one is" inside "$root" sh -c \
  'PIVM_ENDPOINT=https://127.0.0.1:8006 pivm setup --yes && [ "$(ls /etc/systemd/system/timers.target.wants | grep pivm)" = pivm-drift.timer ]'
check "logrotate takes its file" inside "$root" logrotate --debug /etc/logrotate.d/pivm
check "the manifests are valid" inside "$root" pivm validate
check "the scripts of the tree find the program" inside "$root" /etc/pivm/compute/guest/proxmox_dsc.sh --help
check "setup.sh again, as an upgrade does" inside "$root" /root/setup.sh --yes
check "root runs both scripts in a user's clone, unless all may write its settings" inside "$root" sh -c \
  'set -e
   cp -r /usr/share/pivm /tmp/clone && chown -R anna: /tmp/clone && cd /tmp/clone
   ./setup.sh --dry-run
   ./uninstall.sh --dry-run
   chmod o+w variables.json
   ! ./setup.sh --dry-run && ! ./uninstall.sh --dry-run'
check "uninstall.sh --purge without consent ends with 4" code 4 inside "$root" /etc/pivm/uninstall.sh --purge
id=$(inside "$root" /etc/pivm/uninstall.sh --purge 2>&1 | sed -n 's/.*--confirm \([0-9a-f]*\).*/\1/p') || true
check "uninstall.sh --purge --confirm" inside "$root" /etc/pivm/uninstall.sh --purge --confirm "$id"
everything >"$work/after"
check "nothing is left, file by file" diff "$work/before" "$work/after"

if [[ -n $archives ]]; then
  cp -- "$here/packaging/try-archives.sh" "$root/root/"
  for kind in linux portable; do
    cp -- "$(ls -t "$here"/target/pivm-*-"$kind"*.tar.gz | head -n 1)" "$root/root/$kind.tar.gz"
  done
  check "an ordinary user applies a change with the Linux archive" inside "$root" /root/try-archives.sh linux
  check "the portable archive finds Java" inside "$root" /root/try-archives.sh portable
  check "GitHub's workflow, as root in another user's checkout" inside "$root" /root/try-archives.sh github
  check "GitLab's workflow, with umask 000" inside "$root" /root/try-archives.sh gitlab
fi
ended=0
wait "$units" || ended=$?
cat "$work/units.log"
((ended == 77)) || check "the units do their work in a booted system" test "$ended" = 0
printf '%d passed, %d failed\n' "$passed" "$failed"
((failed == 0))
