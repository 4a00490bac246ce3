
# What a new guest is told to install and to run, once.
#
#   missed ID                   why cloud-init has not begun it, and will not; nothing while it may

home=/var/lib/pivm-setup

# WAIT TEXT PACKAGES BYTES [agent]; the script comes by standard input. One that came in part is
# never run.
prepare() {
  printf '%s' "$1" >"$home/$id/wait"
  printf '%s' "$3" >"$home/$id/packages"
  printf '%s\n' "$2" >"$home/$id/patch.sh"
  [ -z "${5:-}" ] || : >"$home/$id/agent"
  [ "$4" -gt 0 ] || return 0
  (umask 077 && cat >"$home/$id/script")
  [ "$(wc -c <"$home/$id/script")" -eq "$4" ]
}

run() {
  take_on "$1"
  [ ! -f "$dir/agent" ] || add_agent
  packages=$(cat "$dir/packages")
  [ -z "$packages" ] || add_packages
  [ ! -f "$dir/script" ] || run_script
  finish 'done' ''
}

# Whoever wants to know how far this is asks the guest agent, which many images of VMs lack. It comes
# first, so that it can tell when the rest fails.
add_agent() {
  if ! has qemu-ga && [ "$manager" != none ]; then
    packages=qemu-guest-agent
    ! index || own install
  fi
  if has systemctl; then
    systemctl start qemu-guest-agent
  elif has rc-service; then
    rc-update add qemu-guest-agent
    rc-service qemu-guest-agent start
  fi
}

# A system that has just started may take a moment to have its address and its name servers.
index() {
  latest=$(($(date +%s) + 60))
  until routed || [ "$(date +%s)" -ge $latest ]; do sleep 1; done
  until own index; do
    [ "$(date +%s)" -lt $latest ] || return 1
    sleep 3
  done
}

add_packages() {
  [ "$manager" != none ] ||
    finish failed "its system ($(field PRETTY_NAME)) has none of apt, dnf, apk, pacman, zypper"
  index || failed index 'the package lists could not be read'
  own install || failed install 'its packages could not be installed'
}

missed() {
  if ! has cloud-init; then
    [ -d "$home/$1" ] || echo 'there is no cloud-init in it'
    return 0
  fi
  said=$(cloud-init status 2>/dev/null | sed -n 's/^status: //p')
  case $said in
    '' | 'not '* | running) ;;
    *) [ -d "$home/$1" ] || echo "cloud-init has ended without it (status: $said)" ;;
  esac
}

run_script() {
  echo '+ the script'
  before=$(wc -l <"$dir/log")
  set -- sh "$dir/script"
  if [ "$(head -c 2 "$dir/script")" = '#!' ]; then
    chmod 700 "$dir/script"
    set -- "$dir/script"
  fi
  (cd / && HOME=/root "$@")
  code=$?
  rm -f "$dir/script"
  said=$(tail -n "+$((before + 1))" "$dir/log" | grep -v '^ *$' | tail -n 1)
  [ $code -eq 0 ] || finish failed "its script ended with $code${said:+: $said}"
}
