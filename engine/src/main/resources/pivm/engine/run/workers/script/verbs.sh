
verb=$1
shift
case $verb in
  probe | begin | run | poll | services | lost | restart | health | missed | revert) "$verb" "$@" ;;
  *)
    echo "no such verb: $verb" >&2
    exit 64
    ;;
esac
