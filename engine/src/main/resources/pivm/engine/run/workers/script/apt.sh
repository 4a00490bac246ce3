
# Debian and what comes from it, Proxmox's nodes among them.

apt_packages() {
  dpkg-query -W -f '${db:Status-Abbrev} ${binary:Package} ${Version}\n' |
    awk '$1 ~ /^.[HUFWti]/ {print $2, $3}'
}

apt_locked() {
  held /var/lib/dpkg/lock-frontend /var/lib/dpkg/lock /var/lib/apt/lists/lock \
    /var/cache/apt/archives/lock
}

apt_pending() {
  timeout 20 apt-get -s -o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache= \
    --with-new-pkgs upgrade | grep -c '^Inst '
}

apt_index() { attempt apt-get -q -o APT::Update::Error-Mode=any update; }

# By what it tells of each: "Hit:1 URL suite InRelease", "Err:2 URL suite InRelease".
apt_sources() {
  awk -v working="$dir/working" '
    /^Err:/ {name = $2 " " $3; dead[name]; next}
    /^(Hit|Get|Ign):/ {if ($1 !~ /^Ign/) seen[$2 " " $3]; next}
    /^E: (Failed to fetch|The repository)/ {
      for (name in dead) {
        split(name, word)
        if (index($0, word[1]) && !(name in why)) why[name] = substr($0, 4)
      }
    }
    END {
      for (name in seen) if (!(name in dead)) print name >working
      for (name in dead) print name (name in why ? ": " why[name] : "")
    }' "$dir/out"
}

apt_security() {
  apt-get -s --with-new-pkgs upgrade 2>/dev/null |
    awk '$1 == "Inst" && tolower($0) ~ /-security|debian-security/ {print $2}'
}

# The old lists of a dead source may name newer packages, which can't be downloaded. This links all
# other lists into a folder, and prints the options that make apt use it.
apt_without_dead() {
  rm -rf "$dir/lists"
  mkdir -p "$dir/lists/partial"
  eval "$(apt-config shell lists Dir::State::lists/d)"
  # shellcheck disable=SC2154 # set by apt-config
  find "$lists" -maxdepth 1 ! -type d ! -name lock -exec ln -s {} "$dir/lists/" \;
  # shellcheck disable=SC2016 # apt's own variables
  apt-get indextargets --format '$(SITE) $(RELEASE) $(FILENAME)' |
    awk 'NR == FNR {sub(/:$/, "", $2); dead[$1 " " $2]; next}
      {for (name in dead) if (name == $1 " " $2 || index(name, $1 " " $2 "/") == 1) print $3}' "$dir/dead" - |
    while read -r list; do rm -f "$dir/lists/${list##*/}"; done
  echo "-o Dir::State::lists=$dir/lists -o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache="
}

apt_upgrade() {
  case $mode in
    dist-upgrade) what=dist-upgrade ;;
    security) what="install --only-upgrade $(tr '\n' ' ' <"$dir/security")" ;;
    *) what='--with-new-pkgs upgrade' ;;
  esac
  [ "$mode" != security ] || [ -s "$dir/security" ] || return 0
  ! partial || what="$(apt_without_dead) --fix-missing $what"
  # shellcheck disable=SC2086 # several words
  attempt apt-get -q -y -o Dpkg::Options::=--force-confdef -o Dpkg::Options::=--force-confold \
    -o Dpkg::Use-Pty=0 -o "DPkg::Lock::Timeout=$wait" $what
}

# A dpkg that was cut off must end its work before anything else can be installed.
apt_mend() {
  [ -n "$(dpkg --audit 2>/dev/null)" ] || return 0
  echo '+ dpkg was left unfinished'
  attempt dpkg --force-confdef --force-confold --configure -a ||
    failed mend "dpkg was left unfinished in it, and can't be finished" broken
}

# What must not happen to a node: nothing is begun then.
apt_guard() {
  [ "$mode" != upgrade ] || return 0
  # In the middle of another's work dpkg looks unfinished.
  deadline=$(($(date +%s) + wait))
  while apt_locked; do
    [ "$(date +%s)" -lt "$deadline" ] ||
      finish locked "another process has held the package manager's lock for $wait s"
    sleep 5
  done
  [ -z "$(dpkg --audit 2>/dev/null)" ] ||
    finish refused 'dpkg was interrupted on it; first run: dpkg --configure -a'
  for part in / /boot; do
    least=$space
    [ $part = / ] || least=$((space / 4))
    [ $part = / ] || mountpoint -q $part 2>/dev/null || continue
    left=$(df -Pk $part | awk 'NR == 2 {print int($4 / 1024)}')
    [ "$left" -ge "$least" ] ||
      finish refused "$part has $left MiB free, and $least are asked for; make room first"
  done
}

apt_guard_removals() {
  [ "$mode" = dist-upgrade ] || return 0
  for one in $(apt-get -s dist-upgrade 2>/dev/null | awk '$1 == "Remv" {print $2}'); do
    case $one in
      proxmox-ve | pve-manager | pve-cluster | pve-container | qemu-server | pve-ha-manager | corosync)
        finish refused "the upgrade would remove $one: look at its package sources, and at what is held" ;;
    esac
    [ "$(dpkg-query -W -f '${Essential}' "$one" 2>/dev/null)" != yes ] ||
      finish refused "the upgrade would remove $one, which the system needs"
  done
}

# Packages that stay as they are, for as long as this runs.
apt_hold() {
  # shellcheck disable=SC2013 # several words
  for one in $(cat "$dir/held"); do
    apt-mark showhold | grep -qx "$one" || new="$new $one"
  done
  # shellcheck disable=SC2086 # several words
  [ -z "$new" ] || apt-mark hold $new || finish failed "these could not be held:$new"
}

apt_unhold() {
  # shellcheck disable=SC2086 # several words
  [ -z "$new" ] || apt-mark unhold $new
  new=''
}

apt_install() {
  # shellcheck disable=SC2086 # several words
  attempt apt-get -q -y -o Dpkg::Use-Pty=0 -o "DPkg::Lock::Timeout=$wait" install $packages
}
