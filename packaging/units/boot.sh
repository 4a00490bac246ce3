#!/usr/bin/env bash
# ROOT UNIT: becomes systemd in that root, as the first process of new namespaces. The machine's
# devices, clock and kernel settings stay out of its reach.
set -eu
(($$ == 1)) || exit 64
mount --bind "$1" "$1"
cd -- "$1"
echo pve-1 >etc/hostname
mount -t proc proc proc
mount --bind proc/sys proc/sys
mount --bind proc/sys/net proc/sys/net
mount -o remount,bind,ro proc/sys
mount -t sysfs -o ro sysfs sys
mount -t cgroup2 cgroup2 sys/fs/cgroup
mount -t tmpfs -o mode=755 tmpfs run
mount -t tmpfs -o mode=755 tmpfs dev
cp -a /dev/{null,zero,full,random,urandom,tty} dev/
mkdir dev/pts dev/shm .old
mount -t devpts -o newinstance,ptmxmode=666 devpts dev/pts
ln -s pts/ptmx dev/ptmx
# Neither a question at the first boot, nor Debian's own timers.
tr -d - <proc/sys/kernel/random/uuid >etc/machine-id
rm -f etc/systemd/system/timers.target.wants/*
pivot_root . .old
cd /
PATH=/usr/sbin:/usr/bin
umount --lazy /.old
mount --make-rshared /
exec env -i container=pivm setpriv --bounding-set -sys_time,-sys_module,-sys_rawio,-syslog \
  /usr/lib/systemd/systemd "--unit=$2"
