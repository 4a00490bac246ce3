# Downloads the upgrades of a copy, on its node.
# COPY ORIGINAL

copy=$(lxc-info -n "$1" -p -H) && original=$(lxc-info -n "$2" -p -H) && [ -n "$original" ] || {
  echo "$2 doesn't run on this node, so packages can't be downloaded"
  exit 1
}

# The copy has no network. Only its download borrows the original's, with its address and its
# firewall rules; services that the upgrade restarts stay apart. The user namespace confines it.
nsenter --net="/proc/$original/ns/net" --target "$copy" --user --mount --pid --uts --ipc \
  /usr/bin/env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin /bin/sh -c '
  command -v apt-get >/dev/null || { echo "only upgrades by apt can be tried"; exit 1; }
  apt-get -qq -o APT::Update::Error-Mode=any update &&
    apt-get -qq -y -o DPkg::Lock::Timeout=300 --download-only --with-new-pkgs upgrade
' </dev/null 2>&1
