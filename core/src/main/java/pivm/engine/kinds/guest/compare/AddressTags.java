package pivm.engine.kinds.guest.compare;

import java.util.SortedSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.plan.Base;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.WordList;

/**
 * The tags with which a tool such as IP-Tag shows a guest's IPv4 address, or its last two numbers.
 * They belong to that tool, unless the entry has declared them.
 */
final class AddressTags {
  static final String KEY = "tags";

  private static final Pattern ADDRESS =
      Pattern.compile("(N\\.N\\.)?N\\.N".replace("N", "(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)"));

  private AddressTags() {}

  static SortedSet<String> undeclared(DesiredGuest entry, GuestConfig config, Base base) {
    SortedSet<String> tags = WordList.tags(config.next(KEY));
    tags.removeIf(
        tag -> !ADDRESS.matcher(tag).matches() || base.declared(entry.vmid(), KEY + "." + tag));
    tags.removeAll(of(entry.settings().get(KEY)));
    return tags;
  }

  /** Adds tags to a declared value. */
  static Setting added(Setting declared, SortedSet<String> more) {
    SortedSet<String> all = of(declared);
    return all.addAll(more) ? Setting.of(WordList.joinTags(all)) : declared;
  }

  private static SortedSet<String> of(@Nullable Setting declared) {
    return WordList.tags(declared instanceof Setting.Value(String text) ? text : null);
  }
}
