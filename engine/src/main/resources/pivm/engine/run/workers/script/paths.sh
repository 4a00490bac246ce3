
# The actions of system.sh for folders, shares and datasets, each with its opposite back_ACTION. None
# of them deletes a file.

# The kernel's table answers even if a share's server doesn't.
mounted_at() { awk -v path="$1" '$2 == path && $3 != "autofs" {source = $1} END {printf "%s", source}' /proc/self/mounts; }

# Prints the folder of the share that has a path.
share_of() {
  awk -v path="$1/" '$1 ~ /^\/\/|:\// && index(path, $2 "/") == 1 {folder = $2} END {printf "%s", folder}' /proc/self/mounts
}

answers() { timeout -s KILL 10 stat -f "$1" >/dev/null 2>&1; }

# ACTION PATH: whether it would wait for a share's server without end.
waits() {
  case $1 in
    expect | unclaimed | put | delete | file | folder | newfolder | rmdir | mkdir | owner) ;;
    *) return 1 ;;
  esac
  share=$(share_of "$2")
  [ -n "$share" ] || return 1
  [ "$share" = "${silent-}" ] || ! answers "$share" || return 1
  silent=$share
}

# With snapdir=visible, ZFS shows a folder of its own, which has a fixed inode number.
is_empty() {
  first_name=$(find "$1" -mindepth 1 -maxdepth 1 ! \( -name .zfs -inum 281474976710655 \) -print -quit) &&
    [ -z "$first_name" ]
}

# Makes the folder for a mount, unless that would hide something.
do_vacant() {
  [ -z "$(mounted_at "$1")" ] || finish failed "$(mounted_at "$1") is mounted at $1"
  [ ! -e "$1" ] || is_empty "$1" || finish failed "$1 holds files, which mounting would hide"
  folder "$1"
}

# PATH "SUM VERSION": a share that was just mounted may have a file that no plan has shown. That does
# no harm if it has the declared version.
do_unclaimed() {
  case $(sum "$1") in
    "${2% *}" | "${2#* }"*) ;;
    *) finish failed "the mounted folder has $1 already; run pivm apply node-mounts first" ;;
  esac
}

has_owner() { [ "$2" = same ] || stat --printf '%u:%g\n%U:%G\n%u:%G\n%U:%g\n' "$1" | grep -qxF "$2"; }

has_mode() { [ "$2" = same ] || [ "$(stat -c %04a "$1")" = "$2" ]; }

# A share that was just mounted may have the folder already, with an owner that no plan has shown.
do_newfolder() {
  [ ! -d "$1" ] || [ -z "$(share_of "$1")" ] || { has_mode "$1" "${2% *}" && has_owner "$1" "${2#* }"; } ||
    finish failed "the share has $1 already, with another owner or mode; run pivm apply node-mounts first, and then see the plan"
  do_folder "$1" "$2"
}

