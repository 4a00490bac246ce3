package pivm.engine.kinds;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionReader;
import pivm.engine.kinds.collection.CollectionSchema;
import pivm.engine.kinds.collection.DeclaredContent;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.engine.kinds.collection.Family.Trait;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.datacenter.backup.BackupRows;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.manifest.ContainerUpdates;
import pivm.engine.model.manifest.DesiredFirewall;
import pivm.engine.model.manifest.DesiredImages;
import pivm.engine.model.manifest.DesiredNetwork;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.HostUpdates;
import pivm.engine.model.manifest.read.FileDigests;
import pivm.engine.model.manifest.read.FirewallManifest;
import pivm.engine.model.manifest.read.ImageReader;
import pivm.engine.model.manifest.read.NeedsCheck;
import pivm.engine.model.manifest.read.NetworkReader;
import pivm.engine.model.manifest.read.ScriptDigests;
import pivm.engine.model.manifest.read.UpdateReader;
import pivm.engine.model.manifest.schema.FirewallFields;
import pivm.engine.model.manifest.schema.FirewallSchema;
import pivm.engine.model.manifest.schema.GuestSchema;
import pivm.engine.model.manifest.schema.ImageFields;
import pivm.engine.model.manifest.schema.ImageSchema;
import pivm.engine.model.manifest.schema.KnownKeys;
import pivm.engine.model.manifest.schema.NetworkFields;
import pivm.engine.model.manifest.schema.NetworkSchema;
import pivm.engine.model.manifest.schema.SchemaFields;
import pivm.engine.model.manifest.schema.UpdateFields;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.operation.HostOperation;
import pivm.engine.model.operation.ImageOperation;
import pivm.engine.model.operation.NetworkOperation;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.operation.RequiredPrivileges;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.text.JsonTree;
import pivm.engine.text.JsonTreeReader;

/** All kinds of resources that manifests declare. */
public final class ResourceKinds {
  public static final ResourceKind<DesiredState> GUESTS =
      new ResourceKind<>(
          ObjectKind.GUESTS,
          new ManifestLocation(
              "compute/guest/proxmox_dsc_state.json", true, SettingKeys.MANIFEST, null),
          new ManifestFormat<>(
              (files, context) ->
                  ScriptDigests.add(
                      FileDigests.add(
                          NeedsCheck.add(context.guests().apply(files, context.keys())),
                          context.files()),
                      context.files()),
              () -> new DesiredState(List.of()),
              declared -> declared.guests().isEmpty(),
              () -> SchemaFields.ENTRY,
              "guest",
              () -> GuestSchema.text(KnownKeys.builtIn()),
              "guests",
              "vmid",
              declared -> declared.guests().size()),
          "docs/guides/guests.md",
          RequiredPrivileges.on("/vms", "see guests", "VM.Audit"),
          ResourceKind.Apply.ALWAYS);

  public static final ResourceKind<DesiredImages> IMAGES =
      new ResourceKind<>(
          ImageOperation.KIND,
          ManifestLocation.file("storage/host/proxmox_iso_sync.json", SettingKeys.IMAGE_MANIFEST),
          new ManifestFormat<>(
              ManifestFormat.single(ImageReader::read),
              () -> DesiredImages.NONE,
              declared -> declared.images().isEmpty(),
              () -> ImageFields.ENTRY,
              "images",
              ImageSchema::text,
              "images",
              "os",
              declared -> declared.images().size()),
          "docs/guides/images.md",
          RequiredPrivileges.on("/storage", "see images", "Datastore.Audit"),
          ResourceKind.Apply.ALWAYS);

  public static final ResourceKind<DesiredNetwork> NETWORK =
      new ResourceKind<>(
          NetworkOperation.KIND,
          ManifestLocation.file(
              "network/host/proxmox_network_state.json", SettingKeys.NETWORK_MANIFEST),
          new ManifestFormat<>(
              ManifestFormat.single(NetworkReader::read),
              () -> DesiredNetwork.NONE,
              DesiredNetwork::isEmpty,
              () -> NetworkFields.INTERFACE_FIELDS,
              "network",
              NetworkSchema::text,
              "nodes",
              "iface",
              null),
          "docs/guides/network.md",
          RequiredPrivileges.on("/nodes", "see networks", "Sys.Audit"),
          ResourceKind.Apply.IF_NAMED);

