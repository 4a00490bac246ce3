package pivm.engine.orders.edit;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.answers.Query;
import pivm.engine.kinds.guest.compare.NewGuestSettings;
import pivm.engine.kinds.guest.create.TemplateNames;
import pivm.engine.kinds.guest.create.WizardFields;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.boot.KnownNetworks;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredImages;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.edit.GuestLikeness;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.observe.AddressFactsReader;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.edit.ManifestTexts;
import pivm.engine.plan.stored.Edit;
import pivm.proxmox.GuestType;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.config.GuestConfig;

/**
 * The fields of a new entry that depend on the cluster: the gateway for a static address, and the
 * storage for a VM's disks. Nothing is read unless one is missing.
 */
public final class NewGuestFields {
  private static final Pattern NO_GATEWAY = Pattern.compile(".*\\.gw=");

  private static final Pattern ONLY_SIZE =
      Pattern.compile("(?:storage|options\\.(?:scsi0|rootfs))(?:\\.size)?=(\\d[^:,]*)");

  private final Workspace workspace;
  private final ManifestChange.AddGuest added;
  private final ManifestTexts texts;
  private final DesiredState declared;
  private final @Nullable DesiredGuest entry;

  public NewGuestFields(Workspace workspace, ManifestChange.AddGuest added) {
    this.workspace = workspace;
    this.added = added;
    texts = new ManifestTexts(workspace);
    texts.apply(new ManifestChange.RemoveGuests(added.vmid()));
    // The keys may come from a guest that the same request adds.
    texts.apply(
        new ManifestChange.AddGuest(
            added.entry(),
            withoutSize(added.fields()).stream()
                .filter(one -> !GuestLikeness.takesKeys(one))
                .toList()));
    declared = texts.sketched();
    entry = declared.guest(added.vmid());
  }

  /** Completes those of an assistant's edits that create guests. */
  public static Query<List<Edit>> inEdits(List<Edit> edits) {
    return (manager, _) ->
        FreeAddresses.inEdits(manager, edits).stream()
            .map(edit ->
                edit.createsGuest()
                    ? edit.with(
                        new NewGuestFields(
                                manager.workspace(),
                                new ManifestChange.AddGuest(edit.guests().first(), edit.set()))
                            .from(manager)
                            .fields())
                    : edit)
            .toList();
  }

  /** Leaves out a first disk that is only a size, which an entry can't have. */
  static List<String> withoutSize(List<String> fields) {
    return fields.stream().filter(ONLY_SIZE.asMatchPredicate().negate()).toList();
  }

  public boolean areMissing() {
    return entry != null
        && (WizardFields.needStorage(entry) || size(entry).isPresent() || lacksGateway(entry));
  }

  /** Returns the size of a first disk for which nothing names a storage. */
  private Optional<String> size(DesiredGuest guest) {
    return added.fields().stream()
        .map(ONLY_SIZE::matcher)
        .filter(one -> one.matches() && NewGuestSettings.choosesStorage(guest))
        .filter(_ -> !guest.origin().mayBringSettings())
        .map(one -> one.group(1))
        .findFirst();
  }

  /** A clone's entry may have an address without its card. */
  private boolean lacksGateway(DesiredGuest guest) {
    List<String> cards =
        Setting.values(guest.settings()).entrySet().stream()
            .filter(one -> one.getKey().matches("(net|ipconfig)\\d+"))
            .map(Map.Entry::getValue)
            .toList();
    return !(guest.origin() instanceof Origin.Existing)
        && added.fields().stream().noneMatch(NO_GATEWAY.asMatchPredicate())
        && cards.stream().anyMatch(one -> one.matches("(.*,)?ip=\\d.*"))
        && cards.stream().noneMatch(one -> one.contains("gw="));
  }