# PATH: prints the usual reason why root is refused there, if it is on an NFS share.
squashed() {
  case $(mounted_at "$(share_of "$1")") in
    *:/*) printf " (if the export has root_squash, only its server can do that)" ;;
  esac
}

# PATH "MODE OWNER"
do_folder() {
  [ ! -L "$1" ] || finish failed "$1 is a link"
  folder "$1"
  opposite undo "owner $1 $(stat -c '%a %u:%g' "$1")"
  mode=${2% *}
  owner=${2#* }
  has_owner "$1" "$owner" || must "$1 can't be given to $owner$(squashed "$1")" chown "$owner" "$1"
  # With fewer digits, a folder keeps its setgid bit.
  has_mode "$1" "$mode" || must "$1 can't get the mode $mode$(squashed "$1")" chmod "0$mode" "$1"
  # A CIFS share accepts both, and changes nothing.
  has_owner "$1" "$owner" ||
    finish failed "the file system of $1 keeps its own owners; for a CIFS share, use the options uid and gid"
  has_mode "$1" "$mode" ||
    finish failed "the file system of $1 keeps its own modes; for a CIFS share, use the option dir_mode"
}

back_owner() {
  [ ! -d "$1" ] || [ "$(stat -c '%a %u:%g' "$1")" = "$2" ] || { chown "${2#* }" "$1" && chmod "00${2% *}" "$1"; }
}

do_rmdir() {
  [ -d "$1" ] || return 0
  opposite undo "mkdir $1 $(stat -c '%a %u:%g' "$1")"
  must "$1 stays" rmdir "$1"
}

back_mkdir() { mkdir -p "$1" && back_owner "$1" "$2"; }

# PATH +i|-i: sets the flag of the folder itself, also below what is mounted on it. Not every file
# system has that flag.
flag() {
  # shellcheck disable=SC2016 # the inner shell's arguments
  unshare --mount sh -c '[ -z "$3" ] || umount -lci "$1" || exit; chattr "$2" "$1"' sh "$1" "$2" "$(mounted_at "$1")" || true
}

# While its share is away, not even root can write into an immutable folder.
do_seal() {
  if [ -z "$(mounted_at "$1")" ]; then
    do_vacant "$1"
    ! lsattr -d "$1" 2>/dev/null | grep -q '^[^ ]*i' || return 0
  fi
  [ -e "/etc/systemd/system/$(systemd-escape --path --suffix=mount "$1")" ] || opposite undo "flag $1 -i"
  flag "$1" +i
}

back_flag() { flag "$1" "$2"; }

# Without the folder, Proxmox refuses to start a container that still names it.
do_unseal() {
  [ -d "$1" ] || return 0
  opposite undo "flag $1 +i"
  flag "$1" -i
  ! is_empty "$1" || do_rmdir "$1"
}

wanted=/etc/systemd/system/remote-fs.target.wants

# UNIT on|off: whether the node mounts it when it boots.
back_boot() {
  if [ "$2" = on ]; then mkdir -p $wanted && ln -sf "/etc/systemd/system/$1" "$wanted/$1"; else rm -f "$wanted/$1"; fi
}

# PATH UNIT
back_mount() { systemctl daemon-reload && timeout 60 systemctl start "$2" && [ -n "$(mounted_at "$1")" ]; }

# PATH UNIT. An ordinary unmount would wait for a server that is gone.
back_unmount() {
  if [ -n "$(mounted_at "$1")" ]; then
    if answers "$1"; then timeout 60 systemctl stop "$2"; else umount -lci "$1"; fi
  fi
  systemctl reset-failed "$2" 2>/dev/null
  [ -z "$(mounted_at "$1")" ]
}

# PATH UNIT
do_mount() {
  echo "+ mounting $1"
  opposite after 'refresh units'
  [ -L "$wanted/$2" ] || opposite undo "boot $2 off"
  must "$2 can't be enabled" back_boot "$2" on
  if [ -n "$(mounted_at "$1")" ]; then
    must 'systemd refuses its units' refresh units
    return 0
  fi
  opposite undo "unmount $1 $2"
  began=$(date +%s)
  share=$(sed -n 's/^What=//p' "/etc/systemd/system/$2")
  # Unlike mount.nfs, mount.cifs gives up at once on a server that is still starting.
  until back_mount "$1" "$2"; do
    [ "$(systemctl show --value -p Result "$2")" != timeout ] ||
      finish failed "the share $share doesn't answer within 30 seconds; check its server, and the firewall"
    journalctl --sync
    said=$(journalctl -o cat --no-pager --since "@$began" | grep -E '^mount(\.[a-z0-9]+:| error|:)' | tail -n 1)
    { echo "$said" | grep -qE 'error\((101|11[0-5])\)|could not resolve' && [ "$(date +%s)" -lt $((began + 30)) ]; } ||
      finish failed "the share $share can't be mounted: ${said:-see journalctl -u $2}"
    sleep 3
    systemctl reset-failed "$2"
  done
}

do_unmount() {
  echo "+ unmounting $1"
  [ ! -L "$wanted/$2" ] || opposite undo "boot $2 on"
  back_boot "$2" off
  [ -z "$(mounted_at "$1")" ] || opposite undo "mount $1 $2"
  back_unmount "$1" "$2" || finish failed "$1 can't be unmounted, since the node uses it; see fuser -vm $1"
}

zfs_value() { zfs get -Hp -o value "$2" "$1"; }

# NAME "FOLDER PROPERTY=VALUE...", with - if it won't be mounted.
do_create() {
  echo "+ creating $1"
  name=$1
  zfs list "${name%%/*}" >/dev/null 2>&1 || finish failed "there is no ZFS pool ${name%%/*}"
  ! zfs list "$name" >/dev/null 2>&1 || finish failed "somebody else has just created $name"
  place=${2%% *}
  [ "$place" = - ] || do_vacant "$place"
  set -f
  options=''
  for one in ${2#"$place"}; do options="$options -o $one"; done
  opposite undo "destroy $name $place"
  # shellcheck disable=SC2086 # several words
  must "$name can't be created" zfs create $options "$name"
  set +f
}

# NAME: destroys a dataset that is seen to be empty, while nothing can write to it. Without -r, ZFS
# itself refuses one that has snapshots or children.
drop() {
  place=$(zfs_value "$1" mountpoint)
  [ "$(mounted_at "$place")" = "$1" ] && is_empty "$place" || return 1
  earlier=$(setting "$1" readonly)
  zfs set readonly=on "$1" || return 1
  ! { is_empty "$place" && zfs destroy "$1"; } || return 0
  back_property "$1" "$earlier"
  # ZFS unmounts it before it finds that it is busy.
  back_attach "$1"
  return 1
}

# NAME FOLDER. One that never got mounted can't have been written to.
back_destroy() {
  zfs list "$1" >/dev/null 2>&1 || return 0
  if [ "$(zfs_value "$1" mounted)" = no ] && [ "$(zfs_value "$1" usedbydataset)" -lt 500000 ] && [ "$2" = - ]; then
    zfs destroy "$1"
  else
    [ "$(zfs_value "$1" mounted)" = yes ] || zfs mount "$1"
    drop "$1"
  fi
}

do_destroy() {
  echo "+ destroying $1, if it is empty"
  place=$(zfs_value "$1" mountpoint)
  opposite undo "owner $place $(stat -c '%a %u:%g' "$place")"
  zfs get -Hp -s local,received -o property,value all "$1" | tr '\t' = >"$dir/properties"
  while read -r one; do opposite undo "property $1 $one"; done <"$dir/properties"
  opposite undo "property $1 $(setting "$1" readonly)"
  opposite undo "create $1 casesensitivity=$(zfs_value "$1" casesensitivity)"
  drop "$1" || finish failed "$1 stays, since it isn't empty or is in use"
  # Without the folder, Proxmox refuses to start a container that still names it.
  rmdir "$place" 2>/dev/null || true
}

back_create() { if zfs list "$1" >/dev/null 2>&1; then back_attach "$1"; else zfs create -o "$2" "$1"; fi; }

back_attach() { [ "$(zfs_value "$1" mounted)" = yes ] || zfs mount "$1"; }

# The next properties take it from its folder.
do_leave() { opposite undo "attach $1"; }

do_attach() {
  [ "$(zfs_value "$1" mounted)" = yes ] || opposite undo "detach $1"
  must "$1 can't be mounted" back_attach "$1"
}

back_detach() { [ "$(zfs_value "$1" mounted)" != yes ] || zfs unmount "$1"; }

# Without the folder, Proxmox refuses to start a container that still names it.
do_vacate() { [ ! -d "$1" ] || ! is_empty "$1" || do_rmdir "$1"; }

# NAME PROPERTY: prints what gives it its present value again.
setting() {
  case $2:$(zfs get -H -o source "$2" "$1") in
    *:local | *:received | quota:* | refquota:* | reservation:* | refreservation:* | canmount:*) echo "$2=$(zfs_value "$1" "$2")" ;;
    *) echo "$2" ;;
  esac
}

# NAME PROPERTY[=VALUE]; without a value, it is inherited. ZFS prints 0 for no quota, but refuses that.
back_property() {
  case $2 in
    quota=0 | refquota=0) zfs set "${2%0}none" "$1" ;;
    *=*) zfs set "$2" "$1" ;;
    *) zfs inherit "$2" "$1" ;;
  esac
}

do_property() {
  opposite undo "property $1 $(setting "$1" "${2%%=*}")"
  must "$1 can't get $2" back_property "$1" "$2"
}