  public static final ResourceKind<ContainerUpdates> CONTAINER_UPDATES =
      new ResourceKind<>(
          PatchOperation.KIND,
          new ManifestLocation(
              "compute/guest/proxmox_lxc_autoupdate.json",
              false,
              SettingKeys.LXC_MANIFEST,
              "--updates"),
          new ManifestFormat<>(
              ManifestFormat.single(UpdateReader::containers),
              () -> UpdateReader.containers("defaults", "{}").value(),
              _ -> true,
              () -> UpdateFields.CONTAINERS,
              "containers",
              () -> GuestSchema.text("PIVM container patching", UpdateFields.CONTAINERS),
              "",
              "",
              null),
          "docs/guides/updates.md",
          RequiredPrivileges.on("/vms", "see guests", "VM.Audit"),
          ResourceKind.Apply.NEVER);

  public static final ResourceKind<HostUpdates> HOST_UPDATES =
      new ResourceKind<>(
          HostOperation.KIND,
          new ManifestLocation(
              "compute/host/proxmox_autoupdate.json",
              false,
              SettingKeys.HOST_MANIFEST,
              "--updates"),
          new ManifestFormat<>(
              ManifestFormat.single(UpdateReader::hosts),
              () -> UpdateReader.hosts("defaults", "{}").value(),
              _ -> true,
              () -> UpdateFields.HOSTS,
              "hosts",
              () -> GuestSchema.text("PIVM host update", UpdateFields.HOSTS),
              "",
              "",
              null),
          "docs/guides/updates.md",
          RequiredPrivileges.on("/nodes", "see nodes", "Sys.Audit"),
          ResourceKind.Apply.NEVER);

  public static final ResourceKind<DesiredFirewall> FIREWALL =
      new ResourceKind<>(
          FirewallOperation.KIND,
          ManifestLocation.file("cluster/firewall.json", null),
          new ManifestFormat<>(
              ManifestFormat.single(FirewallManifest::read),
              () -> DesiredFirewall.NONE,
              declared -> declared.owners().isEmpty(),
              () -> FirewallFields.of(FirewallScope.Level.CLUSTER),
              "firewall",
              FirewallSchema::text,
              "",
              "",
              declared -> declared.owners().size()),
          "docs/guides/firewall.md",
          RequiredPrivileges.on("/", "see the firewall", "Sys.Audit"),
          ResourceKind.Apply.ALWAYS);

  /** The kinds that are defined by the rows of {@link ClusterCollections}. */
  public static final List<ResourceKind<DesiredObjects>> COLLECTIONS =
      ClusterCollections.ALL.stream().map(ResourceKinds::of).toList();

  public static final ResourceKind<DesiredObjects> BACKUP_JOBS = of(BackupRows.BACKUP_JOBS);

  public static final List<ResourceKind<?>> ALL =
      Stream.<ResourceKind<?>>concat(
              Stream.of(GUESTS, IMAGES, NETWORK, CONTAINER_UPDATES, HOST_UPDATES, FIREWALL),
              COLLECTIONS.stream())
          .toList();

  /**
   * True if every new manifest folder has the kind's manifest. The others are created at their
   * first use.
   */
  public static boolean isShipped(ResourceKind<?> kind) {
    ClusterCollection row = ClusterCollections.find(kind.word());
    return row == null ? !kind.equals(FIREWALL) : row.family().is(Trait.SHIPPED);
  }

  /** Returns one kind for each manifest, since the rows of a family share theirs. */
  public static List<ResourceKind<?>> manifests() {
    var paths = new HashSet<String>();
    return ALL.stream().filter(kind -> paths.add(kind.path())).toList();
  }

  /** Returns the resource kind that corresponds to a collection. */
  public static ResourceKind<DesiredObjects> of(ClusterCollection row) {
    return new ResourceKind<>(
        row.kind(),
        ManifestLocation.file(row.manifest(), null),
        new ManifestFormat<>(
            (files, context) ->
                DeclaredContent.add(
                    row,
                    CollectionReader.read(row, files.getFirst().file(), files.getFirst().text()),
                    context.files()),
            () -> DesiredObjects.NONE,
            DesiredObjects::isEmpty,
            () -> CollectionSchema.fields(row),
            row.family().word(),
            () -> CollectionSchema.text(row.family()),
            row.list(),
            "",
            declared -> declared.objects().size()),
        row.family().docs(),
        row.toSee(),
        ResourceKind.Apply.ALWAYS);
  }

