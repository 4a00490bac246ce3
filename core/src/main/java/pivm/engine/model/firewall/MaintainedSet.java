package pivm.engine.model.firewall;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.FirewallRule.Field;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.manifest.GuestSelector;

/**
 * An IP set that PIVM fills with the addresses of guests or nodes. Its name and comment are stored
 * in Proxmox, so they can't be reworded.
 *
 * @param word as rules name it, in lower case: {@code @web-1}, {@code @tag:web}, {@code @nodes}
 */
public record MaintainedSet(String word) {
  public static final List<Field> ENDS = List.of(Field.SOURCE, Field.DESTINATION);
  public static final String PREFIX = "pivm_";

  /** Proxmox allows 64 characters for a set's name and scope together. */
  private static final int LONGEST_WORD = 44;

  private static final String MARK = "maintained by PIVM for ";
  private static final Pattern WORD =
      Pattern.compile("@((tag|pool):[\\w+./-]+|(name:)?[\\w*?.-]+)");
  private static final Pattern PLAIN = Pattern.compile("@([a-z]+:)?[a-z0-9-]{1,38}");

  /** Returns null if the text is anything else, such as an address. */
  public static @Nullable MaintainedSet of(String text) {
    String word = text.startsWith("@pool:") ? text : text.toLowerCase(Locale.ROOT);
    return WORD.matcher(word).matches() ? new MaintainedSet(word) : null;
  }

  /** Returns the sets that declared rules name. */
  public static List<MaintainedSet> namedIn(FirewallConfig config) {
    return FirewallParts.lists(config).values().stream()
        .flatMap(List::stream)
        .flatMap(rule -> namedIn(rule).stream())
        .distinct()
        .toList();
  }

  public static List<MaintainedSet> namedIn(FirewallRule rule) {
    return ENDS.stream().flatMap(end -> Stream.ofNullable(of(rule.get(end)))).toList();
  }

  /** Returns those of an owner's IP sets that PIVM maintains. */
  public static List<MaintainedSet> in(FirewallConfig config) {
    return config.ipsets().keySet().stream()
        .flatMap(name -> Stream.ofNullable(in(config, name)))
        .toList();
  }

  /** Returns null unless the IP set exists, and PIVM maintains it. */
  public static @Nullable MaintainedSet in(FirewallConfig config, String name) {
    FirewallConfig.IpSet stored = config.ipsets().get(name);
    MaintainedSet set =
        stored != null && stored.comment().startsWith(MARK)
            ? of(stored.comment().substring(MARK.length()))
            : null;
    return set != null && set.name().equals(name) ? set : null;
  }

  /** Returns whose sets an owner's rules use. Nodes and vnets have none of their own. */
  public static FirewallScope keeper(FirewallScope owner) {
    return owner.vmid() == 0 ? FirewallScope.CLUSTER : owner;
  }

  public boolean isNodes() {
    return word.equals("@nodes");
  }

  public GuestSelector guests() {
    return GuestSelector.of(word.substring(1));
  }

  public String name() {
    String name =
        PREFIX
            + word.substring(1, Math.min(word.length(), LONGEST_WORD))
                .toLowerCase(Locale.ROOT)
                .replaceAll("[^a-z0-9-]", "_");
    return PLAIN.matcher(word).matches() ? name : name + "__" + TextDigest.of(word, 4);
  }

  public String part() {
    return FirewallParts.path(FirewallParts.IPSETS, name());
  }

  public FirewallConfig.IpSet with(List<FirewallConfig.Entry> entries) {
    return new FirewallConfig.IpSet(MARK + word, entries);
  }

  private static String scope(FirewallScope owner) {
    return owner.vmid() == 0 ? "+dc/" : "+guest/";
  }

  /** Returns declared rules as Proxmox gets them. */
  public static FirewallConfig stored(FirewallConfig config, FirewallScope owner) {
    return withEnds(
        config,
        text -> Optional.ofNullable(of(text)).map(set -> scope(owner) + set.name()).orElse(text));
  }

  /**
   * Returns Proxmox's rules as manifests write them.
   *
   * @param keeper the configuration of the owner's {@link #keeper}
   */
  public static FirewallConfig written(
      FirewallConfig config, FirewallScope owner, FirewallConfig keeper) {
    return withEnds(
        config,
        text ->
            text.startsWith(scope(owner))
                    && in(keeper, text.substring(scope(owner).length()))
                        instanceof MaintainedSet(String word)
                ? word
                : text);
  }

  private static FirewallConfig withEnds(FirewallConfig config, UnaryOperator<String> change) {
    return FirewallParts.withLists(
        config, (_, rules) -> rules.stream().map(rule -> withEnds(rule, change)).toList());
  }

  /** Replaces a rule's source and destination. */
  public static FirewallRule withEnds(FirewallRule rule, UnaryOperator<String> change) {
    FirewallRule changed = rule;
    for (Field end : ENDS) {
      String text = rule.has(end) ? change.apply(rule.get(end)) : "";
      changed = text.equals(rule.get(end)) ? changed : changed.with(end, text);
    }
    return changed;
  }
}
