package pivm.engine.kinds.datacenter.acme;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.FieldFormat;
import pivm.proxmox.config.CachedPatterns;

/**
 * One name of a certificate, and how the node proves that it owns the name.
 *
 * @param alias the domain that gets the DNS record instead; empty if there is none
 */
record AcmeDomain(String name, String plugin, String alias) {
  static final String STANDALONE = "standalone";
  static final String ID = "[A-Za-z][\\w-]+";

  /** The number of {@code acmedomainN} keys in a node's config. */
  static final int KEYS = 6;

  private static final String VALID =
      "a name such as pve-1.example.org (no wildcard), optionally followed by ,plugin=ID and ,alias=NAME";

  static final FieldFormat FORMAT =
      FieldFormat.of(line -> parse(line) != null, VALID)
          .normalized(text ->
              String.join(
                  "\n",
                  Stream.of(text.split("[;\n]", -1))
                      .filter(line -> !line.isBlank())
                      .map(line -> Objects.toString(parse(line), line))
                      .sorted()
                      .toList()));

  /** Returns null if Proxmox would refuse the property string. */
  private static @Nullable AcmeDomain parse(String line) {
    SortedMap<String, String> parts = CollectionField.parts(line);
    var domain =
        new AcmeDomain(
            parts.getOrDefault("domain", parts.getOrDefault("", "")).toLowerCase(Locale.ROOT),
            parts.getOrDefault("plugin", STANDALONE),
            parts.getOrDefault("alias", "").toLowerCase(Locale.ROOT));
    return parts.size() == line.split(",", 0).length
            && Set.of(parts.containsKey("") ? "" : "domain", "plugin", "alias")
                .containsAll(parts.keySet())
            && CachedPatterns.matches("[a-z0-9][\\w-]*(\\.[a-z0-9][\\w-]*)++", domain.name)
            && CachedPatterns.matches(ID, domain.plugin)
            && CachedPatterns.matches("|\\w[\\w-]*(\\.\\w[\\w-]*)++", domain.alias)
        ? domain
        : null;
  }

  /** Returns the domains among a certificate's fields. */
  static List<AcmeDomain> of(Map<String, String> fields) {
    return fields
        .getOrDefault("domains", "")
        .lines()
        .flatMap(line -> Stream.ofNullable(parse(line)))
        .toList();
  }

  static SortedSet<String> names(Map<String, String> fields) {
    return new TreeSet<>(of(fields).stream().map(AcmeDomain::name).toList());
  }

  static SortedSet<String> plugins(Map<String, String> fields) {
    return new TreeSet<>(of(fields).stream().map(AcmeDomain::plugin).toList());
  }

  /** True if it needs no key of its own. */
  boolean isPlain() {
    return plugin.equals(STANDALONE) && alias.isEmpty();
  }

  @Override
  public String toString() {
    return name
        + (alias.isEmpty() ? "" : ",alias=" + alias)
        + (plugin.equals(STANDALONE) ? "" : ",plugin=" + plugin);
  }
}
