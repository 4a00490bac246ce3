#!/usr/bin/env bash
# Compiles PIVM and runs the regular tests.
#
# --checks adds the static checks: formatting, ShellCheck, Error Prone and NullAway.
#
# --quick checks the Java files that have changed since the last commit, or else in the last commit,
# and runs the tests that are nearest to them.
#
# --e2e runs the end-to-end suite alone, against the Proxmox VE that the variables
# PIVM_E2E_ENDPOINT, _TOKEN, _FINGERPRINT, _NODE, _VMIDS, _VM_STORAGE, _CT_STORAGE and
# _CT_TEMPLATE name; without them it runs against the simulator. With PIVM_E2E_NODE_SHELL=local on a
# node as root (elsewhere: the words that run a command on the node, and PIVM_E2E_PMXCFS for where
# its /etc/pve can be read) it acts by the node's commands as well.
#
# --journeys takes the journeys on that Proxmox VE, or those whose class matches a pattern: guests are
# created, changed, moved and restored, and judged from inside.
#
# --compare sends seeded sequences of calls to that Proxmox VE, 5000 calls unless you give a number,
# and lists where the simulator answers differently.
#
# --long runs the slow tests: the largest fault simulations and property tests, processes that are
# killed again and again, other distributions' package managers, and the tasks and random call
# sequences of AI assistants. --random tries new random cases instead of the fixed ones, 100 of each
# kind unless you give a number; a failure prints its seed.
#
# --laws searches for exceptions to the laws in CONTRIBUTING.md, with a new seed: walks of 20000 steps
# unless you give a number, then every trait with every request. --real-laws takes 300 steps on the
# Proxmox VE of --e2e, which needs PIVM_E2E_NODE_SHELL and PIVM_E2E_IMPORT.
#
# --kind runs the proofs for one kind, such as backup-jobs, and writes its schema and reference pages.
#
# --managers kills, pauses and cuts off three managers and their PostgreSQL in the middle of their runs.
#
# --user runs only what depends on who runs it: files, rights, the launcher. It is meant for an ordinary
# user beside root, and fails when a test class that has the tag "user" didn't run.
#
# --clients has the AI clients of others talk to PIVM's server: Gemini CLI, Claude Code, the inspector
# and the conformance tests of their protocol, which come by npm.
#
# --editors opens manifests in VS Code's JSON language service, which comes by npm.
#
# --faults and --mutants ask how good the tests are: the first puts known faults into the code, one of
# them for each law, the second changes the rails and the comparison of guests, each class in ten places
# or as many as are named. The first takes a few minutes, the second half an hour and more.
#
# Missing programs are installed, by root or through sudo if you agree; otherwise their tests are
# skipped, or with PIVM_TEST_STRICT=1 the run fails. No server is installed.
#
# With PIVM_TEST_RERUNS=1, a test that fails runs once more. If it passes then, it is listed as flaky.
# With PIVM_TEST_LONG=1, the regular tests include the slow ones. With a number in PIVM_TEST_SHARE,
# only an eighth of the slowest runs, and the next number takes the next eighth.
#
# It prints how far it is, and what failed. Everything else is in target/test.log.
set -eu
cd -- "$(dirname -- "${BASH_SOURCE[0]}")"

# Prints the changed Java files that still exist.
changed_files() {
  local files file
  files=$(git diff --name-only HEAD -- '*.java' && git ls-files --others --exclude-standard -- '*.java')
  [[ -n $files ]] || files=$(git show --name-only --format= HEAD -- '*.java')
  for file in $files; do
    [[ ! -f $file ]] || printf '%s\n' "$file"
  done
}

