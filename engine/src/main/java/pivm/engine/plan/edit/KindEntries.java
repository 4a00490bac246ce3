package pivm.engine.plan.edit;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.engine.kinds.collection.EntryAliases;
import pivm.engine.kinds.collection.RequestedObjects;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.datacenter.access.PermissionLinks;
import pivm.engine.kinds.guest.compare.GuestValues;
import pivm.engine.kinds.image.ImageVersions;
import pivm.engine.kinds.network.RequestedNetwork;
import pivm.engine.model.access.AccessPromise;
import pivm.engine.model.firewall.FirewallParts;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.MaintainedSet;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.manifest.ContainerUpdates;
import pivm.engine.model.manifest.DeclaredFirewall;
import pivm.engine.model.manifest.DesiredFirewall;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredImage;
import pivm.engine.model.manifest.DesiredImages;
import pivm.engine.model.manifest.DesiredNetwork;
import pivm.engine.model.manifest.GuestSelector;
import pivm.engine.model.manifest.PromiseResult;
import pivm.engine.model.manifest.Promises;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.model.reach.ConnectionPromise;
import pivm.engine.model.reference.GuestLinks;
import pivm.engine.model.reference.Link;
import pivm.engine.model.reference.Reference;
import pivm.engine.plan.stored.Edit;

/** What planning needs to know about each kind's entries. None of it asks the cluster. */
public sealed interface KindEntries {
  static KindEntries of(ResourceKind<?> kind) {
    return switch (kind.entry()) {
      case Edit.GUEST -> new Guests();
      case "firewall" -> new Firewalls();
      case "network" -> new Networks();
      case "image" -> new Images();
      case "container_updates" -> new Updates(false);
      case "host_updates" -> new Updates(true);
      default -> new Rows(ClusterCollections.get(kind.word()));
    };
  }

  /** Returns the fields in which two versions of the manifests differ. */
  RequestedFields changed(ManifestDifference versions);

  /** Returns what the kind's entries name. A manifest with errors names nothing. */
  Stream<Reference> references(DeclaredResources declared);

  /** Returns the id of an object that a plan or a journal names. */
  String id(Address address, DeclaredResources declared);

  record Guests() implements KindEntries {
    @Override
    public RequestedFields changed(ManifestDifference versions) {
      return GuestValues.between(versions.was(), versions.now());
    }

    @Override
    public Stream<Reference> references(DeclaredResources declared) {
      return declared.ifValid(ResourceKinds.GUESTS).guests().stream()
          .filter(guest -> guest.power() != DesiredGuest.Power.ABSENT)
          .flatMap(guest ->
              Stream.concat(
                  GuestLinks.in(guest),
                  Firewalls.sets(
                      Address.guest(guest.vmid()),
                      guest.place().file() + ":" + guest.place().line(),
                      guest.firewall())));
    }

    @Override
    public String id(Address address, DeclaredResources declared) {
      return address.id();
    }
  }

  record Rows(ClusterCollection row) implements KindEntries {
    @Override
    public RequestedFields changed(ManifestDifference versions) {
      DesiredObjects after = versions.after().of(ResourceKinds.of(row));
      Map<String, FieldSelection> byGuests = new TreeMap<>();
      for (DesiredGuest now : versions.now().guests()) {
        row.guestEnd()
            .requested(versions.was().guest(now.vmid()), now, after)
            .forEach((id, fields) -> byGuests.merge(id, fields, FieldSelection::and));
      }
      return RequestedObjects.between(row, versions.before().ifValid(ResourceKinds.of(row)), after)
          .and(RequestedFields.of(row.kind(), byGuests));
    }

    @Override
    public Stream<Reference> references(DeclaredResources declared) {
      List<String> promises =
          row.family().settings().contains(Promises.LIST)
              ? declared.promises(PromiseResult.Kind.ACCESS)
              : List.of();
      return Stream.concat(
          declared.ifValid(ResourceKinds.of(row)).objects().values().stream()
              .filter(entry -> !entry.absent())
              .flatMap(entry ->
                  Reference.in(
                      row.asSubject(entry.id()).address(),
                      entry.place(),
                      row.links(),
                      Setting.values(entry.settings()))),
          promises.stream().map(AccessPromise::parse).flatMap(PermissionLinks::in));
    }

    @Override
    public String id(Address address, DeclaredResources declared) {
      return row.compositeId() == null || address.id().isEmpty()
          ? address.id()
          : new EntryAliases(row, declared.of(ResourceKinds.of(row)), declared::guests, List.of())
              .written(address.id());
    }
  }

  record Firewalls() implements KindEntries {
    private static final ResourceKind<DesiredFirewall> KIND = ResourceKinds.FIREWALL;

    @Override
    public RequestedFields changed(ManifestDifference versions) {
      return RequestedFields.between(
          KIND.object(),
          versions.before().ifValid(KIND).values(),
          versions.after().of(KIND).values(),
          (_, added) -> added ? FieldSelection.ALL : FieldSelection.NONE);
    }

