# Makes and removes the bridges of a rehearsal on a node. They are in no configuration file, so
# they end with the node's next restart at the latest.

# NAME
open() {
  ip link add name "$1" type bridge || exit
  # The node itself must not answer or route for a copy: Linux does both on any interface.
  for setting in ipv4/conf/"$1"/arp_ignore=8 ipv4/conf/"$1"/forwarding=0 \
    ipv4/conf/"$1"/rp_filter=1 ipv6/conf/"$1"/disable_ipv6=1; do
    file=/proc/sys/net/${setting%=*}
    [ ! -e "$file" ] || echo "${setting#*=}" >"$file" || exit
  done
  ip link set dev "$1" arp off up
}

# PREFIX: removes the bridges that have no ports.
drop() {
  for bridge in $(ip -o link show type bridge | sed -n "s/^[0-9]*: \($1[a-z]\):.*/\1/p"); do
    [ -n "$(ip -o link show master "$bridge")" ] || ip link delete "$bridge" || exit
  done
}

case $1:$2 in
  open:pivmr[0-9]* | drop:pivmr[0-9]*) "$1" "$2" ;;
  *) exit 64 ;;
esac
