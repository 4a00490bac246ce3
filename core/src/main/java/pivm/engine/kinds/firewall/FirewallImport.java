package pivm.engine.kinds.firewall;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallParts;
import pivm.engine.model.firewall.FirewallRule;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.firewall.MaintainedSet;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DeclaredFirewall;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.model.manifest.read.FirewallManifest;
import pivm.engine.model.manifest.read.ReadManifest;
import pivm.engine.model.manifest.row.VmidText;
import pivm.engine.model.manifest.schema.FieldShape;
import pivm.engine.model.manifest.schema.FirewallFields;
import pivm.engine.model.manifest.schema.SchemaField;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * Finds the edits after which a manifest declares an owner's firewall as it is.
 *
 * @param config with maintained sets {@linkplain MaintainedSet#written as manifests write them}
 * @param filtered false for a guest with a card that lacks {@code firewall=1}
 */
public record FirewallImport(
    FirewallScope owner, FirewallConfig config, DeclaredFirewall declared, boolean filtered) {
  /**
   * @param inventory has the owner's configuration, and that of its sets' keeper
   */
  public static FirewallImport of(
      FirewallScope owner, Inventory inventory, DeclaredFirewall declared) {
    FirewallState state = Objects.requireNonNull(inventory.firewall());
    return new FirewallImport(
        owner,
        MaintainedSet.written(
            state.config(owner), owner, state.config(MaintainedSet.keeper(owner))),
        declared,
        isFiltered(inventory.guest(owner.vmid())));
  }

  static boolean isFiltered(@Nullable ObservedGuest guest) {
    return guest == null || NetworkCard.of(guest.config()).stream().allMatch(NetworkCard::firewall);
  }

  /** Returns the edits for those of some guests whose entries declare a firewall that was read. */
  public static Map<FirewallScope, List<String>> ofDeclared(
      Inventory inventory, DesiredState entries, Set<Integer> vmids) {
    var all = new LinkedHashMap<FirewallScope, List<String>>();
    for (DesiredGuest guest : entries.guests()) {
      FirewallScope owner = FirewallScope.guest(guest.vmid());
      if (vmids.contains(guest.vmid())
          && !guest.compared().firewall().isEmpty()
          && Objects.requireNonNull(inventory.firewall()).configs().containsKey(owner)) {
        all.put(owner, of(owner, inventory, guest.firewall()).all(_ -> {}, _ -> {}));
      }
    }
    all.values().removeIf(List::isEmpty);
    return all;
  }

  /**
   * Also declares the declared parts that the configuration lacks as absent.
   *
   * @param unwritable is told about options and aliases that only a hand-written file can have
   */
  public List<String> all(Consumer<String> leftOut, Consumer<String> unwritable) {
    Set<String> parts = parts();
    for (String part : List.copyOf(parts)) {
      if ((part.startsWith(FirewallParts.OPTIONS) || part.startsWith(FirewallParts.ALIASES))
          && !declared.parts().contains(part)
          && read(part, value(part)).hasErrors()) {
        parts.remove(part);
        unwritable.accept(FirewallParts.words(part) + " of " + owner);
      }
    }
    parts.addAll(declared.parts());
    return fields(parts, leftOut);
  }

  /**
   * Only declares the parts that the configuration has. Its options, if any, replace all declared
   * ones.
   */
  public List<String> own(Consumer<String> leftOut) {
    Set<String> parts = parts();
    if (!config.options().isEmpty()) {
      declared.parts().stream()
          .filter(part -> part.startsWith(FirewallParts.OPTIONS))
          .forEach(parts::add);
    }
    return fields(parts, leftOut);
  }

  /** Only declares the parts that no manifest has, or would remove. */
  public List<String> undeclared(Consumer<String> leftOut) {
    Set<String> parts = parts();
    parts.removeIf(part ->
        declared.parts().contains(part)
            || (FirewallParts.isNamed(part) && declared.others() == DesiredGuest.Others.REMOVE));
    return fields(parts, leftOut);
  }

  /** An owner without any configuration stays undeclared. */
  private Set<String> parts() {
    Set<String> parts =
        config.equals(FirewallConfig.EMPTY) ? new LinkedHashSet<>() : FirewallParts.of(config);
    MaintainedSet.in(config).forEach(set -> parts.remove(set.part()));
    return parts;
  }

  /**
   * @param leftOut is told about the parts that a manifest can't express
   */
  public List<String> fields(Set<String> parts, Consumer<String> leftOut) {
    boolean guestRules =
        owner.vmid() != 0 && (parts.contains(FirewallParts.RULES) || declared.cards());
    var due = new LinkedHashSet<>(parts);
    if (guestRules && !declared.parts().contains(FirewallParts.ENABLE)) {
      if (config.isOn("enable", false)) {
        due.remove(FirewallParts.ENABLE);
      } else {
        due.addFirst(FirewallParts.ENABLE);
      }
    }
    FirewallConfig known =
        new SameSpelling(config, owner.level(), declared.lenient()).of(declared.config());
    due.removeIf(part ->
        declared.parts().contains(part)
            && FirewallParts.lines(known, part).equals(FirewallParts.lines(config, part)));
    List<String> fields = new ArrayList<>();
    boolean invalid = false;
    for (String part : due) {
      Json value = value(part);
      ReadManifest<DeclaredFirewall> read = read(part, value);
      if (read.hasErrors()
          || !FirewallParts.lines(
                  new SameSpelling(config, owner.level(), true).of(read.value().config()), part)
              .equals(FirewallParts.lines(config, part))) {
        leftOut.accept(
            FirewallParts.words(part)
                + " of "
                + owner
                + ": "
                + read.findings().stream()
                    .filter(Finding::isError)
                    .map(Finding::message)
                    .findFirst()
                    .orElse("a manifest can't express it"));
      } else {
        invalid |=
            !read.findings().isEmpty()
                || FirewallParts.lists(config).getOrDefault(part, List.of()).stream()
                    .anyMatch(rule -> !FirewallRule.parse(rule.toString()).equals(rule));
        fields.add(
            name(part)
                + "="
                + (owner.vmid() == 0
                    ? JsonText.write(value)
                    : VmidText.escape(JsonText.write(value))));
      }
    }
    if (guestRules
        && !filtered
        && (declared.cards() || !declared.parts().contains(FirewallParts.RULES))) {
      fields.add("cards=false");
    }
    if (invalid && (declared.isEmpty() || !declared.lenient())) {
      fields.add("lenient=true");
    }
    return fields;
  }

  private String name(String part) {
    FirewallConfig.Alias alias =
        part.startsWith(FirewallParts.ALIASES)
            ? config.aliases().get(FirewallParts.name(part))
            : null;
    return alias == null ? part : FirewallParts.ALIASES + "." + alias.name();
  }

  private Json value(String part) {
    List<String> lines = FirewallParts.lines(config, part);
    if (part.equals(FirewallParts.RULES)) {
      return Json.texts(lines);
    }
    if (lines.isEmpty()) {
      return part.equals(FirewallParts.ENABLE) && owner.level() != FirewallScope.Level.NODE
          ? Json.of(false)
          : Json.Null.NULL;
    }
    String first = lines.getFirst();
    Json rest = Json.texts(lines.subList(1, lines.size()));
    return switch (FirewallParts.section(part)) {
      case FirewallParts.OPTIONS ->
          option(FirewallFields.options(owner.level()).find(FirewallParts.name(part)), first);
      case FirewallParts.ALIASES -> Json.of(first);
      default ->
          first.isEmpty()
              ? rest
              : Json.object()
                  .put("comment", first)
                  .put(
                      part.startsWith(FirewallParts.IPSETS) ? "entries" : FirewallParts.RULES, rest)
                  .build();
    };
  }

  private static Json option(@Nullable SchemaField field, String value) {
    return field != null && field.shape() instanceof FieldShape.Flag
        ? Json.of(!value.equals("0"))
        : value.matches("0|[1-9]\\d{0,9}") ? new Json.Num(value) : Json.of(value);
  }

  private ReadManifest<DeclaredFirewall> read(String part, Json value) {
    return FirewallManifest.ofOwner(
        owner.level(),
        Json.object()
            .put("lenient", true)
            .put(
                FirewallParts.section(part),
                part.equals(FirewallParts.RULES)
                    ? value
                    : Json.object().put(FirewallParts.name(part), value).build())
            .build());
  }
}
