
# Changes a node's own system by the actions that SystemDraft describes. Each action notes its
# opposite before it acts.
#
#   revert                      takes the noted actions back; the timer of back-system.sh calls it

home=/var/lib/pivm/system-work
kept=/var/lib/pivm/system/kept
back=/var/lib/pivm/system-back

# WAIT TEXT BYTES; the actions come by standard input.
prepare() {
  chmod 700 "$home"
  printf '%s' "$1" >"$home/$id/wait"
  printf '%s\n' "$2" >"$home/$id/patch.sh"
  cat >"$home/$id/actions"
  [ "$(wc -c <"$home/$id/actions")" -eq "$3" ]
}

run() {
  take_on "$1"
  id=$1
  armed=''
  # They may hold secrets.
  exec 3<"$dir/actions"
  rm "$dir/actions"
  while read -r action first rest <&3; do
    [ -z "$armed" ] || [ -e "$back/armed" ] || finish failed 'the node has lost its quorum'
    ! waits "$action" "$first" || finish failed "the share with $first doesn't answer; check its server"
    "do_$action" "$first" "$rest" 3<&-
  done
  # Corosync takes a while to notice a broken link, but a write hangs at once.
  [ ! -e /etc/pve/corosync.conf ] ||
    timeout -s KILL 10 sh -c 'sleep 2 && : >/etc/pve/priv/.pivm-part && rm /etc/pve/priv/.pivm-part' ||
    finish failed 'the node has lost its quorum'
  [ -z "$armed" ] || sh "$back/back.sh" extend "$armed" "$id" || finish failed 'the node has lost its quorum'
  finish 'done' ''
}

must() {
  why=$1
  shift
  "$@" >"$dir/out" 2>&1 || finish failed "$why: $(tr -d '\r' <"$dir/out" | grep . | tail -n 2 | paste -sd ' ')"
  cat "$dir/out"
}

opposite() {
  [ -z "$armed" ] || { printf '%s\n' "$2" >>"$back/$1" && sync "$back/$1"; } || finish failed "no place in $back"
}

sum() { if [ -e "$1" ]; then sha256sum <"$1" | cut -c 1-64; else echo none; fi; }

decode() { printf '%s' "$1" | base64 -d >"$2"; }

do_arm() {
  must "$back can't be made" install -d -m 700 "$back" "$kept"
  must 'no place for the way back' decode "$2" "$back/back.sh.part"
  mv -f "$back/back.sh.part" "$back/back.sh"
  must "the way back can't be prepared" sh "$back/back.sh" arm 5 "$id" "$dir" >/dev/null
  armed=$1
}

do_expect() { [ "$(sum "$1")" = "$2" ] || finish failed "somebody else has just changed $1"; }

# proxmox-boot-tool copies to partitions that aren't mounted.
do_room() {
  [ -s /etc/kernel/proxmox-boot-uuids ] || return 0
  usable=''
  while read -r uuid; do
    # shellcheck disable=SC2016 # the inner shell's argument
    left=$(unshare --mount sh -c 'mount -o ro "$1" /mnt && df -Pk /mnt' sh "/dev/disk/by-uuid/$uuid" 2>/dev/null |
      awk 'NR == 2 {print $4}')
    [ "${left:-$1}" -ge "$1" ] || finish failed "the boot partition $uuid is full; remove old kernels"
    [ -n "$left" ] || told "remark the boot partition $uuid can't be mounted, and is left out; see proxmox-boot-tool status"
    usable=$usable$left
  done </etc/kernel/proxmox-boot-uuids
  [ -n "$usable" ] || finish failed 'no boot partition can be mounted; see proxmox-boot-tool status'
}

