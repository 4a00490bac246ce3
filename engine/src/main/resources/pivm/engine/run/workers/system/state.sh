#!/bin/sh
# Reads a node's own system, and changes nothing. NodeSystem describes the output.
#
#   state                answers the questions on standard input, one on each line:
#                          sysctl PATH, module NAME, file PATH, text PATH, service UNIT,
#                          install PACKAGE, remove PACKAGE, boot, packages, files,
#                          paths, path PATH, holds FOLDER, covers FOLDER, folders,
#                          dataset NAME, empty NAME, datasets, unit UNIT, units, check NAME TEXT
#   failed               the units that have failed
#   login NODE ADDRESS   says "login" and "tunnel" if these work from here to another node
#
# Names hold no spaces or wildcards, so that a list of them is one command's arguments.
# shellcheck disable=SC2046,SC2086,SC2016
set -u
PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
LC_ALL=C
export PATH LC_ALL
home=/var/lib/pivm/system
keys=/etc/pve/priv/authorized_keys

newline='
'
# True if a question begins with one of these words. Most aren't asked, so this starts no process.
wants() {
  for word in "$@"; do
    case $newline$questions$newline in *"$newline$word "* | *"$newline$word$newline"*) return 0 ;; esac
  done
  return 1
}
asked() { ! wants "$1" || printf '%s\n' "$questions" | sed -n "s/^$1 //p"; }

lines() { grep -asH -D skip -d skip '' /dev/null "$@" | sed 's/^/line /'; }

files() {
  find "$@" -maxdepth 0 -printf 'file %p %y %m %u:%g\n' -type d -printf 'ids %p %U:%G\n' 2>/dev/null
  find "$@" -maxdepth 0 -type f -size -17M -exec sha256sum -z {} + 2>/dev/null | tr '\0' '\n' | awk '{print "sum", $2, $1}'
  { printf '%s\n' "$@" && realpath -m "$@"; } |
    awk -v count=$# 'NR <= count {path[NR] = $0; next} path[NR - count] != $0 {print "real", path[NR - count], $0}'
  printf '%s\n' "$@" | awk 'NR == FNR {path[$0]; next}
    $1 == "Package:" {name = $2} /^ \// && $1 in path {print "shipped", $1, name}' - /var/lib/dpkg/status
  # QEMU's own firmware shares a folder with the ROMs of cards.
  case $* in */usr/share/kvm/*)
    printf '%s\n' "$@" | grep '^/usr/share/kvm/' | grep -HxF -f /dev/stdin /var/lib/dpkg/info/*.list |
      sed -E 's|^[^:]*/([^/]*)\.list:(.*)|shipped \2 \1|'
    ;;
  esac
}

# The running loader tells its name. Which files exist says nothing: both may be installed.
loader() {
  if cat /sys/firmware/efi/efivars/LoaderInfo-* 2>/dev/null | tr -d '\0' | grep -aq systemd-boot; then
    echo 'node loader systemd-boot'
  elif grep -q BOOT_IMAGE= /proc/cmdline && [ -f /etc/default/grub ]; then
    echo 'node loader grub'
    echo "node grub $(grub_words none)"
    echo "node grub-base $(grub_words /etc/default/grub.d/zz-pivm.cfg)"
  fi
}

grub_words() (
  set +u
  for file in /etc/default/grub /etc/default/grub.d/*.cfg; do
    # shellcheck disable=SC1090
    [ ! -f "$file" ] || [ "$file" = "$1" ] || . "$file" >/dev/null 2>&1
  done
  printf '%s %s' "$GRUB_CMDLINE_LINUX" "$GRUB_CMDLINE_LINUX_DEFAULT" | tr '\n' ' '
)

# The modules and PCI devices between a device and the processor.
drivers() {
  at=$(realpath -e "$1" 2>/dev/null) || return 0
  while [ -n "$at" ]; do
    [ ! -e "$at/driver/module" ] || echo "vital $(basename "$(realpath "$at/driver/module")") $2"
    [ ! -e "/sys/bus/pci/devices/${at##*/}" ] || echo "vital $(pci_id "$at") $2"
    at=${at%/*}
  done
}

pci_id() {
  read -r vendor <"$1/vendor" && read -r model <"$1/device" && echo "${vendor#0x}:${model#0x}"
}

cards() {
  [ ! -d "$1/bridge" ] || echo "vital bridge $2"
  [ ! -d "$1/bonding" ] || echo "vital bonding $2"
  ! grep -qs DEVTYPE=vlan "$1/uevent" || echo "vital 8021q $2"
  ! grep -qs 1 "$1/carrier" || drivers "$1/device" "$2"
  # The ports of Open vSwitch don't hang below their bridge.
  for lower in "$1"/lower_* $([ -z "${3:-}" ] &&
    ip -d link show "${1##*/}" | grep -qw openvswitch && echo /sys/class/net/ovs-system); do
    [ ! -e "$lower" ] || cards "$lower" "$2" below
  done
}