# Prints the tests for these files: changed tests, then those named after a changed class, those that
# mention one, and those in the same package.
nearest_tests() {
  local names
  names=$(basename -s .java -- "$@")
  {
    printf '%s\n' "$@"
    sed 's,/src/main/,/src/test/,; s,\.java$,Test.java,' < <(printf '%s\n' "$@")
    git grep -lwF "$names" -- '*Test.java' || true
    dirname -- "${@/src\/main/src/test}" | xargs -I{} git ls-files -- ':(glob){}/*Test.java'
  } | grep 'Test\.java$' | awk '!seen[$0]++' | xargs -r grep -sL -e '^@Tag("long")' -e '^@Longest' | sed -n 1,8p
}

# The static checks take half of the time, so they skip the files that have passed since they or a
# class that they mention were last changed.
checked=target/checked
unchecked_files() {
  local changed
  if [[ ! -e $checked || -n $(find pom.xml ./*/pom.xml -newer "$checked") ]]; then
    printf '**/*.java'
    return
  fi
  changed=$(find ./*/src -name '*.java' -newer "$checked" -printf '%f\n' | sed 's/\.java$//')
  grep -rlwF --include='*.java' "${changed:-no class has this name}" ./*/src |
    awk -F/java/ 'NF == 2 { list = list "," $2 } END { print (NR > 500 || all ? "**/*.java" : "None" list) }' \
      all="$(grep -cx package-info <<<"$changed")" -
}

regular=(verify -T3 ${PIVM_TEST_LONG:+"-DexcludedGroups="})
whole=
case ${1-} in
  "") goals=("${regular[@]}" -Dquick) whole=yes ;;
  --checks) goals=("${regular[@]}" "-Dchecks.files=$(unchecked_files)") whole=yes ;;
  --quick)
    mapfile -t files < <(changed_files)
    if ((${#files[@]} == 0)); then
      printf 'No Java file has changed. To run all tests: ./test.sh\n'
      exit 0
    fi
    mapfile -t tests < <(nearest_tests "${files[@]}")
    names=$(basename -s .java -- "${tests[@]:-None}" | paste -sd,)
    printf 'Tests: %s\n' "${names//,/, }"
    goals=(test -T3 -am -pl "$(printf '%s\n' checks "${files[@]%%/*}" "${tests[@]%%/*}" | sort -u | paste -sd,)"
      "-Dchecks.files=$(printf '%s\n' "${files[@]#*/java/}" | paste -sd,)" "-Dtest=$names"
      -Dmaven.compiler.useIncrementalCompilation=false -Dsurefire.failIfNoSpecifiedTests=false)
    ;;
  --e2e) goals=(test -pl cli -am -Dquick -Dtest.threads=2 '-Dtest=pivm.e2e.*Test,pivm.contract.*Test,RealChangeUndoTest'
    -Dsurefire.failIfNoSpecifiedTests=false) ;;
  --journeys) goals=(test -pl cli -am -Dquick -DexcludedGroups= -Dtest.threads=1 "-Dtest=pivm.cli.journeys.*${2:+$2*}Test"
    -Dsurefire.failIfNoSpecifiedTests=false) ;;
  --compare) goals=(verify -pl engine -am -Dquick -Dtest=RealComparisonTest "-Dpivm.calls=${2:-5000}"
    -Dsurefire.failIfNoSpecifiedTests=false) ;;
  --long) goals=(verify -Dquick -DexcludedGroups= -Dgroups=long -T2) ;;
  --laws) goals=(test -pl cli -am -Dquick -Dtest.jitLevel=4 '-Dtest=LawsTest#inEveryPairAndManyWalks'
    "-Dpivm.laws.steps=${2:-20000}" -Dsurefire.failIfNoSpecifiedTests=false) ;;
  --real-laws) goals=(test -pl cli -am -Dquick '-Dtest=LawsTest#onRealProxmox' "-Dpivm.laws.real=${2:-300}"
    -Dsurefire.failIfNoSpecifiedTests=false) ;;
  --kind) goals=(test -pl cli -am -Dquick -DexcludedGroups= -Dpivm.docs.write=true
    "-Dpivm.collections=${2:?name a kind, such as backup-jobs}" -Dsurefire.failIfNoSpecifiedTests=false
    '-Dtest=CollectionFilesTest,FieldPagesTest,ReferencePagesTest,SimulatedCollectionTest,LinksTest,pivm.cli.laws.One*Test') ;;
  --managers) goals=(test -pl cli -am -Dquick -DexcludedGroups= -Dtest=ManagerFailuresTest
    -Dsurefire.failIfNoSpecifiedTests=false) ;;
  --user) goals=(verify -Dquick -DexcludedGroups= -Dgroups=user) ;;
  --random) goals=(verify -Dquick -DexcludedGroups= -Dgroups=random "-Dpivm.cases=${2:-100}") ;;
  --clients) goals=(verify -pl assistant -am -Dquick '-Dtest=GeminiCliTest,ClaudeCodeTest,ConformanceTest'
    -Dpivm.clients=true -Dsurefire.failIfNoSpecifiedTests=false) ;;
  --editors) goals=(test -pl cli -am -Dquick -Dtest=EditorsTest -Dpivm.editors=true
    -Dsurefire.failIfNoSpecifiedTests=false) ;;
  --faults) goals=(test -pl cli -am -Dquick -Dtest=SeededFaultsTest -Dpivm.faults=true
    -Dsurefire.failIfNoSpecifiedTests=false) ;;
  --mutants) goals=(test -pl engine -am -Dquick -Dtest=None -Pmutants
    "-Dmutants.most=${2:-10}" -Dsurefire.failIfNoSpecifiedTests=false) ;;
  *)
    printf 'Usage: ./test.sh [--checks | --quick | --e2e | --journeys [PATTERN] | --compare [CALLS] | --long | --laws [STEPS] | --real-laws [STEPS] | --kind WORD | --managers | --user | --random [CASES] | --clients | --editors | --faults | --mutants [PLACES]]\n' >&2
    exit 64
    ;;
