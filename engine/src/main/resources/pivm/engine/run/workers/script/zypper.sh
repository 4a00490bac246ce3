
# openSUSE and SUSE.

zypper_packages() { rpm_packages; }

# ZYPPER_EXIT_ZYPP_LOCKED (zypper(8)).
zypper_locked() { [ "$code" -eq 7 ]; }

zypper_pending() {
  ZYPP_READONLY_HACK=1 timeout 20 zypper -q --non-interactive --no-refresh list-updates |
    grep -c '^v '
}

zypper_index() { attempt zypper --non-interactive refresh; }

zypper_sources() {
  for one in $(zypper -q --non-interactive --no-refresh repos -E 2>/dev/null | awk -F'|' '$1 ~ /^ *[0-9]+ *$/ {gsub(/ /, "", $2); print $2}'); do
    if attempt zypper --non-interactive refresh "$one" >>"$dir/log"; then
      echo "$one" >>"$dir/working"
    else
      echo "$one: $(wrong)"
    fi
  done
}

zypper_security() {
  zypper -q --non-interactive list-patches --category security 2>/dev/null |
    awk -F'|' 'NF > 5 && / needed / {gsub(/ /, "", $2); print $2}'
}

zypper_upgrade() {
  # A rolling distribution is only ever brought to its next state as a whole.
  case $(field ID) in
    opensuse-tumbleweed | opensuse-slowroll) what=dist-upgrade ;;
    *) what=update ;;
  esac
  alone=''
  ! partial || {
    alone='--no-refresh'
    what="$what $(sed 's/^/--repo /' "$dir/working" | tr '\n' ' ')"
  }
  # shellcheck disable=SC2086 # several words
  attempt zypper --non-interactive $alone $what --auto-agree-with-licenses
  # It renewed itself, and wants to be run again for the rest.
  # shellcheck disable=SC2086 # several words
  [ "$code" -ne 103 ] || attempt zypper --non-interactive $alone $what --auto-agree-with-licenses
  # From 100 on it tells what is to be done next, such as a restart.
  [ "$code" -eq 0 ] || [ "$code" -ge 100 ]
}

zypper_install() {
  # shellcheck disable=SC2086 # several words
  attempt zypper --non-interactive install --auto-agree-with-licenses $packages
  # From 100 on it tells what is to be done next, such as a restart.
  [ "$code" -eq 0 ] || { [ "$code" -ge 100 ] && [ "$code" -ne 104 ]; }
}
