# shellcheck shell=bash
# Turns the booted system into pve-1 of a simulated cluster. Proxmox's API, commands and /etc/pve
# are the simulator's, and so is all of pve-2 behind its real ssh server. PIVM's scripts, systemd,
# ssh, git and apt really run on pve-1.

start_simulator() {
  systemd-run --quiet --unit=simulator --property=StandardOutput=file:/run/simulator.json \
    --setenv=JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1 --property=StandardError=journal \
    "${simulator:-pivm}" sim --nodes 2 --guests 2 --files /etc/pve --json
  eventually grep -q '"bin"' /run/simulator.json
  # The services have their own /tmp.
  mkdir /run/simulator
  mount --bind /tmp/pivm-sim-* /run/simulator
  cp /run/simulator/qm /run/simulator/ssh
  cp /run/simulator/qm /run/simulator/sh
  cp /run/simulator/{qm,pvesh,pvesm,pvecm,vzdump} /usr/bin/
  ln -s /run/simulator/.socket /usr/bin/.socket
  # The real pct writes on the node.
  mkdir -p /var/lib/lxc /var/lib/vz /etc/network
  install /dev/stdin /usr/bin/pct <<'END'
#!/bin/sh
[ "$1" != set ] || { touch /var/lib/lxc/file && chmod u+s /var/lib/lxc/file; } || exit
exec /run/simulator/pct "$@"
END
  # The simulator learns of a snippet or bridge once the real script has made it. Pending network
  # changes and containers are only in the simulator, but their packages bring setuid files.
  install /dev/stdin /usr/local/bin/sh <<'END'
#!/bin/sh
case "${3-} ${11-}" in
  "pivm-attach pivm-setup" | "pivm-attach pivm-patch") touch /var/lib/lxc/file && chmod u+s /var/lib/lxc/file || exit ;;
esac
case "${3-} ${4-}" in
  "pivm-snippet put") /bin/sh "$@" && /run/simulator/sh "$@" <"$(pvesm path "$5")" ;;
  "pivm-guest-file store") /bin/sh "$@" && file=$(pvesm path "$5:snippets/$6") && base64 "$file" | /run/simulator/sh "$@" ;;
  pivm-attach* | pivm-guest-file*) exec /run/simulator/sh "$@" ;;
  pivm-snippet* | pivm-bridge*) /bin/sh "$@" && /run/simulator/sh "$@" ;;
  "pending ") exec /run/simulator/sh "$@" ;;
  *) exec /bin/sh "$@" ;;
esac
END
  echo 'auto lo' >/etc/network/interfaces
  openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=pve-1 -addext subjectAltName=IP:127.0.0.1 \
    -keyout /etc/pve/local/pve-ssl.key -out /etc/pve/local/pve-ssl.pem 2>/dev/null
}

# Set-up records the node's certificate, but the simulator's server has one of its own.
trust_simulator() {
  sed -i "s/\"fingerprint\": \"[^\"]*\"/$(grep -o '"fingerprint":"[^"]*"' /run/simulator.json)/" /etc/pivm/variables.json
}

start_second_node() {
  ip address add 10.213.8.11 dev lo
  ip address add 10.213.8.12 dev lo
  ssh-keygen -q -t ed25519 -N '' -f /root/.ssh/id_ed25519
  echo "command=\"/run/simulator/ssh pve-2 \\\"\$SSH_ORIGINAL_COMMAND\\\"\" $(</root/.ssh/id_ed25519.pub)" \
    >/root/.ssh/authorized_keys
  echo "pve-2 $(</etc/ssh/ssh_host_ed25519_key.pub)" >/etc/pve/nodes/pve-2/ssh_known_hosts
  rm -f /run/nologin
  systemctl start ssh
}

# VERSION: makes that version of the package "example" the only one that apt can fetch.
offer_package() {
  mkdir -p /srv/example/DEBIAN /srv/apt
  printf 'Package: example\nVersion: %s\nArchitecture: all\nMaintainer: PIVM\nDescription: example\n' "$1" \
    >/srv/example/DEBIAN/control
  dpkg-deb --build /srv/example /srv/apt/example.deb
  {
    cat /srv/example/DEBIAN/control
    stat --printf 'Filename: ./example.deb\nSize: %s\n' /srv/apt/example.deb
    echo "SHA256: $(sha256sum /srv/apt/example.deb | cut -d ' ' -f 1)"
  } >/srv/apt/Packages
  rm -rf /etc/apt/sources.list.d/* /var/lib/apt/lists/*_*
  echo 'deb [trusted=yes] copy:/srv/apt ./' >/etc/apt/sources.list
}

make_node() {
  printf '127.0.0.1 localhost\n10.213.8.11 pve-1\n' >/etc/hosts
  start_simulator
  start_second_node
  offer_package 1
  dpkg --install /srv/apt/example.deb
  install /dev/stdin /usr/sbin/sendmail <<'END'
#!/bin/sh
tr -d '\r' | sed '1,/^$/d' | base64 --decode >>/var/log/pivm/mail
END
  # Only the checks start the jobs, and on a busy machine these get their share of it.
  mkdir -p /run/systemd/system/pivm-{.service,{drift,guests,images,kit}.timer}.d
  printf '[Service]\nNice=0\n' >/run/systemd/system/pivm-.service.d/checks.conf
  for timer in /run/systemd/system/pivm-*.timer.d; do
    printf '[Timer]\nOnCalendar=\nOnCalendar=2150-01-01\n' >"$timer/checks.conf"
  done
}

a_node_is_set_up() {
  make_node
  pvesh set /cluster/firewall/options --enable 1
  pivm setup --yes --quiet --storage local-lvm
  trust_simulator
  pvesh set /access/acl --path / --users pivm@pve --roles Administrator
  sed -i 's|"notifications": {}|"notifications": {"mail": "ops@example.org"}|' /etc/pivm/variables.json
  echo '{"reboot": "never"}' >/etc/pivm/compute/host/proxmox_autoupdate.json
  echo '{"reboot": "never", "vms": ["211"]}' >/etc/pivm/compute/guest/proxmox_lxc_autoupdate.json
}