# SOURCE PATH MODE OWNER. The cluster file system sets mode and owner itself.
replace() {
  part=${2%/*}/.pivm-part
  case $2 in
    /etc/pve/*) timeout 10 cp "$1" "$part" ;;
    *) (umask 077 && cat "$1" >"$part") && chown "$4" "$part" && chmod "$3" "$part" && sync "$part" ;;
  esac && mv -fT "$part" "$2" && return 0
  rm -f "$part"
  return 1
}

# PATH SUM: keeps the file before it gets another sum.
keep() {
  old=$(sum "$1")
  [ "$old" = none ] || must "$1 can't be saved" replace "$1" "$kept/$old" 600 root:root
  opposite undo "file $1 $2 $old $(stat -c '%a %u:%g' "$1" 2>/dev/null)"
}

folder() {
  [ ! -d "$1/" ] || return 0
  folder "${1%/*}"
  opposite undo "folder $1"
  must "$1 can't be made$(squashed "$1")" mkdir "$1"
}

do_put() {
  # shellcheck disable=SC2086 # several words
  set -- "$1" $2 ''
  [ ! -L "$1" ] || finish failed "$1 is a link"
  from=$dir/content
  case $4 in
    @same) from=$1 ;;
    @*) from=$kept/${4#@} ;;
    *) must "no place for $1" decode "$4" "$from" ;;
  esac
  mode=$2
  owner=$3
  [ "$mode" != same ] || mode=$(stat -c %a "$1" 2>/dev/null || echo 644)
  [ "$owner" != same ] || owner=$(stat -c %u:%g "$1" 2>/dev/null || echo 0:0)
  folder "${1%/*}"
  [ -z "$armed" ] || keep "$1" "$(sum "$from")"
  must "$1 can't be written" replace "$from" "$1" "$mode" "$owner"
  rm -f "$dir/content"
}

do_delete() {
  keep "$1" none
  must "$1 can't be deleted" rm -f "$1"
}

grub_root() {
  # shellcheck disable=SC2016 # GRUB's variables
  sh -c 'for file in /etc/default/grub /etc/default/grub.d/*.cfg; do [ ! -f "$file" ] || . "$file"; done
    printf "%s\n" $GRUB_CMDLINE_LINUX $GRUB_CMDLINE_LINUX_DEFAULT' | grep -E '^(root|boot|init)=' | sort -u
}

do_check() {
  case $1 in
    sshd) mkdir -p /run/sshd && must 'sshd refuses its configuration' sshd -t ;;
    sudo) ! has visudo || must 'sudo refuses its configuration' visudo -c ;;
    fstab) must '/etc/fstab has an error' findmnt --verify ;;
    grub-before) root_before=$(grub_root) ;;
    grub) [ "$(grub_root)" = "$root_before" ] || finish failed "this would change how GRUB finds the root file system" ;;
  esac
}

# NAMES: the packages that root has read. Without this action, root was told that they are unknown.
do_only() { approved="$1 $2"; }

do_packages() {
  # shellcheck disable=SC2086 # several words
  set -- "$1" $2
  # A source without a subscription fails, while the others serve.
  apt_index
  options='-q -y -o APT::Cmd::Pattern-Only=true -o Dpkg::Use-Pty=0 --allow-change-held-packages'
  options="$options -o Dpkg::Options::=--force-confdef -o Dpkg::Options::=--force-confold"
  # shellcheck disable=SC2086 # several words
  attempt apt-get -s $options install "$@" >/dev/null || failed install 'apt refuses'
  said=$(awk -v asked=" $* " '$1 == "Remv" && !index(asked, " " $2 "- ") {printf " %s", $2}' "$dir/out")
  [ -z "$said" ] || finish failed "apt would also remove$said"
  said=$(awk -v asked=" $* ${approved-} " '$1 == "Inst" && !index(asked, " " $2 " ") {printf " %s", $2}' "$dir/out")
  [ -z "$said" ] || [ -z "${approved-}" ] ||
    finish failed "with its refreshed lists, apt would also install or upgrade$said, which root hasn't approved; apply again to see the new list"
  [ -z "$said" ] || told "remark apt also installs or upgrades$said"
  # shellcheck disable=SC2086 # several words
  attempt apt-get -d $options install "$@" || failed install "the packages can't be downloaded"
  told 'packages changed'
  # shellcheck disable=SC2086 # several words
  attempt apt-get $options -o "DPkg::Lock::Timeout=$wait" install "$@" || failed install 'apt has failed'
}

do_mark() {
  if [ "$2" = hold ]; then opposite undo "mark $1 unhold"; else opposite undo "mark $1 hold"; fi
  must "apt can't $2 $1" apt-mark "$2" "$1"
}

do_load() {
  [ -d "/sys/module/$1" ] || opposite undo "module $1"
  must "the module $1 can't be loaded" modprobe "$1"
}

value() { tr -s '\t' ' ' <"$1"; }

set_value() { printf '%s\n' "$2" | dd of="$1" conv=notrunc status=none; }

do_reset() {
  # Setting one of such a pair clears the other.
  for one in "${1%_bytes}_ratio" "${1%_ratio}_bytes" "$1"; do
    [ ! -f "$one" ] || [ "$one" = "$1" ] || [ "$(value "$one")" != 0 ] || continue
    [ ! -f "$one" ] || opposite undo "sysctl $one $(value "$one")"
  done
  set_value "$1" "$2"
}

do_sysctl() {
  name=$(echo "${1#/proc/sys/}" | tr /. ./)
  [ -f "$1" ] || finish failed "the kernel has no sysctl $name"
  do_reset "$1" "$2" || finish failed "the kernel refuses $2 for $name"
  [ "$(value "$1")" = "$2" ] || finish failed "the kernel has turned $name = $2 into $(value "$1")"
}

refresh() {
  case $1 in
    units) systemctl daemon-reload ;;
    ssh) systemctl reset-failed ssh && timeout 60 systemctl restart ssh ;;
    *) (flock 4 && refresh_boot "$1") 4>"$back/boot" ;;
  esac
}

# The timer may revert while the work still runs, so these take turns.
refresh_boot() {
  case $1 in
    initramfs) update-initramfs -u -k all ;;
    grub) update-grub && { [ ! -s /etc/kernel/proxmox-boot-uuids ] || proxmox-boot-tool refresh; } ;;
    systemd-boot)
      if [ -s /etc/kernel/proxmox-boot-uuids ]; then
        proxmox-boot-tool refresh
      else
        for one in /boot/vmlinuz-*; do
          kernel-install add "${one#*-}" "$one" "/boot/initrd.img-${one#*-}" || return 1
        done
      fi
      ;;
  esac
}

do_refresh() {
  echo "+ refreshing $1"
  opposite after "refresh $1"
  must "$1 can't be refreshed" refresh "$1"
}

# UNIT start|reload|stop
do_service() {
  echo "+ $2 $1"
  case $(systemctl is-enabled "$1" 2>/dev/null)-$2 in
    disabled-start)
      opposite undo "unit $1 disable"
      [ -n "$(systemctl show --value -p TriggeredBy "$1")" ] || must "$1 can't be enabled" systemctl enable "$1"
      ;;
    enabled-stop) opposite after "unit $1 enable" ;;
    not-found-stop | not-found-reload) return 0 ;;
  esac
  # A reload reads neither the unit nor its variables again.
  how=reload-or-restart
  { echo "/etc/systemd/system/$1" && systemctl show --value -p EnvironmentFiles "$1"; } |
    awk 'NF {print "file", $1}' | grep -qFf - "$back/undo" && how=restart
  if systemctl --quiet is-active "$1"; then opposite after "unit $1 $how"; else opposite undo "unit $1 stop"; fi
  bad='failed|activating'
  case $2 in
    start) systemctl show -p Type,TriggeredBy "$1" | grep -q '=oneshot\|By=.' || bad="$bad|inactive" ;;
    reload) how=try-$how ;;
    stop) how='disable --now' ;;
  esac
  systemctl reset-failed "$1" 2>/dev/null
  # shellcheck disable=SC2086 # several words
  timeout 100 systemctl $how "$1" && sleep 2 && ! systemctl is-active "$1" | grep -qxE "$bad" && return 0
  journalctl -n 8 -o cat --no-pager -u "$1"
  finish failed "the service $1 fails; see journalctl -u $1"
}

# UNIT "STATE start|stop". The state is one of is-enabled, or off: a unit is masked if disabling it isn't enough.
back_switch() {
  state=${2% *}
  [ "$(systemctl is-enabled "$1")" != masked ] || [ "$state" = masked ] || [ "$state" = off ] || systemctl unmask "$1" || return
  [ "${2#* }" = start ] || timeout 100 systemctl stop "$1" || return
  case $state in
    enabled) [ "$(systemctl is-enabled "$1")" = generated ] || systemctl enable "$1" ;;
    disabled) systemctl disable "$1" ;;
    masked) systemctl mask "$1" ;;
    off)
      systemctl --quiet disable "$1"
      case $(systemctl is-enabled "$1"):$(systemctl show --value -p WantedBy,RequiredBy "$1" | tr -d '\n') in
        masked:* | disabled:) ;;
        *) systemctl mask "$1" ;;
      esac
      ;;
  esac || return
  systemctl reset-failed "$1" 2>/dev/null
  [ "${2#* }" = stop ] || timeout 100 systemctl start "$1"
}

do_switch() {
  echo "+ ${2#* } $1"
  [ "$(systemctl show --value -p LoadState "$1")" != not-found ] || finish failed "there is no unit $1"
  how=start
  systemctl --quiet is-active "$1" || how=stop
  # It is stopped before its files are put back, and started after that.
  opposite "$(if [ $how = start ]; then echo after; else echo undo; fi)" "switch $1 $(systemctl is-enabled "$1") $how"
  must "$1 can't be turned on or off" back_switch "$1" "$2"
  [ "${2#* }" = start ] || return 0
  sleep 2
  ! systemctl is-active "$1" | grep -qxE 'failed|activating' || finish failed "the service $1 fails; see journalctl -u $1"
}

passes() { (cd /root && HOME=/root timeout -s KILL 10 sh -c "$(printf '%s' "$1" | base64 -d)"); }

# NAME CHECK: the next script only runs if this check fails.
do_unless() { ! passes "$2" || needless=$1; }

do_checked() {
  passes "$2" || finish failed "the script $1 has run, but its check ended with $?; it must end with 0 within 10 seconds"
}

do_script() {
  [ "${needless-}" != "$1" ] || return 0
  echo "+ $1"
  must 'no place for the script' decode "$2" "$dir/script"
  chmod 700 "$dir/script"
  # What it starts must outlive this work's unit.
  (cd /root && HOME=/root systemd-run --quiet --scope "$dir/script") ||
    finish failed "the script $1 ended with $?: $(grep . "$dir/log" | tail -n 1)"
  rm -f "$dir/script"
}

# A file that somebody has edited since stays as it is.
back_file() {
  case $(sum "$1") in
    "$2") if [ "$3" = none ]; then rm -f "$1"; else replace "$kept/$3" "$1" "$4" "$5"; fi || code=1 ;;
    "$3") ;;
    *) return 1 ;;
  esac
}

# Services come before the slow boot files, since the quorum may depend on them. It only fails if a
# file can't be written, and then only the files are tried again.
revert() {
  code=0
  while read -r action first rest <&3; do
    [ "$action" = file ] || [ ! -e "$back/touched" ] || continue
    # The rest must not wait for a server, since it may bring the network back.
    if waits "$action" "$first" 3<&-; then
      echo "$first" >>"$back/failed"
      continue
    fi
    # shellcheck disable=SC2086 # several words
    case $action in
      file) back_file "$first" $rest ;;
      folder) rmdir "$first" || true ;;
      sysctl) [ ! -e "$first" ] || set_value "$first" "$rest" || [ "${first##*_}$rest" = bytes0 ] ;;
      module) [ ! -d "/sys/module/$first" ] || modprobe -r "$first" ;;
      mark) apt-mark "$rest" "$first" ;;
      unit)
        systemctl reset-failed "$first"
        timeout 30 systemctl "$rest" "$first" || [ "$rest" = stop ]
        ;;
      refresh) refresh "$first" ;;
      ?*) "back_$action" "$first" "$rest" ;;
    esac 3<&- || echo "$first" >>"$back/failed"
  done 3<<END
$(tac "$back/undo")
$(grep -xE 'refresh (units|ssh)' "$back/after")
$(grep -E '^(unit|switch) ' "$back/after")
$(grep -xE 'refresh (initramfs|grub|systemd-boot)' "$back/after")
END
  : >"$back/touched"
  return $code
}
