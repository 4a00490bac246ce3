#!/bin/bash
# What LocalSshd runs for each login. The address 127.0.0.N plays the node pve-N.
here=$(dirname "$0")
read -r _ _ address _ <<<"$SSH_CONNECTION"
node=pve-${address##*.}

if [[ ${1-} == simulate ]]; then
  shift
  case $* in
    *assemble_ticket*) echo simulated; exit ;;
    */priv/pivm/*) exec "$@" ;;
  esac
  words=()
  for word; do
    word=${word//"$here/$node"//etc/pve}
    words+=("'${word//\'/\'\\\'\'}'")
  done
  exec "$here/simulator/ssh" "root@$node" -- "${words[@]}"
fi

[[ -e $here/quiet ]] || printf 'Welcome!\nno line end'
printf 'a noisy .bashrc' >&2
line=${SSH_ORIGINAL_COMMAND//\/etc\/pve/"$here/$node"}
[[ $line != *pve-root-ca.pem* ]] || echo "$node" >>"$here/logins"
[[ ! -d $here/simulator ]] || line=${line/\$0 \"\$@\"/"\$0 bash $0 simulate \"\$@\""}
PATH=$here/remote:$PATH exec "$(<"$here/shell")" -c "$line"
