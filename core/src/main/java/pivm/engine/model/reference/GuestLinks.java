package pivm.engine.model.reference;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.HostingFacts;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.GuestFileOperation;
import pivm.engine.model.operation.ImageOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.SetupHandOver;
import pivm.engine.model.outage.CpuTypes;
import pivm.engine.model.outage.StartNeeds;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.WordList;

/** The objects that a guest's settings name. */
public final class GuestLinks {
  private static final Pattern VOLUME = Pattern.compile("(?:^|[=,])([A-Za-z][\\w.-]*):");
  private static final Pattern IMAGE =
      Pattern.compile("(?:^|[=,])([A-Za-z][\\w.-]*:(?:vztmpl|iso|import)/[^,/]+)");
  private static final String POOL = "pool";
  private static final String STORAGE = "storage";
  private static final String TEMPLATE = "template";

  /** The links of config keys, and of the parameters that create a guest. */
  private static final List<Link> OF_SETTINGS =
      List.of(
          Link.to("pools", POOL),
          Link.to("storages", STORAGE).by((_, values) -> storages(values)),
          Link.to("sdn-vnets", "net").by((_, values) -> numbered(values, "net", "bridge")),
          Link.to("pci-mappings", "hostpci")
              .by((_, values) -> numbered(values, "hostpci", "mapping")),
          Link.to("usb-mappings", "usb").by((_, values) -> numbered(values, "usb", "mapping")),
          Link.to("directory-mappings", "virtiofs")
              .by((_, values) -> numbered(values, "virtiofs", "dirid")),
          Link.to("cpu-models", "cpu")
              .by((_, values) -> List.of(CpuTypes.configured(values)))
              .each("custom-(.+)"));

  /**
   * The links of an entry's other fields. Its jobs and HA rules have theirs in their collections.
   */
  private static final List<Link> OF_ENTRY =
      List.of(
          Link.loose(Address.GUESTS, "needs"),
          Link.loose(Address.GUESTS, TEMPLATE),
          Link.loose(Address.IMAGES, TEMPLATE),
          Link.loose("storages", TEMPLATE).each("([^:]+):.*"));

  private GuestLinks() {}

  /** Returns what an entry names. */
  public static Stream<Reference> in(DesiredGuest guest) {
    Address from = Address.guest(guest.vmid());
    var settings = new TreeMap<>(Setting.values(guest.settings()));
    settings.put(POOL, Objects.toString(guest.pool(), ""));
    String template =
        switch (guest.origin()) {
          case Origin.Clone clone -> Integer.toString(clone.source());
          case Origin.ContainerTemplate(String volume) -> volume;
          case Origin.DiskImage(String volume) -> volume;
          case Origin.Iso(String volume) -> volume;
          case Origin.Named named -> named.name();
          case Origin.Image _, Origin.Existing _, Origin.Blank _ -> "";
        };
    return Stream.concat(
        Reference.in(from, guest.place(), OF_SETTINGS, settings),
        Reference.in(
            from,
            guest.place(),
            OF_ENTRY,
            Map.of(TEMPLATE, template, "needs", String.join(",", guest.needs().names()))));
  }

  /**
   * Returns the links of settings to what a guest finds on its node. They lead to whichever object
   * provides that.
   */
  public static List<Link> onNode(GuestType type, String node, HostingFacts hosting) {
    return List.of(
        Link.loose(Address.NETWORK, "net").by((_, values) -> numbered(values, "net", "bridge")),
        Link.loose(Address.PATHS, "mp")
            .by((_, values) ->
                StartNeeds.of(type, values).items().stream()
                    .flatMap(item ->
                        item.isPath()
                            ? Stream.of(item.name())
                            : hosting.mappedFolders(item.name(), node).stream())
                    .toList()),
        Link.loose(Address.PCI_DEVICES, "hostpci")
            .by((_, values) ->
                StartNeeds.of(type, values).items().stream()
                    .filter(item -> item.key().startsWith("hostpci"))
                    .map(StartNeeds.Item::name)
                    .toList()),
        Link.loose(Address.IMAGES, TEMPLATE)
            .by((_, values) ->
                values.values().stream()
                    .flatMap(value -> IMAGE.matcher(value).results().map(one -> one.group(1)))
                    .toList()));
  }

  /** Returns the objects of one kind that a step for a guest or an image begins to use. */
  public static Set<String> usedBy(Operation operation, String kind) {
    return OF_SETTINGS.stream()
        .filter(link -> link.kind().equals(kind))
        .flatMap(link -> link.names().in("", written(operation)).stream())
        .collect(Collectors.toSet());
  }

  private static Map<String, String> written(Operation operation) {
    return switch (operation) {
      case Operation.Create create -> Setting.values(create.parameters());
      case Operation.Configure configure -> Setting.values(configure.set());
      case Operation.Clone clone ->
          Map.of(
              POOL,
              Objects.toString(clone.pool(), ""),
              STORAGE,
              Objects.toString(clone.storage(), ""));
      case Operation.SetPool move -> Map.of(POOL, Objects.toString(move.pool(), ""));
      case Operation.Migrate move when !move.storages().isEmpty() ->
          Map.of(STORAGE, move.storages().firstEntry().getValue());
      case Operation.MoveDisk move -> Map.of(STORAGE, move.storage());
      case ImageOperation image -> Map.of("volume", image.volume());
      case GuestFileOperation.PutFile put -> Map.of(STORAGE, put.storage());
      case SetupHandOver setup -> Map.of(STORAGE, Objects.toString(setup.storage(), ""));
      default -> Map.of();
    };
  }

  private static List<String> storages(Map<String, String> values) {
    List<String> names = new ArrayList<>(WordList.split(values.get(STORAGE)));
    names.addAll(WordList.split(values.get("vmstatestorage")));
    values
        .values()
        .forEach(value -> VOLUME.matcher(value).results().forEach(one -> names.add(one.group(1))));
    return names;
  }

  /** A value may begin with the part's value alone. */
  private static List<String> numbered(Map<String, String> values, String key, String part) {
    return values.entrySet().stream()
        .filter(one -> one.getKey().startsWith(key))
        .flatMap(one ->
            Link.part(
                key.equals("virtiofs")
                    ? one.getValue().replaceFirst("^(?=[^=,]+(,|$))", "dirid=")
                    : one.getValue(),
                part)
                .stream())
        .toList();
  }
}
