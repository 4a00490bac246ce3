#!/usr/bin/env bash
# Makes the container image pivm:VERSION with podman or docker, and saves it as
# target/pivm-VERSION-image-ARCH.tar.gz. PIVM_IMAGE_BASE names another Debian 13 image to start from.
set -eu -o pipefail
cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.."
. packaging/contents.sh
no_arguments "$@"
find_engine
packaging/make-archives.sh >/dev/null
build

context=target/image
rm -rf "$context"
mkdir -p "$context/pivm"
tar -xzf "target/pivm-$version-linux-$(uname -m).tar.gz" -C "$context/pivm" --strip-components=1
cp packaging/Containerfile "$context/"
# Podman would call it localhost/pivm, which Docker doesn't take for pivm.
image=docker.io/library/pivm:$version
"$engine" build --network host --file "$context/Containerfile" --tag "$image" \
  ${PIVM_IMAGE_BASE:+--build-arg "BASE=$PIVM_IMAGE_BASE"} \
  --label "org.opencontainers.image.version=$version" \
  --label "org.opencontainers.image.revision=$(packaging/commit.sh)" \
  --label org.opencontainers.image.licenses=Apache-2.0 "$context" >target/image.log 2>&1 || {
  tail -n 5 target/image.log >&2
  die "the build failed; the whole log is target/image.log"
}
file=target/pivm-$version-image-$(uname -m).tar.gz
"$engine" save "$image" | gzip -n >"$file"
printf '%s  %d MiB, the image pivm:%s\n' "$file" $(($(stat -c %s "$file") / 1048576)) "$version"
