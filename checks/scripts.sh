#!/usr/bin/env bash
# Runs ShellCheck on every shell script of the repository.
set -eu
cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.."

parts=engine/src/main/resources/pivm/engine/run/workers/script
inside=engine/src/main/resources/pivm/engine/observe/inside
whole=()
posix=("$parts/seal.sh")
while IFS= read -r file; do
  IFS= read -r first <"$file" || true
  case $first in
    '#!'*sh | '# shellcheck shell='*) whole+=("$file") ;;
    *) [[ $file != *.sh || $file =~ $inside/(facts|logs|look).sh ]] || posix+=("$file") ;;
  esac
done < <(find . \( -name target -o -name .git -o -path ./infra -o -path "./$parts" \) -prune -o \
  -type f \( -name '*.sh' -o -perm -u+x -o -path './packaging/*' \) -print)

# The parts of the guests' scripts share their variables, so they are checked as one file.
mkdir -p target
joined=target/guest-scripts.sh
{
  cat "$parts/common.sh" "$inside/facts.sh"
  find "$parts" -name '*.sh' ! -name common.sh ! -name verbs.sh ! -name seal.sh | LC_ALL=C sort | xargs cat
  cat "$parts/verbs.sh"
} >"$joined"
look=target/look.sh
{
  echo home=/
  cat "$inside"/{facts,logs,look}.sh
} >"$look"

code=0
shellcheck "${whole[@]}" || code=1
# Setup and upgrade define the same functions, which would count as unreachable code.
shellcheck --exclude=SC2317,SC2329 "$joined" || code=1
shellcheck --shell=sh "${posix[@]}" "$look" || code=1
exit "$code"