  /** The kinds that {@code pivm plan} compares. */
  public static List<ResourceKind<?>> planned() {
    return ALL.stream().filter(ResourceKind::planned).toList();
  }

  /** The kinds that {@code pivm apply} applies if the user doesn't name a kind. */
  public static List<ResourceKind<?>> applied() {
    return ALL.stream().filter(kind -> kind.apply() == ResourceKind.Apply.ALWAYS).toList();
  }

  /**
   * Finds a kind that {@code pivm plan} compares, given its command-line name; null if not found.
   */
  public static @Nullable ResourceKind<?> planned(String word) {
    for (ResourceKind<?> kind : planned()) {
      if (kind.word().equals(word)) {
        return kind;
      }
    }
    return null;
  }

  /**
   * Finds kinds that {@code pivm plan} compares, given their command-line names.
   *
   * @throws IllegalArgumentException if there is no such kind
   */
  public static SortedSet<ResourceKind<?>> planned(Collection<String> words) {
    var found = new TreeSet<ResourceKind<?>>();
    for (String word : words) {
      ResourceKind<?> kind = planned(word);
      if (kind == null) {
        throw new IllegalArgumentException("there is no resource " + word);
      }
      found.add(kind);
    }
    return found;
  }

  /** Finds a kind by its name in the assistant tools; null if not found. */
  public static @Nullable ResourceKind<?> ofEntry(String name) {
    for (ResourceKind<?> kind : ALL) {
      if (kind.entry().equals(name)) {
        return kind;
      }
    }
    return null;
  }

  /** The top-level folders of a manifest folder: {@code compute}, {@code storage}. */
  public static List<String> folders() {
    return ALL.stream().map(kind -> kind.path().replaceFirst("/.*", "")).distinct().toList();
  }

  /**
   * Recognizes the kind of a single manifest by its content or, failing that, by its file name.
   *
   * @param stem the file name without its extension
   * @return null if neither identifies a kind
   */
  public static @Nullable ResourceKind<?> recognize(String stem, String text) {
    try {
      JsonTree tree = JsonTreeReader.read(text);
      if (isFirewall(stem, tree)) {
        return FIREWALL;
      }
      // Several manifests have lists with the same name, so the file's name goes first.
      List<ResourceKind<?>> kinds = new ArrayList<>(ALL);
      kinds.sort(Comparator.comparing(kind -> !kind.location().stem().equals(stem)));
      for (ResourceKind<?> kind : kinds) {
        if (isOf(kind.format(), tree) && hasOnlyListsOf(kind, tree)) {
          return kind;
        }
      }
    } catch (JsonTreeReader.Malformed unreadable) {
      // The name can still tell.
    }
    for (ResourceKind<?> kind : ALL) {
      if (kind.location().stem().equals(stem) && !kind.equals(FIREWALL)) {
        return kind;
      }
    }
    return null;
  }

  /**
   * Other manifests have {@code nodes}, {@code rules} or {@code groups} too, and a guest may be a
   * firewall.
   */
  private static boolean isFirewall(String stem, JsonTree tree) {
    return tree instanceof JsonTree.Obj top
        && top.find(GUESTS.format().list()) == null
        && top.find("profiles") == null
        && top.find("defaults") == null
        && (stem.equals(FIREWALL.word())
            || top.find("ipsets") != null
            || top.find("aliases") != null);
  }

  private static boolean hasOnlyListsOf(ResourceKind<?> kind, JsonTree tree) {
    ClusterCollection row = ClusterCollections.find(kind.word());
    return row == null
        || row.family().is(Trait.RESERVED_NAME)
        || (tree instanceof JsonTree.Obj top
            && top.members().stream()
                .allMatch(one ->
                    one.comment()
                        || row.family().settings().contains(one.name())
                        || row.family().lists().contains(one.name())));
  }

  private static boolean isOf(ManifestFormat<?> format, JsonTree tree) {
    return switch (tree) {
      case JsonTree.Obj object -> {
        JsonTree.Member list = object.find(format.list());
        yield list != null
            && (list.value() instanceof JsonTree.Arr || list.value() instanceof JsonTree.Obj);
      }
      case JsonTree.Arr list ->
          !list.elements().isEmpty()
              && list.elements().getFirst() instanceof JsonTree.Obj first
              && first.find(format.identity()) != null;
      default -> false;
    };
  }

  private ResourceKinds() {}
}