  /** Returns the change with the fields that the cluster and the other entries suggest. */
  public ManifestChange.AddGuest from(ClusterSession manager) {
    DesiredGuest guest = entry;
    if (guest == null || !areMissing()) {
      return added;
    }
    Inventory seen =
        manager
            .connection()
            .observer()
            .observe(
                lacksGateway(guest)
                    ? ObservationRequest.everything()
                    : ObservationRequest.of(new TreeSet<>()));
    if (seen.guest(guest.vmid()) != null) {
      return added;
    }
    List<String> fields = new ArrayList<>(added.fields());
    String size = size(guest).orElse(null);
    if (size != null) {
      fields.replaceAll(one ->
          ONLY_SIZE.matcher(one).matches()
              ? "storage=" + WizardFields.storageId(guest, seen) + ":" + size
              : one);
    } else if (WizardFields.needStorage(guest)) {
      WizardFields.storage(guest, seen).ifPresent(fields::add);
    }
    if (lacksGateway(guest)) {
      KnownNetworks known =
          declaredNetworks()
              .add(new AddressFactsReader(manager.connection().proxmox(), seen).ofNodes());
      fields.addAll(
          gateway(
              guest.named() == null
                  ? guest
                  : Objects.requireNonNull(
                      new TemplateNames(declared, DesiredImages.NONE, seen.guests())
                          .sketched()
                          .guest(guest.vmid())),
              seen.guests(),
              card -> ofPool(manager, seen, card).or(() -> known.gateway(card))));
    }
    return new ManifestChange.AddGuest(added.entry(), fields);
  }

  /** The same for a cluster that can't be reached. */
  public ManifestChange.AddGuest fromManifests() {
    return entry != null && lacksGateway(entry)
        ? with(gateway(entry, Map.of(), declaredNetworks()::gateway))
        : added;
  }

  private ManifestChange.AddGuest with(List<String> fields) {
    return new ManifestChange.AddGuest(
        added.entry(), Stream.concat(added.fields().stream(), fields.stream()).toList());
  }

  private KnownNetworks declaredNetworks() {
    var known = new KnownNetworks();
    declared
        .guests()
        .forEach(
            one -> NetworkCard.of(one.type(), Setting.values(one.settings())).forEach(known::add));
    return known;
  }

  private Optional<String> ofPool(ClusterSession manager, Inventory seen, NetworkCard card) {
    try {
      return KnownNetworks.address(card)
          .flatMap(address ->
              AddressPool.of(manager, texts, seen, card).stream()
                  .map(AddressPool::gateway)
                  .filter(one -> address.holds(one) && !one.equals(address.address()))
                  .findFirst());
    } catch (PivmException | ProxmoxException noPool) {
      return Optional.empty();
    }
  }

  private List<String> gateway(
      DesiredGuest guest,
      Map<Integer, ObservedGuest> existing,
      Function<NetworkCard, Optional<String>> gateways) {
    var values = new TreeMap<String, String>();
    if (guest.origin() instanceof Origin.Clone(int source, _)) {
      Optional.ofNullable(existing.get(source))
          .map(ObservedGuest::config)
          .map(GuestConfig::values)
          .or(() ->
              Optional.ofNullable(declared.guest(source))
                  .map(one -> Setting.values(one.settings())))
          .ifPresent(values::putAll);
    }
    values.putAll(Setting.values(guest.settings()));
    List<NetworkCard> cards = NetworkCard.of(guest.type(), values);
    for (NetworkCard card : KnownNetworks.isRouted(cards) ? List.<NetworkCard>of() : cards) {
      String key =
          guest.type() == GuestType.LXC ? card.key() : card.key().replace("net", "ipconfig");
      String gateway = guest.settings().containsKey(key) ? gateways.apply(card).orElse(null) : null;
      if (gateway != null) {
        workspace.remark(
            guest.asSubject().shortName() + " gets its network's gateway " + gateway + ".");
        return List.of(card.key() + ".gw=" + gateway);
      }
    }
    return List.of();
  }

  public static Query<ManifestChange.AddGuest> of(ManifestChange.AddGuest added) {
    return (cluster, _) -> new NewGuestFields(cluster.workspace(), added).from(cluster);
  }
}
