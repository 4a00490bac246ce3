# shellcheck shell=bash
# Finds Java 25 for the launchers. Runs under bash 3.2, and only forks as a last resort.

# Succeeds if folder $1 holds Java 25 with the program $2. Sets jdk to the folder, and release to the
# text that identifies its build.
is_jdk_25() {
  jdk=$1
  release=
  [[ -x $jdk/bin/$2 && -r $jdk/release ]] || return 1
  IFS= read -r -d '' release <"$jdk/release"
  [[ $release == *'JAVA_VERSION="25'[.\"]* ]]
}

# Sets jdk and release to the first Java 25 that has the program $1: java to run, javac to build.
find_jdk() {
  local folder rest=${PATH-}: shims=()
  [[ -n ${JAVA_HOME-} ]] && is_jdk_25 "$JAVA_HOME" "$1" && return 0
  while [[ -n $rest ]]; do
    folder=${rest%%:*} rest=${rest#*:}
    [[ $folder == /* && -x $folder/java ]] || continue
    is_jdk_25 "${folder%/bin*}" "$1" && return 0
    shims+=("$folder/java")
  done
  for folder in /usr/lib/jvm/* {"${HOME-}",}/Library/Java/JavaVirtualMachines/*/Contents/Home \
    {/opt/homebrew,/usr/local}/opt/openjdk{@25,}/libexec/openjdk.jdk/Contents/Home; do
    is_jdk_25 "$folder" "$1" && return 0
  done
  # Behind a link or a version manager's script, only Java itself knows its folder.
  local shim
  for shim in ${shims[@]+"${shims[@]}"}; do
    folder=$("$shim" -XshowSettings:properties -version 2>&1 </dev/null | sed -n 's/^ *java\.home = //p')
    is_jdk_25 "$folder" "$1" && return 0
  done
  return 1
}
