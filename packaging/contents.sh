# shellcheck shell=bash disable=SC2034
# What the Debian package, the archives and the image have in common. Sourced in the repository's root.

die() {
  printf '%s: %s\n' "${0##*/}" "$1" >&2
  exit 1
}

no_arguments() {
  case ${1-} in
    "") ;;
    -h | --help)
      sed -n '2,3s/^# //p' "packaging/${0##*/}"
      exit 0
      ;;
    *) die "it takes no arguments" ;;
  esac
}

# Builds PIVM if necessary, sets jdk and version, and fixes what would differ between two builds.
build() {
  ./pivm version >/dev/null
  jdk=$(PIVM_SHOW=jdk ./pivm)
  version=$(sed -n 's:^  <version>\(.*\)</version>:\1:p' pom.xml)
  : "${SOURCE_DATE_EPOCH:=$(packaging/commit.sh --time)}" "${SOURCE_DATE_EPOCH:=1768608000}"
  export SOURCE_DATE_EPOCH LC_ALL=C.UTF-8 TZ=UTC
  umask 022
}

# Sets engine to podman or docker.
find_engine() {
  engine=$(command -v podman || command -v docker) || die "images take podman or docker"
}

add_program() {
  mkdir -p "$1"
  cp -r cli/target/pivm/lib cli/src/launcher/start.sh "$1/"
  install -m 755 packaging/make-cache "$1/"
  # A commit that changes no code doesn't cause a new build.
  packaging/commit.sh >"$1/lib/commit"
}

# Adds a Java runtime for the program in folder $1. Sets elf to its native files, and glibc to the
# version that they need.
add_runtime() {
  local jars modules bare
  # The modules that the jars use, and those that are only found at run time.
  # The mail library would add java.desktop, for attached pictures, and Apache Commons for beans.
  mapfile -t jars < <(find "$1/lib" -maxdepth 1 -name '*.jar' ! -name 'angus-*' ! -name 'jakarta.*' \
    ! -name 'commons-*' | sort)
  modules=$("$jdk/bin/jdeps" --multi-release 25 --ignore-missing-deps --print-module-deps \
    "${jars[@]}" 2>/dev/null | tail -n 1),java.logging,java.naming,java.management,java.security.jgss,java.sql,java.xml
  # Stripping native libraries as well takes objcopy, of the package binutils.
  command -v objcopy >/dev/null && bare=--strip-debug || bare=--strip-java-debug-attributes
  "$jdk/bin/jlink" --add-modules "$modules,jdk.crypto.ec,jdk.unsupported" "$bare" \
    --no-header-files --no-man-pages --compress zip-0 --output "$1/runtime"
  rm -f "$1/runtime/bin/keytool" "$1/runtime/lib/jexec"
  # Debian's JDK brings what debuggers read along, ten times as much as all the rest.
  find "$1/runtime" -name '*.debuginfo' -delete
  mapfile -t elf < <(find "$1/runtime" -type f \( -name '*.so' -o -path '*/bin/*' -o -name jspawnhelper \))
  if command -v strip >/dev/null; then
    strip --strip-unneeded --remove-section=.comment --remove-section=.note "${elf[@]}"
  else
    printf 'Without strip (package binutils) the runtime becomes some MiB larger\n' >&2
  fi
  glibc=$(grep -aoh 'GLIBC_2\.[0-9]*' "${elf[@]}" | sort -uV | tail -n 1)
  glibc=${glibc#GLIBC_}
}

# Adds the files that `pivm setup` and `pivm init` copy.
add_tree() {
  local part
  mkdir -p "$1"
  for part in variables.json GEMINI.md setup.sh uninstall.sh compute storage network cluster; do
    [[ ! -e $part ]] || cp -r "$part" "$1/"
  done
  rm -rf "${1:?}"/*/*/update-logs
}

add_docs() {
  mkdir -p "$1"
  cp -r README.md CHANGELOG.md NOTICE docs examples "$1/"
  rm -r "$1/docs/pictures"
}
