#!/bin/sh
# Prints the commit of these sources, or with --time its time in seconds. Prints nothing if unknown.
cd -- "$(dirname -- "$0")/.." >/dev/null || exit

# git archive fills these in: see .gitattributes.
commit='$Format:%H$'
time='$Format:%ct$'
modified=
if [ -e .git ]; then
  commit=$(git rev-parse --verify HEAD 2>/dev/null) || exit 0
  time=$(git log -1 --no-show-signature --format=%ct)
  [ -z "$(git --no-optional-locks status --porcelain --untracked-files=no)" ] || modified=-modified
fi
case $commit,${1-} in
  \$*) ;;
  *,--time) printf '%s\n' "$time" ;;
  *) printf '%.12s%s\n' "$commit" "$modified" ;;
esac
