#!/usr/bin/env bash
# Makes target/pivm_VERSION_ARCH.deb: PIVM with a Java runtime of its own. It needs what ./pivm needs
# to build, and dpkg-deb. The same sources and JDK give the same file, bit by bit.
set -eu
root=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.." && pwd)
cd -- "$root"
. packaging/contents.sh
no_arguments "$@"
command -v dpkg-deb >/dev/null || die "dpkg-deb is missing: this is made on Debian (package dpkg)"

build
version=${PIVM_DEB_VERSION:-$version}
arch=$(dpkg --print-architecture)

stage=target/deb/pivm
rm -rf target/deb
mkdir -p "$stage"/{DEBIAN,usr/bin}
lib=$stage/usr/lib/pivm

add_program "$lib"
add_runtime "$lib"
add_tree "$stage/usr/share/pivm"
add_docs "$stage/usr/share/doc/pivm"
install -m 755 packaging/pivm "$stage/usr/bin/pivm"
ln -s docs/getting-started/setup.md "$stage/usr/share/doc/pivm/setup.md" # named by the units
cp packaging/debian/copyright "$stage/usr/share/doc/pivm/"
mkdir -p "$stage/usr/share/lintian/overrides"
cp packaging/debian/lintian-overrides "$stage/usr/share/lintian/overrides/pivm"
printf 'pivm (%s) unstable; urgency=medium\n\n  * See CHANGELOG.md in this folder.\n\n -- PIVM <pivm@localhost>  %s\n' \
  "$version" "$(date -u -R -d "@$SOURCE_DATE_EPOCH")" | gzip -9n >"$stage/usr/share/doc/pivm/changelog.gz"

# Completion and the manual are what the program itself says.
pivm() {
  "$lib/runtime/bin/java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dpivm.columns=100 \
    -cp "$lib/lib/pivm.jar" pivm.cli.Main "$@"
}
mkdir -p "$stage"/usr/share/{bash-completion/completions,zsh/vendor-completions,man/man1}
# shellcheck disable=SC2001
pivm completion bash | sed 's/^# on .* by /# by /' >"$stage/usr/share/bash-completion/completions/pivm"
cat >"$stage/usr/share/zsh/vendor-completions/_pivm" <<'END'
#compdef pivm
autoload -Uz +X bashcompinit && bashcompinit
source /usr/share/bash-completion/completions/pivm
END
{
  printf '.TH PIVM 1 "%s" "PIVM %s" "User Commands"\n.SH NAME\n' \
    "$(date -u -d "@$SOURCE_DATE_EPOCH" +%F)" "$version"
  printf 'pivm \\- guests declared in JSON become running ones on Proxmox VE\n.SH SYNOPSIS\n.B pivm\n[\\fICOMMAND\\fR] [\\fIOPTIONS\\fR]\n.SH DESCRIPTION\n.nf\n'
  { pivm help all; pivm help options; pivm help exit-codes; } | sed -e 's/\\/\\e/g' -e "s/^\([.']\)/\\\\\&\1/" -e 's/-/\\-/g'
  printf '.fi\n.SH FILES\n.TP\n.I /etc/pivm\nmanifests and variables.json\n.TP\n.I /var/lib/pivm\nhistory and state\n.TP\n.I /var/log/pivm\nlogs of the timers\n.SH SEE ALSO\n/usr/share/doc/pivm\n'
} | gzip -9n >"$stage/usr/share/man/man1/pivm.1.gz"

# What the runtime's programs are linked with.
libraries=$(ldd "${elf[@]}" 2>/dev/null | sed -n 's/.*=> \(\/[^ ]*\) .*/\1/p' | sort -u |
  grep -v "^$root/" | while IFS= read -r file; do
  dpkg -S "$(readlink -f "$file")" 2>/dev/null || dpkg -S "$file" 2>/dev/null || true
done | cut -d: -f1 | sort -u | grep -v '^libc6$' || true)
depends="libc6 (>= $glibc)${libraries:+, ${libraries//$'\n'/, }}"

cat >"$stage/DEBIAN/control" <<END
Package: pivm
Version: $version
Architecture: $arch
Maintainer: PIVM <pivm@localhost>
Installed-Size: $(du -k -s --apparent-size "$stage/usr" | cut -f1)
Depends: $depends
Recommends: git, openssh-client
Suggests: logrotate
Section: admin
Priority: optional
Description: guests declared in JSON become running ones on Proxmox VE
 PIVM compares manifests with a Proxmox VE cluster, shows the difference as a
 plan that says what each change does to the running guest, lets safety rails
 judge it, applies it, and proves by planning again that nothing is left.
 .
 The package brings a Java runtime of its own. "pivm setup" makes the folder
 for manifests, the timers and the API token.
END
install -m 755 packaging/debian/postinst packaging/debian/prerm "$stage/DEBIAN/"
(cd "$stage" && find usr -type f -print0 | sort -z | xargs -0 md5sum >DEBIAN/md5sums)

chmod -R u=rwX,go=rX "$stage"
find "$stage" -exec touch -h -d "@$SOURCE_DATE_EPOCH" {} +
deb=target/pivm_${version}_$arch.deb
unpacked=$(du -m -s --apparent-size "$stage" | cut -f1)
((unpacked < 200)) || die "unpacked the package has $unpacked MiB: something is in it that is not needed"
dpkg-deb --root-owner-group -Zxz --build "$stage" "$deb" >/dev/null
size=$(stat -c %s "$deb")
printf '%s  %d MiB\n' "$deb" $((size / 1048576))
((size < 60 * 1048576)) || die "the package is larger than 60 MiB"