esac

# Programs that tests run, with the Debian packages that have them.
tools=(xz:xz-utils zstd:zstd bzip2:bzip2 ssh-keygen:openssh-client openssl:openssl ip:iproute2 kill:procps python3:python3
  age:age tcsh:tcsh)
[[ ${1-} != --checks ]] || tools+=(shellcheck:shellcheck)
[[ ${1-} != --editors ]] || tools+=(npm:npm)
# Only root's slow tests use other distributions' package managers.
if ((EUID == 0)) && [[ ${1-} == --long || -n ${PIVM_TEST_LONG-} ]]; then
  tools+=(dnf:dnf zypper:zypper pacman:pacman-package-manager createrepo_c:createrepo-c rpmbuild:rpm)
fi

mkdir -p target
. checks/programs.sh
provide_tools "${tools[@]}"
# Not in target, because root's PostgreSQL runs as another user.
servers=$(mktemp -d /tmp/pivm-servers-XXXXXX)
trap 'rm -rf -- "$servers"' EXIT
provide_servers "$servers"

[[ ${1-} != --checks ]] || checks/scripts.sh
# The journeys type into the built program.
[[ ${1-} != --journeys ]] || ./pivm version

# The launcher finds or installs JDK and Maven, and says what is missing.
JAVA_HOME=$(PIVM_SHOW=maven ./pivm)
export JAVA_HOME
# The static checks fill much memory, which goes faster in large pages.
export MAVEN_OPTS="-Xms2g -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages ${MAVEN_OPTS-}"
# Without them, the build is over before the optimizing compiler would repay its work.
[[ " ${goals[*]} " != *" -Dquick "* ]] || MAVEN_OPTS="-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=200m $MAVEN_OPTS"
# The checks leave classes behind, and would skip the files that these belong to.
rm -rf -- checks/target
# --quick doesn't recompile the users of a changed class.
[[ -z $whole ]] || rm -rf -- */target/classes */target/test-classes */target/maven-status

