#!/usr/bin/env bash
# Measures PIVM and prints a Markdown table. Uses this machine alone, for about an hour.
#   benchmarks/run.sh [ROUNDS [PART...]]
# ROUNDS is how often each thing is measured (5); the median counts. Without a PART, all are measured.
# The last column marks each figure that misses its limit.
set -eu

here=$(cd -P -- "$(dirname -- "${BASH_SOURCE[0]}")" && pwd)
root=${here%/*}
rounds=${1:-5}
released=30be8bc40
all=(plans start release release-pages sizes datacenter firewall timers snapshots clusters fleet runs ssh system store images page idle planner needs)
parts=("${@:2}")
((${#parts[@]})) || parts=("${all[@]}")
for part in "${parts[@]}"; do
  if [[ " ${all[*]} " != *" $part "* ]]; then
    printf 'benchmarks: there is no part %s; choose from: %s\n' "$part" "${all[*]}" >&2
    exit 64
  fi
done

if [[ " ${parts[*]} " == *" "@(fleet|store)" "* ]] && ! type -P pg_virtualenv >/dev/null; then
  printf 'benchmarks: the parts fleet and store need the package postgresql. Install it, or name the other parts\n' >&2
  exit 1
fi

"$root/pivm" version >/dev/null
jdk=$(PIVM_SHOW=jdk "$root/pivm")
target=$here/target
if [[ ! -e $target/built || -n $(find "$root/pom.xml" "$root"/*/pom.xml "$root"/*/src/main -newer "$target/built" -print -quit) ]]; then
  mkdir -p "$target"
  # Jars of an earlier version would come first on the class path.
  rm -rf -- "${target:?}/lib"
  (cd "$root" && JAVA_HOME=$jdk mvn -B -q -DskipTests -Dquick package -pl benchmarks -am) >"$target/build.log" 2>&1 || {
    printf 'benchmarks: the build failed; see %s\n' "$target/build.log" >&2
    exit 1
  }
  touch "$target/built"
fi

earlier=$target/release-$released
if [[ " ${parts[*]} " == *" "@(release|start)* ]]; then
  if [[ ! -d $earlier ]]; then
    git -C "$root" archive -o "$target/release.tar" "$released" || {
      printf 'benchmarks: comparing with the last release needs a clone with commit %s\n' "$released" >&2
      exit 1
    }
    mkdir "$earlier"
    tar -xf "$target/release.tar" -C "$earlier"
  fi
  "$earlier/pivm" version >/dev/null
fi

if [[ " ${parts[*]} " == *" "@(ssh|system)" "* ]]; then
  cd -- "$root"
  . checks/programs.sh
  servers=$(mktemp -d /tmp/pivm-servers-XXXXXX)
  trap 'rm -rf -- "$servers"' EXIT
  provide_servers "$servers"
fi

classpath="$target/classes:$target/lib/*"
[[ " ${parts[*]} " != *" planner "* ]] || "$jdk/bin/java" -Xmx1g -cp "$classpath" org.openjdk.jmh.Main -jvmArgs -Xmx1g \
  -rf csv -rff "$target/jmh.csv" PlanBenchmark ConsequenceBenchmark >"$target/jmh.log" 2>&1
printf 'load %s on %s processors\n\n' "$(cut -d ' ' -f 1-3 /proc/loadavg)" "$(nproc)"
"$jdk/bin/java" -Xmx2g -cp "$classpath" pivm.benchmarks.Report "$root/pivm" "$earlier/pivm" "$rounds" "$target/jmh.csv" "${parts[@]}"