    @Override
    public Stream<Reference> references(DeclaredResources declared) {
      List<Reference> all = new ArrayList<>();
      declared
          .ifValid(KIND)
          .owners()
          .forEach((owner, own) -> {
            Address from = FirewallOperation.subject(owner).address();
            sets(from, KIND.path(), own).forEach(all::add);
            if (owner.level() == FirewallScope.Level.VNET) {
              all.add(
                  new Reference(from, KIND.path(), Link.loose("sdn-vnets", "vnets"), owner.id()));
            }
          });
      return Stream.concat(
          all.stream(),
          Reference.selecting(
              Address.NONE,
              KIND.path(),
              Promises.LIST,
              declared.promises(PromiseResult.Kind.CONNECTION).stream()
                  .map(ConnectionPromise::parse)
                  .flatMap(one -> Stream.of(one.from(), one.to()))));
    }

    @Override
    public String id(Address address, DeclaredResources declared) {
      return address.scope().isEmpty()
          ? address.id().replace('/', ':')
          : FirewallScope.node(address.scope()).word();
    }

    /** Returns the guests, pools and nodes that an owner's rules name. */
    private static Stream<Reference> sets(Address from, String place, DeclaredFirewall declared) {
      return Reference.selecting(
          from,
          place,
          from.isGuest() ? DeclaredFirewall.FIELD : FirewallParts.RULES,
          declared.sets().stream().map(MaintainedSet::word));
    }
  }

  record Networks() implements KindEntries {
    private static final ResourceKind<DesiredNetwork> KIND = ResourceKinds.NETWORK;

    @Override
    public RequestedFields changed(ManifestDifference versions) {
      return RequestedNetwork.between(versions.before().ifValid(KIND), versions.after().of(KIND));
    }

    @Override
    public Stream<Reference> references(DeclaredResources declared) {
      List<Reference> all = new ArrayList<>();
      declared
          .ifValid(KIND)
          .forEach((node, own) -> {
            List<Link> links =
                Stream.of("bridge_ports", "slaves", "bond-primary", "vlan-raw-device")
                    .map(
                        field -> Link.loose(Address.NETWORK, field).each(name -> node + "/" + name))
                    .toList();
            own.interfaces()
                .forEach(one ->
                    Reference.in(Address.network(node, one.name()), one.place(), links, one.set())
                        .forEach(all::add));
          });
      return all.stream();
    }

    @Override
    public String id(Address address, DeclaredResources declared) {
      return address.scope()
          + (List.of("", "network").contains(address.id()) ? "" : "/" + address.id());
    }
  }

  record Images() implements KindEntries {
    private static final ResourceKind<DesiredImages> KIND = ResourceKinds.IMAGES;
    private static final String STORAGE = "storage";

    @Override
    public RequestedFields changed(ManifestDifference versions) {
      return versions.before().ifValid(KIND).declaresAs(versions.after().of(KIND))
          ? RequestedFields.NONE
          : RequestedFields.allOf(KIND.object());
    }

    @Override
    public Stream<Reference> references(DeclaredResources declared) {
      DesiredImages all = declared.ifValid(KIND);
      return all.images().stream()
          .flatMap(image ->
              Reference.in(
                  image.asSubject().address(),
                  image.place(),
                  List.of(Link.loose("storages", STORAGE)),
                  Map.of(
                      STORAGE,
                      Objects.toString(image.storage(), Objects.toString(all.storage(), "")))));
    }

    @Override
    public String id(Address address, DeclaredResources declared) {
      return declared.of(KIND).images().stream()
          .filter(image ->
              image.asSubject().address().equals(address)
                  || (address.id().contains("/")
                      && ImageVersions.includes(
                          image, address.id().substring(address.id().lastIndexOf('/') + 1), null)))
          .map(DesiredImage::os)
          .findFirst()
          .orElse(address.id());
    }
  }

  record Updates(boolean nodes) implements KindEntries {
    @Override
    public RequestedFields changed(ManifestDifference versions) {
      return RequestedFields.NONE;
    }

    @Override
    public Stream<Reference> references(DeclaredResources declared) {
      if (nodes) {
        return Stream.empty();
      }
      ContainerUpdates settings = declared.ifValid(ResourceKinds.CONTAINER_UPDATES);
      return new TreeMap<>(
              Map.of(
                  "include",
                  settings.include(),
                  "exclude",
                  settings.exclude(),
                  "vms",
                  settings.vms(),
                  "groups",
                  settings.groups()))
          .entrySet().stream()
              .flatMap(one ->
                  Reference.selecting(
                      Address.NONE,
                      ResourceKinds.CONTAINER_UPDATES.path(),
                      one.getKey(),
                      one.getValue().stream().map(GuestSelector::word)));
    }

    @Override
    public String id(Address address, DeclaredResources declared) {
      return "";
    }
  }
}
