
# Alpine.

apk_packages() { apk info -v 2>/dev/null | sed 's/^\(.*\)-\([^-]*-r[0-9]*\)$/\1 \2/'; }

apk_pending() { timeout 20 apk version -q -l '<' | wc -l; }

apk_index() {
  attempt apk --no-progress update || return
  # It goes on without an index that it can't fetch, and tells so only in words.
  ! grep -qiE '^(warning|error): .*(fetch|opening)' "$dir/out"
}

apk_sources() {
  grep -E '^fetch ' "$dir/out" | awk '{print $2}' | sort -u >"$dir/fetched"
  sed -nE 's/^(WARNING|ERROR): [^:]*(fetching|opening) (.*)$/\3/p' "$dir/out" | sort -u >"$dir/unread"
  cat "$dir/unread"
  while read -r one; do
    grep -qF "${one%/*/APKINDEX*}" "$dir/unread" || echo "$one" >>"$dir/working"
  done <"$dir/fetched"
}

apk_upgrade() { attempt apk --no-progress --wait "$wait" upgrade; }

# shellcheck disable=SC2086 # several words
apk_install() { attempt apk --no-progress --wait "$wait" add $packages; }
