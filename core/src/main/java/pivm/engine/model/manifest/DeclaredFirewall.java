package pivm.engine.model.manifest;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallParts;
import pivm.engine.model.firewall.MaintainedSet;

/**
 * What a manifest declares about the firewall of the cluster, a node, a guest or a vnet.
 *
 * @param config its rules may name a {@link MaintainedSet}
 * @param parts the paths of the declared {@link FirewallParts}. One that is missing from {@code
 *     config} must not exist
 * @param others what happens to undeclared aliases, IP sets and groups
 * @param cards true if a guest's cards get {@code firewall=1}
 * @param lenient true if invalid lines may stay where Proxmox already has them
 */
public record DeclaredFirewall(
    FirewallConfig config,
    SortedSet<String> parts,
    DesiredGuest.Others others,
    boolean cards,
    boolean lenient,
    Places places)
    implements RecordText.Added {
  /** The field of a guest's entry. */
  public static final String FIELD = "firewall";

  public static final DeclaredFirewall NONE = of(FirewallConfig.EMPTY, Set.of());

  /** Where the lines of each part are written. That isn't part of what is declared. */
  public record Places(Map<String, List<Place>> byPart) implements RecordText.Added {
    public Place of(String part, int line) {
      return Objects.requireNonNull(byPart.get(part)).get(line);
    }

    @Override
    public boolean asBefore() {
      return true;
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Places;
    }

    @Override
    public int hashCode() {
      return 0;
    }
  }

  /** Declares some parts of a configuration that Proxmox has or had. */
  public static DeclaredFirewall of(FirewallConfig config, Set<String> parts) {
    return new DeclaredFirewall(
        config,
        new TreeSet<>(parts),
        DesiredGuest.Others.IGNORE,
        false,
        true,
        new Places(Map.of()));
  }

  public boolean isEmpty() {
    return parts.isEmpty() && others == DesiredGuest.Others.IGNORE;
  }

  @Override
  public boolean asBefore() {
    return isEmpty();
  }

  /** Returns the sets that its rules name with {@code @}. */
  public List<MaintainedSet> sets() {
    return MaintainedSet.namedIn(config);
  }

  /** Returns the declared values by field, to find out what an edit touches. */
  public Map<String, String> values() {
    var values = new HashMap<String, String>();
    if (!isEmpty()) {
      values.put(FIELD, "set");
      values.put(path("others"), others.name());
      values.put(path("cards"), Boolean.toString(cards));
      parts.forEach(part -> values.put(path(part), FirewallParts.lines(config, part).toString()));
    }
    return values;
  }

  /** Returns the field that stands for a part in plans and requests. */
  public static String path(String part) {
    return FIELD + "." + part;
  }

  /**
   * Returns a guest's setting with {@code firewall=1}, if it is a card that doesn't say otherwise.
   */
  public Setting filtering(String key, Setting setting) {
    return cards
            && key.matches("net\\d+")
            && setting instanceof Setting.Value(String card)
            && !card.matches("(.*,)?\\s*firewall=.*")
        ? Setting.of(card + ",firewall=1")
        : setting;
  }
}
