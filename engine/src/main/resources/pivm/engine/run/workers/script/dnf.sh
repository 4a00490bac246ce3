
# Fedora and what comes from it; the elder of them have yum.

dnf_packages() { rpm_packages; }

rpm_packages() { rpm -qa --qf '%{NAME}.%{ARCH} %{VERSION}-%{RELEASE}\n'; }

# Its own exit code for that (dnf(8)); the elder yum has only words.
dnf_locked() { [ "$manager" = dnf ] && [ "$code" -eq 200 ]; }

dnf_pending() {
  timeout 20 "$manager" -C -q --setopt=exit_on_lock=1 check-update | awk 'NF == 3' | wc -l
}

# Lists that are a day old would do for it otherwise; the elder yum knows no --refresh.
dnf_index() {
  case $manager in
    dnf) attempt dnf -y --refresh --setopt=exit_on_lock=1 makecache ;;
    yum) attempt yum -y clean expire-cache && attempt yum -y makecache ;;
  esac
}

# Each is asked alone: what is said of several differs from version to version.
dnf_sources() {
  for one in $("$manager" -C -q repolist 2>/dev/null | awk '$1 != "repo" {sub(/^[!*]/, "", $1); sub(/\/.*/, "", $1); print $1}'); do
    if attempt "$manager" -y --disablerepo='*' --enablerepo="$one" makecache >>"$dir/log"; then
      echo "$one" >>"$dir/working"
    else
      echo "$one: $(wrong)"
    fi
  done
}

dnf_without() { [ ! -s "$dir/dead" ] || sed 's/:.*//; s/^/--disablerepo=/' "$dir/dead"; }

# dnf 5 has the type in a column of its own: "Name Type Severity Package Issued".
dnf_security() {
  # shellcheck disable=SC2046 # several words
  "$manager" -q $(dnf_without) updateinfo list --security 2>/dev/null |
    awk '$1 == "Name" && $2 == "Type" {next}
      $2 == "security" && NF >= 4 {print $4; next}
      NF >= 3 {print $3}' | sort -u
}

# shellcheck disable=SC2046 # several words
dnf_upgrade() { attempt "$manager" -y --setopt=exit_on_lock=1 $(dnf_without) upgrade; }

dnf_kept() { awk '{print $1}'; }

dnf_restart() {
  [ "$manager" = dnf ] && dnf -q needs-restarting --help >/dev/null 2>&1 || return 0
  dnf -q needs-restarting -r >/dev/null 2>&1 || echo 'dnf needs-restarting'
}

# shellcheck disable=SC2086 # several words
dnf_install() { attempt "$manager" -y install $packages; }
