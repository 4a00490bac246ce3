# Installs the downloaded upgrades, in a copy. The last line is their number.

exec 2>&1
count=$(apt-get -s --with-new-pkgs upgrade | grep -c '^Inst ')
DEBIAN_FRONTEND=noninteractive LC_ALL=C apt-get -q -y --no-download -o Dpkg::Use-Pty=0 \
  -o Dpkg::Options::=--force-confdef -o Dpkg::Options::=--force-confold \
  -o DPkg::Lock::Timeout=300 --with-new-pkgs upgrade && echo "$count"
