#!/bin/sh
# Reads and writes the files of a recovery kit on a node.
set -eu

fail() {
  echo "$1" >&2
  exit 1
}

# Prints the files whose names arrive on standard input. One process does it, as there may be thousands.
print_files() {
  perl -MMIME::Base64 -ne '
    chomp; s{^\./}{};
    open(my $file, "<", $_) or do { next if $!{ENOENT}; die "$_: $!\n" };
    my $content = do { local $/; <$file> };
    close($file) or die "$_: $!\n";
    print encode_base64($content // "") =~ s/^(?=.)/+ /mgr, "= file $_\n"'
}

# Prints a command's output as a file, if the command exists.
print_output() {
  name=$1
  shift
  if text=$("$@" 2>/dev/null); then
    printf '%s\n' "$text" | base64 | sed 's/^/+ /'
    echo "= file $name"
  fi
}

enter_cluster() {
  cd /etc/pve
  [ -L local ] || fail '/etc/pve is not mounted'
}

case $1 in
  cluster)
    enter_cluster
    names=$(find . -ignore_readdir_race \( -path './.*' -o -path ./priv/lock -o -path ./priv/pivm \) -prune -o \
      -type f ! -name 'pve-root-ca.key*' ! -name 'authkey*' ! -name '*.tmp.*' -print)
    printf '%s\n' "$names" | print_files
    enter_cluster
    ;;
  node)
    cd /
    find -L etc/network/interfaces etc/network/interfaces.d etc/hostname etc/hosts etc/resolv.conf \
      etc/fstab etc/crypttab etc/vzdump.conf etc/subuid etc/subgid etc/modules etc/modules-load.d \
      etc/modprobe.d etc/sysctl.conf etc/sysctl.d etc/default/grub etc/default/pveproxy \
      etc/kernel/cmdline etc/udev/rules.d etc/systemd/network usr/local/lib/systemd/network \
      etc/systemd/system/*.mount etc/apt/sources.list etc/apt/sources.list.d etc/iscsi/*.* \
      etc/multipath.conf etc/multipath etc/frr/frr.conf etc/frr/frr.conf.local etc/frr/daemons \
      etc/chrony etc/postfix/main.cf \
      etc/exports etc/samba/smb.conf etc/nut etc/crontab var/spool/cron/crontabs \
      etc/cron.* var/lib/vz/snippets -type f -size -257k 2>/dev/null | print_files
    sed -n 's|^[[:space:]]*script[:[:space:]]*/*\(.*[^[:space:]]\).*|\1|p' etc/pve/jobs.cfg etc/vzdump.conf \
      2>/dev/null | grep -v '\(^\|/\)\(\.*\|\.git\)/' | while read -r hook; do
      find -L "./$hook" -maxdepth 0 -type f -size -257k 2>/dev/null || true
    done | print_files
    print_output packages.txt dpkg-query -W
    print_output disks.txt lsblk -d -e 7,230 -o NAME,SIZE,MODEL,SERIAL
    ;;
  put)
    enter_cluster
    read -r before
    read -r content
    # Proxmox's own lock for the file. Setting its time to 0 releases it once it is two minutes old
    # (pve-cluster, PVE/Cluster.pm cfs_lock_file).
    lock=priv/lock/file-$(printf %s "$2" | tr ./ __)
    mkdir -p priv/lock "${2%/*}"
    tries=0
    until mkdir "$lock" 2>/dev/null; do
      tries=$((tries + 1))
      [ "$tries" -lt 130 ] || fail "$2 is locked, or the cluster has no quorum"
      touch -c -d @0 "$lock" 2>/dev/null || true
      sleep 1
    done
    trap 'rmdir "$lock"' EXIT
    now=$(if [ -e "$2" ]; then base64 -w0 "$2"; fi)
    [ "$now" = "$before" ] || fail "$2 was changed by somebody else; try again"
    printf %s "$content" | base64 -d >"$2.tmp.pivm"
    mv "$2.tmp.pivm" "$2"
    ;;
  add)
    file=/$2
    mkdir -p "${file%/*}"
    umask 077
    base64 -d >"$file.tmp.pivm"
    chmod "$3" "$file.tmp.pivm"
    [ -e "$file" ] || [ -L "$file" ] || mv "$file.tmp.pivm" "$file"
    rm -f "$file.tmp.pivm"
    ;;
  range)
    usermod "--add-${2}s" "$3" root
    ;;
  *) exit 64 ;;
esac
echo '= end'
