
# Arch.

pacman_packages() { pacman -Q; }

pacman_pending() { timeout 20 pacman -Qu | wc -l; }

pacman_index() { attempt pacman -Sy --noconfirm; }

# Its configuration with these sources only.
pacman_only() {
  awk -v names=" $* " '/^[ \t]*\[/ {
      name = $0
      gsub(/^[ \t]*\[|\].*$/, "", name)
      on = name == "options" || index(names, " " name " ")
    }
    on' /etc/pacman.conf >"$dir/pacman.conf"
}

# Arch itself is only whole with all of its own sources; those of others can be left out.
pacman_sources() {
  for one in $(pacman-conf --repo-list); do
    pacman_only "$one"
    if attempt pacman --config "$dir/pacman.conf" -Sy --noconfirm >>"$dir/log"; then
      echo "$one" >>"$dir/working"
    else
      case $one in core | extra | multilib) : >"$dir/working" && return ;; esac
      echo "$one: $(wrong)"
    fi
  done
  # shellcheck disable=SC2046 # several words
  pacman_only $(cat "$dir/working")
}

# What signs the others comes first: an old keyring refuses them all.
pacman_upgrade() {
  config=/etc/pacman.conf
  ! partial || config=$dir/pacman.conf
  ! pacman -Qq archlinux-keyring >/dev/null 2>&1 ||
    attempt pacman --config "$config" -S --needed --noconfirm archlinux-keyring || return
  attempt pacman --config "$config" -Su --noconfirm
}

# Its lock is a file that outlives it.
pacman_stale() {
  [ ! -e /var/lib/pacman/db.lck ] || grep -qx pacman /proc/[0-9]*/comm 2>/dev/null ||
    echo '; no pacman runs, so /var/lib/pacman/db.lck may be left from one that was cut off'
}

# A new package may need newer ones than a template has, and Arch has no other way to be whole.
# shellcheck disable=SC2086 # several words
pacman_install() { pacman_upgrade && attempt pacman -S --needed --noconfirm $packages; }