boot() {
  loader
  echo "node boot-free $(df -Pk /boot | awk 'NR == 2 {print $4}')"
  echo "node initramfs $(du -k /boot/initrd.img-* 2>/dev/null | sort -n | awk 'END {print $1 + 0}')"
  set -- $(findmnt -nv -o FSTYPE,SOURCE /) none none
  echo "vital $1 the root file system"
  [ "$1" != zfs ] || set -- zfs "$(zpool list -vHPL "${2%%/*}" | awk '$1 ~ /^\// {print $1}')"
  for disk in $(lsblk -snro KNAME ${2:-none} 2>/dev/null); do
    case $disk in
      dm-*) echo 'vital dm_mod the root disk' ;;
      nvme*) drivers "/sys/class/nvme/${disk%n*}" 'the root disk' ;;
    esac
    drivers "/sys/class/block/$disk" 'the root disk'
  done
  for card in $(ip -o address show scope global | awk '{print $2}' | sort -u); do
    cards "/sys/class/net/$card" "the network of $card"
  done
  grep -sH -e ^DRIVER= -e ^PCI_CLASS= -e ^PCI_ID= /sys/bus/pci/devices/*/uevent | awk -F '/uevent:|=' '
    $2 == "DRIVER" {driver[$1] = $3}
    $2 == "PCI_CLASS" && $3 ~ /^3....$/ {print "graphics", substr($1, 22)}
    $2 == "PCI_ID" {print "device", substr($1, 22), tolower($3), driver[$1]}'
}

modules() {
  for name in "$@"; do
    if [ -d "/sys/module/$name" ] || grep -qs "/$(echo "$name" | tr _ .).ko" "/lib/modules/$(uname -r)/modules.builtin"; then
      echo "module $name loaded"
      lines "/sys/module/$name/parameters"/*
    elif modinfo -n "$name" >/dev/null 2>&1; then
      echo "module $name unloaded"
    fi
  done
}

services() {
  for unit in "$@"; do
    systemctl show -p LoadState,UnitFileState,ActiveState,Type,TriggeredBy "$unit" | awk -F= -v unit="$unit" '
      {is[$1] = $2}
      END {
        starts = is["TriggeredBy"] != "" || (is["UnitFileState"] !~ /disabled|masked/ &&
          (is["ActiveState"] ~ /^(active|reloading)$/ || is["Type"] == "oneshot"))
        if (is["LoadState"] != "not-found") print "service", unit, starts && is["ActiveState"] != "failed" ? "on" : "off"
      }'
  done
}

# Each unit's name, its two states, and whether it ends by itself; then the active units that are tied to it.
units() {
  [ $# -gt 0 ] || return 0
  [ ! -e /etc/pve/corosync.conf ] || echo 'node clustered'
  ! grep -qs '^[a-z]' /etc/pve/ha/resources.cfg || echo 'node ha'
  active=$(systemctl list-units --state=active --no-legend --plain --no-pager | awk '{print "Active=" $1}')
  for unit in "$@"; do
    {
      printf '%s\n' "$active"
      systemctl show -p Id,LoadState,UnitFileState,ActiveState,Type,ConditionResult,ConditionTimestampMonotonic \
        -p TriggeredBy,RequiredBy,BoundBy,WantedBy "$unit"
    } | awk -F= -v unit="$unit" '
      function tied(topic, names,   i, all, found) {
        for (i = split(names, all, " "); i > 0; i--) if (all[i] in active) found = found " " all[i]
        if (found != "") print topic, unit found
      }
      $1 == "Active" {active[$2]; next}
      {is[$1] = $2}
      END {
        if (is["Id"] == "" || is["LoadState"] == "not-found") exit
        print "unit", unit, is["Id"], is["UnitFileState"] == "" ? "static" : is["UnitFileState"], is["ActiveState"],
          is["Type"] == "oneshot" || (is["ConditionResult"] == "no" && is["ConditionTimestampMonotonic"] != 0)
        tied("started-by", is["TriggeredBy"])
        tied("wanted-by", is["WantedBy"] " " is["RequiredBy"])
        tied("needed-by", is["RequiredBy"] " " is["BoundBy"])
      }'
  done
}

# Only a text that root has approved is in the record, and only that text is run.
checks() {
  asked check | awk 'FILENAME == "-" {wanted["check:" $0]; next} $0 in wanted {print substr($1, 7), $2}' - $home/record 2>/dev/null | {
    while read -r name text; do
      {
        cd /root && HOME=/root timeout -s KILL 10 sh -c "$(printf '%s' "$text" | base64 -d)" >/dev/null 2>&1 </dev/null
        case $? in 0) echo "check $name passes" ;; 137) echo "check $name hangs" ;; *) echo "check $name fails" ;; esac
      } 2>/dev/null &
    done
    wait
  }
}

simulate() { apt-get -s -q=0 -o APT::Cmd::Pattern-Only=true --allow-change-held-packages install "$@" 2>&1 </dev/null; }

# What apt's simulation on standard input installs or upgrades besides the named packages.
others() {
  awk -v asked=" $* " '$1 == "Inst" && !index(asked, " " $2 " ") {print ($3 ~ /^\[/ ? "apt-upgrades" : "apt-adds"), $2}'
}

# Apt takes a second, so it is only asked about what differs, and singly only if it objects.
packages() {
  installed=$(dpkg-query -W -f '${db:Status-Abbrev} ${Package}\n' | awk '$1 ~ /^.[itW]/ {print "package", $2, $1 ~ /^h/}')
  echo "$installed"
  set -- $(printf '%s\n' "$installed" "$questions" | awk '$1 == "package" {has[$2]}
    $1 == "install" && !($2 in has) {print $2} $1 == "remove" && $2 in has {print $2 "-"}')
  [ $# -gt 0 ] || return 0
  dpkg-query -W -f '${Essential} ${Package}\n' | sed -n 's/^yes /essential /p'
  if [ -n "$(find /var/lib/apt/lists -name '*_Packages*' -ctime -7)" ] &&
    [ -z "$(find /etc/apt/sources.list* -cnewer /var/lib/apt/lists/partial)" ]; then
    echo 'node lists fresh'
  fi
  said=$(simulate "$@")
  printf '%s\n' "$said" | others "$@"
  [ $# -eq 1 ] || printf '%s\n' "$said" | grep -qE '^(E:|Remv|Note, selecting)' || return 0
  for one in "$@"; do
    [ $# -eq 1 ] || said=$(simulate "$one")
    printf '%s\n' "$said" | others "$@"
    printf '%s\n' "$said" | awk -v name="${one%-}" '
      $1 == "Remv" && $2 != name {others = others " " $2}
      /^(E:|Note, selecting)/ && !said++ {sub(/^E: /, ""); print "apt-refuses", name, $0}
      $2 == name {found = 1}
      END {
        if (!found && !said) print "apt-refuses", name, "only other packages provide this name"
        if (others != "") print "apt-removes", name others
      }'
  done
}

# The installer marks everything as wanted. Later packages are in apt's history, or are younger.
added_packages() {
  born=$(stat -c %W /usr/share/doc/pve-manager 2>/dev/null) || born=0
  {
    zcat -f /var/log/apt/history.log* 2>/dev/null | sed -n 's/^Install: //p' |
      sed 's/:[^ ]* ([^)]*),*//g' | tr ' ' '\n' | sed 's/^/later /'
    stat -c '%W %n' /usr/share/doc/* | awk -v born="$born" 'born && $1 > born + 3600 {print "later", substr($2, 16)}'
    apt-mark showmanual | sed 's/^/wanted /'
    dpkg-query -W -f '${Priority} ${Package}\n'
  } | awk '$1 == "later" {later[$2]} $1 == "wanted" {wanted[$2]}
    $1 ~ /optional|extra/ && $2 in later && $2 in wanted {print "added", $2}'
}

# Edited configuration files, and files of no package in the usual places.
changed_files() {
  sed -n 's/^file:\([^ ]*\).*/\1/p' $home/record 2>/dev/null
  dpkg-query -W -f '${Conffiles}\n' | awk 'NF == 2 {print $2 "  " $1}' | md5sum -c 2>/dev/null | sed -n 's/: FAILED$//p'
  ! diff /usr/share/openssh/sshd_config /etc/ssh/sshd_config 2>/dev/null | grep '^[<>] *[^# ]' |
    grep -qv 'PermitRootLogin yes' || echo /etc/ssh/sshd_config
  ! grep -qs '^relayhost *= *[^ ]' /etc/postfix/main.cf || echo /etc/postfix/main.cf
  grep -lsE '^ *(softdep|install|alias) ' /etc/modprobe.d/*.conf | unshipped
  find /etc/ssh/sshd_config.d /etc/systemd/system /etc/systemd/*.conf.d /etc/systemd/network /etc/cron.* \
    /etc/udev/rules.d /etc/sudoers.d /etc/security/limits.d /etc/apt/apt.conf.d /etc/apt/preferences.d \
    /etc/apt/sources.list.d /etc/apt/keyrings /etc/chrony/*.d /etc/fail2ban /etc/rsyslog.d /etc/logrotate.d \
    /etc/profile.d /etc/postfix/sasl_passwd /usr/local/bin /usr/local/sbin -type f ! -name pivm 2>/dev/null | unshipped
}

unshipped() { awk 'FILENAME == "-" {own[$0]; next} {delete own[$0]} END {for (path in own) print path}' - /var/lib/dpkg/info/*.list; }

texts() {
  for file in "$@"; do
    [ -z "$(find "$file" -maxdepth 0 -type f -size -65k 2>/dev/null)" ] || echo "text $file $(base64 -w 0 "$file")"
    # A private folder makes its files private, whatever their own modes.
    folder=$(realpath -m "$file")
    while folder=${folder%/*} && [ -n "$folder" ]; do
      [ -z "$(find "$folder" -maxdepth 0 ! -perm -o=x 2>/dev/null)" ] || echo "private $file"
    done
  done
}

# SECONDS COMMAND...: fails if the command takes longer, even if it hangs where no signal ends it.
within() {
  seconds=$1
  shift
  { timeout -s KILL $((seconds + 1)) "$@" 2>/dev/null </dev/null & } 2>/dev/null | timeout "$seconds" cat
}

# What is mounted, and which shares don't answer. Questions about their paths are dropped.
mounts() {
  awk '$1 !~ /^#/ && $2 ~ /^\/./ {sub(/\/$/, "", $2); print "fstab", $2, $4 ~ /noauto|automount/ ? "on demand" : ""}' \
    /etc/fstab 2>/dev/null
  silent=$(
    for share in $(printf '%s\n' "$questions" | awk 'NR == FNR {if ($3 ~ /^(nfs4?|cifs|smb3|ceph|autofs)$/) share[$2]; next}
      {for (one in share) if (index($2 "/", one "/") == 1 && !seen[one]++) print one}' /proc/self/mounts -); do
      [ -n "$(within 5 stat -f -c ok "$share")" ] || echo "$share" &
    done
  )
  awk '$3 != "autofs" {print "mounted", $2, $1}' /proc/self/mounts
  for share in $silent; do
    echo "silent $share"
    questions=$(printf '%s\n' "$questions" | awk -v share="$share/" 'index($2 "/", share) != 1')
  done
}

# Leaves out ZFS's own folder, like is_empty in paths.sh.
holds() {
  for folder in "$@"; do
    echo "holds $folder $(find "$folder" -mindepth 1 -maxdepth 1 ! \( -name .zfs -inum 281474976710655 \) -printf '%f\0' 2>/dev/null |
      head -z -n 50 | tr -c 'A-Za-z0-9_@%+=,.\0-' '?' | sort -z | tr '\0' ' ')"
  done
}

datasets() {
  command -v zfs >/dev/null || return 0
  if ! list=$(within 20 zfs list -H -t filesystem,volume -o name,type,canmount,mountpoint); then
    echo 'node zfs silent'
    return 0
  fi
  printf '%s\n' "$list" | awk -F '\t' 'NF && $1 !~ / / {print "dataset", $1, $2, $3, $4}'
  # The folder of a new dataset follows from its nearest parent's.
  questions=$questions$(printf '%s\n' "$list" "$questions" | awk -F '[\t ]' '
    /\t/ {folder[$1] = $4; if ($2 == "filesystem" && $1 !~ /\/(subvol|basevol)-[0-9]+-/) own[$1]; next}
    $1 == "datasets" {for (name in own) printf "\nknown %s", name}
    $1 == "empty" && folder[$2] ~ /^\// {printf "\nholds %s", folder[$2]}
    $1 == "dataset" && $2 in own {printf "\nknown %s", $2}
    $1 == "dataset" && folder[$2] ~ /^\/./ {printf "\npath %s\ncovers %s", folder[$2], folder[$2]}
    $1 == "dataset" && !($2 in own) {
      for (parent = $2; sub(/\/[^\/]*$/, "", parent) && !(parent in own);) {}
      path = folder[parent] substr($2, length(parent) + 1)
      if (sub(/^\/+/, "/", path) && parent in own) printf "\npath %s\ncovers %s", path, path
    }')
  set -- $(asked known)
  [ $# -gt 0 ] || return 0
  list=$(within 20 zfs get -Hp -o name,property,source,value all "$@") || echo 'node zfs silent'
  printf '%s\n' "$list" | awk -F '\t' 'NF {sub(/ .*/, "", $3); print "property", $1 "@" $2, $3, $4}'
  for name in $(asked empty); do
    list=$(within 20 zfs list -H -t snapshot,bookmark -d 1 -o name "$name") && [ -z "$list" ] || echo "snapshots $name"
  done
}