log=target/test.log
: >"$log"
began=target/test.began
touch "$checked.next" "$began"
# One module's failure doesn't keep the next one's from being seen.
mvn -B -ntp --fail-at-end -Dmaven.test.failure.ignore -D{surefire,failsafe}.rerunFailingTestsCount="${PIVM_TEST_RERUNS:-0}" \
  ${PIVM_TEST_SHARE:+"-Dpivm.share=$PIVM_TEST_SHARE"} "${goals[@]}" >"$log" 2>&1 &
maven=$!
# Prints a line for each module as it begins, and every test class that fails.
tail -n +1 -f --pid="$maven" "$log" | while IFS= read -r line; do
  case $line in
    *'Building '*']') printf '%s  %s\n' "$(date +%T)" "${line#*Building }" | tr -s ' ' ;;
    'Searched: '* | '=== law '* | *'<<< FAILURE!'* | *'<<< ERROR!'*) printf '  %s\n' "$line" ;;
  esac
done
code=0
wait "$maven" || code=$?
[[ ${1-} != --checks ]] || ((code)) || mv -- "$checked.next" "$checked"
# Without its list of sources, the next ordinary build compiles everything again.
[[ ${1-} != --quick ]] || rm -rf -- */target/maven-status

# Each run of tests ends with its sum; those of single classes name the class.
sum=$(sed -nE 's/.*Tests run: ([0-9]+), Failures: ([0-9]+), Errors: ([0-9]+), Skipped: ([0-9]+)(, Flakes: [0-9]+)?$/\1 \2 \3 \4/p' "$log" |
  awk '{ run += $1; failed += $2 + $3; skipped += $4 } END { print run - failed - skipped, failed + 0, skipped + 0 }')
read -r passed failed skipped <<<"$sum"
((failed == 0)) || code=1
sed -nE '/^\[WARNING\] Flakes:/,/Tests run:/{s/^\[WARNING\] (pivm\..*)/Flaky, please fix: \1/p; s/^\[ERROR\] +Run 1: (.{0,300}).*/  \1/p;}' "$log"
if [[ ${1-} == --user ]] && ((code == 0)); then
  mapfile -t marked < <(grep -rl --include='*.java' '^@Tag("user")' -- */src/test)
  ((${#marked[@]} > 0)) || marked=("any class with the tag")
  for file in "${marked[@]}"; do
    name=${file##*/}
    if ! grep -q -E "Tests run: [1-9].* (in|--) .*\\b${name%.java}\$" "$log"; then
      printf '  %s did not run\n' "${name%.java}" >&2
      code=1
    fi
  done
fi
if ((code)); then
  { grep -A 15 -E '^\[ERROR\] .* <<< (FAILURE|ERROR)!$' "$log" || grep -E '^\[ERROR\]' "$log"; } | head -n 200 >&2 || true
  grep -E '^\[(WARNING|ERROR)\] /.*\.java:' "$log" | sort -u | head -n 50 >&2 || true
  printf 'The whole log is %s.\n' "$PWD/$log" >&2
elif [[ -n $whole ]]; then
  ./pivm version
fi
if [[ ${1-} == --compare ]]; then
  grep -E '^Comparison: ' "$log" || true
fi
if [[ ${1-} == --*laws ]]; then
  sed -n 's/^Laws: //p' "$log"
fi
if [[ ${1-} == --mutants ]]; then
  grep -E 'Generated .* mutations|Test strength|Line Coverage' "$log" || true
  exit "$code"
fi
reasons=$(skip_reasons "$began")
[[ -z $reasons ]] || printf 'Skipped, and why:\n%s\n' "$reasons"
if [[ -n ${PIVM_TEST_STRICT-} && $reasons == *"isn't installed"* ]]; then
  printf 'With PIVM_TEST_STRICT, a missing program is a failure.\n' >&2
  code=1
fi
printf '%d passed, %d failed, %d skipped\n' "$passed" "$failed" "$skipped"
exit "$code"
