#!/usr/bin/env bash
# One trial of the archives. try-clean-root.sh runs it as root inside its throwaway system, which has
# the user anna, no Java, and the archives beside this file.
#
#   try-archives.sh linux | portable | github | gitlab
set -eu -o pipefail
here=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")" && pwd)
work=$(mktemp -d)
chmod 755 "$work"
cd "$work"
for kind in linux portable; do
  mkdir "the $kind"
  tar -xzf "$here/$kind.tar.gz" -C "the $kind" --strip-components=1
done
linux="$work/the linux"
portable="$work/the portable"

as_anna() {
  runuser -u anna -- env HOME="$work/anna" "$@"
}

# Starts a simulated cluster, and commits a change to one of its guests in anna/infra.
prepare_change() {
  "$linux/bin/pivm" sim --listen 127.0.0.1:0 --guests 4 --json >sim.json &
  sim=$!
  trap 'kill "$sim"' EXIT
  until [[ -s sim.json ]]; do
    kill -0 "$sim"
    sleep 0.2
  done
  for name in endpoint token fingerprint; do
    export "PIVM_${name^^}=$(sed "s/.*\"$name\":\"\([^\"]*\)\".*/\1/" sim.json)"
  done
  install -d -o anna anna
  as_anna PATH="$linux/bin:$PATH" sh -ec 'pivm init --import anna/infra; cd anna/infra
    pivm guest set 100 memory=768
    git add .; git -c user.name=anna -c user.email=anna@example.org commit -qm "More memory"'
}

# Runs the workflow under heading $1 of docs/guides/gitops.md in the current folder. Its commands are
# the lines that start with $2, and $3 is the runner's expression for the checkout.
run_workflow() {
  local yaml trust code=0
  yaml=$(sed -n "/^### $1/,/^\`\`\`\$/p" "$linux/docs/guides/gitops.md")
  trust=$(sed -n 's/^ *PIVM_TRUST: //p' <<<"$yaml")
  sed -nE "/^ *(- run: \||script:)/,/^ *(env|artifacts):/s/^$2//p" <<<"$yaml" >"$work/job"
  mkdir -m 700 "$work/home"
  export HOME=$work/home PIVM_ARCHIVE=file://$here/linux.tar.gz GITHUB_STEP_SUMMARY=$work/summary
  # Without the workflow's PIVM_TRUST, such a checkout must be refused.
  bash -e "$work/job" || code=$?
  ((code == 77))
  PIVM_TRUST=${trust/"$3"/$PWD} bash -e "$work/job"
  grep 768 plan.md
}

case $1 in
  linux)
    prepare_change
    ln -s "the linux/bin/pivm" link
    cd anna/infra
    as_anna ../../link apply --yes
    as_anna ../../link plan --detailed-exitcode
    ;;
  portable)
    { "$portable/bin/pivm" version 2>&1 || true; } | grep 'Java 25 was not found'
    mkdir links
    ln -s "$linux/runtime/bin/java" links/java
    for java in "JAVA_HOME=$linux/runtime" "PATH=$linux/runtime/bin:$PATH" "PATH=$work/links:$PATH"; do
      as_anna "$java" "$portable/bin/pivm" version | grep -F "$(<"$portable/lib/commit")"
    done
    ;;
  github)
    prepare_change
    cd anna/infra
    run_workflow GitHub ' {10}' '${{ github.workspace }}'
    cmp plan.md "$work/summary"
    ;;
  gitlab)
    prepare_change
    chown -R root anna
    umask 000
    git clone -q anna/infra builds/group/infra
    cd builds/group/infra
    run_workflow GitLab ' {4}- ' '$CI_PROJECT_DIR'
    ;;
  *) exit 64 ;;
esac