paths() {
  lines /etc/lxc/zz-pivm.mounts /etc/systemd/system/*.mount
  find /etc/systemd/system/remote-fs.target.wants -name '*.mount' -printf 'at-boot %f\n' 2>/dev/null
  for type in nfs cifs; do ! command -v mount.$type >/dev/null || echo "helper $type"; done
  # What a mount would hide; a mounted share's own files don't matter.
  holds $(asked holds) $(asked covers | awk 'NR == FNR {mounted[$2]; next} !($0 in mounted)' /proc/self/mounts -)
}

state() {
  questions=$(cat)
  ! wants folders || questions="$questions
$(sed -n 's/^folder:\([^ ]*\).*/path \1/p' $home/record 2>/dev/null)"
  ! wants dataset datasets || datasets
  mounts
  ! wants paths || paths
  set -- /etc/sysctl.d/*.conf /etc/modprobe.d/*.conf /etc/modules /etc/modules-load.d/*.conf \
    /etc/kernel/cmdline /etc/default/grub.d/zz-pivm.cfg $keys $home/record
  lines "$@" /proc/cmdline /proc/sys/kernel/random/boot_id /etc/kernel/proxmox-boot-pin $(asked sysctl)
  changed=$(! wants files || changed_files | grep -E '^[A-Za-z0-9_@%+=,./-]+$' | grep -vE '\.(dpkg-.*|ucf-.*|bak|orig)$')
  for file in $changed; do echo "changed $file"; done
  files "$@" $changed $(asked file) $(asked path | sort -u)
  texts $changed $(asked text) $(! wants files || asked file)
  find $home/kept -type f -printf 'kept %f\n' 2>/dev/null
  echo "node salt $(cat /etc/pve/priv/pve-root-ca.key /etc/machine-id 2>/dev/null | sha256sum)"
  [ "$(realpath -m /root/.ssh/authorized_keys)" != $keys ] || echo 'node keys linked'
  ip -o -6 address show scope global permanent | awk '{print "ipv6", $2}'
  awk '$1 == "MemTotal:" {print "node memory", $2}' /proc/meminfo
  modules $(asked module)
  services $(asked service)
  units $(asked unit) $(! wants units || sed -n 's/^service:\([^ ]*\).*/\1/p' $home/record 2>/dev/null)
  ! wants check || checks
  ! wants boot || boot
  ! wants install remove packages || packages
  ! wants packages || added_packages
  echo 'node end'
}

failed() { systemctl list-units --failed --no-legend --plain --no-pager | awk '{print $1}'; }

# As a migration does it (pve-cluster, src/PVE/SSHInfo.pm; pve-guest-common, src/PVE/Tunnel.pm).
login() {
  known=/etc/pve/nodes/$1/ssh_known_hosts
  set -- -n -o BatchMode=yes -o ConnectTimeout=5 -o ControlPath=none -o "HostKeyAlias=$1" "root@$2"
  [ ! -f "$known" ] || set -- -o "UserKnownHostsFile=$known" -o GlobalKnownHostsFile=none "$@"
  # Root's .bashrc may print something first.
  timeout 10 ssh "$@" echo pivm-login 2>/dev/null | grep -aq 'pivm-login$' || return 0
  echo login
  ! timeout 10 ssh -W /run/systemd/journal/stdout "$@" 2>/dev/null || echo tunnel
}

case $1 in
  state | failed | login) "$@" ;;
  *) exit 64 ;;
esac
