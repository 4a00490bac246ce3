#!/usr/bin/env bash
# Makes target/pivm-VERSION-linux-ARCH.tar.gz, with its own Java runtime, and
# target/pivm-VERSION-portable.tar.gz, for any JDK 25. The same sources and JDK give the same files.
set -eu -o pipefail
cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.."
. packaging/contents.sh
no_arguments "$@"
[[ $OSTYPE == linux* ]] || die "the archives are made on Linux"
build

name=pivm-$version
stage=target/archives/$name
rm -rf target/archives
add_program "$stage"
add_tree "$stage/share"
add_docs "$stage"
cp LICENSE cli/src/launcher/jdk.sh "$stage/"
install -D -m 755 packaging/archive-launcher "$stage/bin/pivm"
ln -s ../bin/pivm "$stage/share/pivm" # called by the tree's scripts
find "$stage/lib" -name '*.jar' | sort | xargs cat | sha256sum >"$stage/lib/checksum"

pack() {
  local archive=target/$name-$1.tar.gz
  tar -c -C target/archives --format=ustar --sort=name --mtime="@$SOURCE_DATE_EPOCH" \
    --owner=0 --group=0 --numeric-owner --mode=u=rwX,go=rX,a-s "$name" | gzip -n >"$archive"
  printf '%s  %d MiB, needs %s\n' "$archive" $(($(stat -c %s "$archive") / 1048576)) "$2"
}
pack portable "Java 25"
add_runtime "$stage"
pack "linux-$(uname -m)" "glibc $glibc"
