package pivm.engine.model.boot;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.FileRole;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.SnippetTexts;
import pivm.proxmox.GuestType;

/**
 * A guest as it is at its next start.
 *
 * @param values including what it inherits
 * @param entries the entry that the plan creates it from, followed by those of its sources that the
 *     plan creates too; empty if it isn't new
 */
public record ResultingGuest(
    ObservedGuest guest,
    SortedMap<String, String> values,
    List<DesiredGuest> entries,
    SnippetTexts texts) {
  boolean isNew() {
    return !entries.isEmpty();
  }

  /** Returns where its system comes from. */
  Origin origin() {
    return isNew() ? entries.getLast().origin() : new Origin.Existing();
  }

  VmDrives drives() {
    return new VmDrives(values, origin());
  }

  String value(String key) {
    return values.getOrDefault(key, "");
  }

  /** Unlike the values, this includes the secrets that are yet to be sent. */
  boolean has(String key) {
    return !value(key).isBlank()
        || entries.stream()
            .flatMap(one -> Stream.ofNullable(one.settings().get(key)))
            .limit(1)
            .anyMatch(Setting.Secret.class::isInstance);
  }

  List<NetworkCard> connectedCards() {
    return NetworkCard.of(guest.type(), values).stream()
        .filter(card -> card.segment() != null)
        .toList();
  }

  /** True if it has no card that is plugged in, or a container has no address, unlike before. */
  public boolean hasLostNetworkOf(ResultingGuest was) {
    return (connectedCards().isEmpty() && !was.connectedCards().isEmpty())
        || (guest.type() == GuestType.LXC && !hasAddress() && was.hasAddress());
  }

  /** True if its last gateway is gone, and no lease takes its place. */
  public boolean hasLostGatewayOf(ResultingGuest was) {
    List<String> before = was.gateways();
    return !before.isEmpty()
        && gateways().isEmpty()
        && before.stream().noneMatch(gateway -> leases(gateway.contains(":") ? "ip6" : "ip"));
  }

  private List<String> gateways() {
    return connectedCards().stream().flatMap(card -> card.gateways().stream()).toList();
  }

  /** A VM's card without a declared address is up to its system, which normally asks for one. */
  private boolean leases(String part) {
    return connectedCards().stream()
        .anyMatch(card ->
            guest.type() == GuestType.QEMU
                ? card.automatic().contains(part)
                : value(card.key()).matches(".*\\b" + part + "=(dhcp|auto).*"));
  }

  private boolean hasAddress() {
    return leases("ip")
        || leases("ip6")
        || connectedCards().stream().anyMatch(card -> !card.networks().isEmpty());
  }

  /** Returns null if it has no such file. */
  @Nullable String snippet(FileRole role) {
    return role.volumeIn(values.get(role.key()));
  }

  /** Empty if it has no such file, or the file isn't in the manifest folder. */
  Optional<CloudInitFile> file(FileRole role) {
    return Optional.ofNullable(texts.of(snippet(role))).map(text -> new CloudInitFile(role, text));
  }
}
