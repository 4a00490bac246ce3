package pivm.engine.kinds.datacenter.system;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.FieldFormat;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.NodeSystem;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.CommitOperation;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.reference.Link;
import pivm.engine.text.UserText;
import pivm.proxmox.schema.ValueKind;

/**
 * The rows of the nodes' own system. Their keys and values never hold what a shell or a
 * configuration file would take for code.
 */
public final class SystemRows {
  /** A folder's path without its first slash. */
  static final String PATH = "(?!.{256})(?!(.*/)?\\.{0,2}(/|$))[\\w@+./-]+";

  /** The same, as people write it. */
  private static final String FOLDER = "(?!.{256})(?!(.*/)?\\.\\.?(/|$))/?[\\w@+.-][\\w@+./-]*";

  private static final FieldFormat MODE =
      FieldFormat.matching("[0-7]{4}", "octal digits, such as 0644")
          .normalized(mode -> mode.replaceFirst("^(?:0o)?([0-7]{3})$", "0$1"));

  public static final ClusterCollection PACKAGES =
      onEachNode("node package", new NodePackages())
          .listedAs("packages")
          .keys(
              "[a-z0-9][a-z0-9+.-]*[a-z0-9+]", "a package's name in lower case, without a version")
          .example("pve-1/fail2ban hold=false")
          .ownField("hold", ValueKind.BOOLEAN, "true: upgrades leave it as it is");

  public static final ClusterCollection DATASETS =
      ZfsProperties.addTo(
              onEachNode("node dataset", new NodeDatasets())
                  .outcome(NodeDatasets.GUARDED)
                  .listedAs("datasets")
                  .keys(
                      "(?!.{200})(?!(.*/)?\\.{0,2}(/|$))[A-Za-z][\\w.:/-]*",
                      "the dataset's name with its pool: pve-1/tank/media")
                  .example("pve-1/rpool/media compression=zstd quota=500G")
                  .computed(PathShape.KEPT))
          .ownFlagOn(
              NodeDatasets.GUARDED,
              "true, the default: a container that uses its folder only starts while it is mounted");

  public static final ClusterCollection MOUNTS =
      onEachNode("node mount", new NodeMounts())
          .outcome(NodeMounts.MOUNTED)
          .listedAs("mounts")
          .keys(FOLDER, "the rest of its folder's path, without spaces: pve-1/mnt/photos")
          .example("pve-1/mnt/photos share=nas:/export/photos")
          .ownText(
              NodeMounts.SHARE,
              "What is mounted: SERVER:/EXPORT for NFS, or //SERVER/SHARE for CIFS. A local disk needs a mount unit among the files instead",
              FieldFormat.matching(
                      "((\\w[\\w.-]*|\\[[\\p{XDigit}:]+]):/|//\\w[\\w.:-]*/(?=.))[\\p{L}\\w@+=.&()$/ -]*",
                      "nas:/export/photos for NFS, or //nas/photos for CIFS")
                  .normalized(NodeMounts::normalShare))
          .links(
              Link.loose(Address.SERVERS, NodeMounts.SHARE)
                  .by((_, values) -> {
                    ShareServer server = ShareServer.of(values);
                    return server == null ? List.of() : List.of(server.address().id());
                  }))
          .required(NodeMounts.SHARE)
          .ownText(
              NodeMounts.OPTIONS,
              "Mount options, such as vers=4.2,ro; for CIFS, uid=100000,gid=100000 gives the files to a container's root. PIVM adds nofail and a timeout of 30 seconds, so the node boots without the share",
              new FieldFormat("mount options with commas between them", NodeMounts::optionsProblem))
          .ownText(
              "username",
              "For CIFS, the user; without one, it is a guest",
              FieldFormat.matching(
                  "[\\p{L}\\w][\\p{L}\\w@.$ -]*",
                  "a user's name; its domain has a field of its own"))
          .ownText(
              "domain",
              "For CIFS, the user's domain or workgroup",
              FieldFormat.matching("\\w[\\w.-]*", "the name of a domain"))
          .ownField(NodeMounts.PASSWORD, ValueKind.TEXT, "")
          .secret(NodeMounts.PASSWORD, "For CIFS, the user's password", new NodeMounts.Password())
          .ownFlagOn(
              NodeMounts.MOUNTED,
              "false: it stays unmounted, and the containers that use it can't start");

  public static final ClusterCollection FOLDERS =
      onEachNode("node folder", new NodeFolders())
          .listedAs("folders")
          .keys(FOLDER, "the rest of its path, without spaces: pve-1/srv/media")
          .example("pve-1/srv/media owner=101000:101000 mode=0775")
          .ownText(
              "owner",
              "Its user and group; a new folder gets root:root. An unprivileged container's ids are 100000 higher on the node",
              FieldFormat.matching(
                      "([A-Za-z_][\\w-]*|0|[1-9]\\d{0,9}):([A-Za-z_][\\w-]*|0|[1-9]\\d{0,9})",
                      "USER:GROUP by names or numbers, such as 101000:101000")
                  .normalized(owner -> owner.replaceFirst("^\\d+$", "$0:$0")))
          .ownText("mode", "Its permissions; a new folder gets 0755", MODE)
          .alwaysSet("mode", "owner")
          .computed(PathShape.KEPT);

  public static final ClusterCollection FILES =
      onEachNode("node file", new NodeFiles())
          .listedAs("files")
          .keys(
              "(?!.{256})(?!(.*/)?\\.{0,2}(/|$))[\\w@%+=,./-]+",
              "the rest of its path, without spaces: pve-1/etc/motd")
          .example("pve-1/etc/motd text=Welcome")
          .withContent()
          .ownField(NodeFiles.SECRET, ValueKind.TEXT, "")
          .secret(
              NodeFiles.SECRET,
              "A secret as its text, instead of source; its mode is then 0600 by default",
              new NodeFiles.Content())
          .ownText("mode", "Its permissions; a new file gets 0644", MODE)
          .ownText(
              "owner",
              "Its user and group; a new file gets root:root",
              FieldFormat.matching(
                  "[A-Za-z_][\\w-]*:[A-Za-z_][\\w-]*",
                  "USER:GROUP by their names, such as root:nut"))
          .alwaysSet("mode", "owner")
          .ownText(
              "service",
              "Unit that is kept enabled and running, and is reloaded or restarted when the file changes",
              new FieldFormat("the name of a unit", ReservedPaths::ofService))
          .computed(NodeFiles.PACKAGE);

  public static final ClusterCollection MODULES =
      onEachNode("kernel module", new KernelModules())
          .listedAs("modules")
          .keys("\\w[\\w-]*", "a module's name")
          .example("pve-1/vfio-pci load=true")
          .ownField(
              "load",
              ValueKind.BOOLEAN,
              "true: it is loaded now and at each boot; an entry without fields means this")
          .ownField(
              "blacklist",
              ValueKind.BOOLEAN,
              "true: it isn't loaded for the devices that it could drive")
          .ownText(
              "options",
              "Its parameters, with spaces between them: ids=10de:1b81,10de:10f0 disable_vga=1",
              FieldFormat.matching(
                      "(\\w[\\w.-]*+(=[\\w=.,:/+@!*\"-]*+(?<!,))?( |$))++",
                      "NAME=VALUE, with spaces only between several")
                  .normalized(KernelModules::sorted));

  public static final ClusterCollection SYSCTLS =
      onEachNode("sysctl", new Sysctls())
          .keys("(?!.*[./]{2})\\w+[./][\\w./-]*\\w", "a name such as vm.swappiness")
          .example("pve-1/vm.swappiness value=10")
          .ownText(
              "value",
              "Its value, as sysctl prints it",
              FieldFormat.ANY.normalized(Sysctls::spaced))
          .required("value");

  public static final ClusterCollection KERNEL_ARGS =
      onEachNode("kernel arg", new KernelArgs())
          .keys("[A-Za-z0-9][\\w.-]*", "the argument's name; what follows its = is the field value")
          .example("pve-1/iommu value=pt")
          .ownText(
              "value",
              "What follows the =, if anything. Several values with spaces between them repeat the argument",
              FieldFormat.matching("[\\w=.,:/+@!* -]+", "letters, digits and = . , : / + @ ! * -")
                  .normalized(
                      value -> String.join(" ", new LinkedHashSet<>(NodeSystem.words(value)))));

  public static final ClusterCollection SERVICES =
      onEachNode("node service", new NodeServices())
          .listedAs("services")
          .keys("(?!.*@(\\.\\w+)?$)\\w[\\w@.:-]*", "a unit's name, such as postfix or fstrim.timer")
          .example("pve-1/postfix enabled=false")
          .ownFlagOn(
              NodeServices.ENABLED,
              "true, the default: it runs, also after a reboot. false: it is stopped and stays off, also after updates; it is masked if another unit would start it")
          .alwaysSet(NodeServices.ENABLED);

  public static final ClusterCollection ROOT_KEYS =
      new RootKeys()
          .newRow("root key", "")
          .keys("\\w[\\w@.+-]*", "the key's comment, with dashes for spaces")
          .example(
              "anna@laptop key='ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAABAgMEBQYHCAkKCwwNDg8QERITFBUWFxgZGhscHR4f'")
          .ownText(
              "key",
              "Public key with which root can log in to every node",
              new FieldFormat("the line of a *.pub file", RootKeys::problem)
                  .normalized(RootKeys::withoutComment))
          .required("key")
          .ownText(
              "options",
              "Restrictions, as in authorized_keys: from=\"10.0.0.0/24\"",
              FieldFormat.matching(
                  "[a-zA-Z][\\w,=-]*(\"[^\"]*\"[\\w,=-]*)*",
                  "options with commas between them, and their values in quotes"));

  public static final ClusterCollection SCRIPTS =
      onEachNode("node script", new NodeScripts())
          .outcome(NodeScripts.IN_EFFECT)
          .listedAs("scripts")
          .keys("\\w[\\w.-]*", "a name; scripts run in the order of their names")
          .example("pve-1/exporter source=host/exporter.sh")
          .withContent()
          .ownField(
              NodeScripts.CHECK,
              ValueKind.TEXT,
              "Shell command that changes nothing, and succeeds while the script's work is there. Once root has approved it, each plan runs it")
          .prose(NodeScripts.CHECK, FieldFormat.ANY.normalized(UserText::forUnix))
          .ownFlagOn(
              NodeScripts.IN_EFFECT,
              "Whether its check passes; declare false to keep it from running again");

  public static final List<ClusterCollection> ALL =
      List.of(
          PACKAGES,
          DATASETS,
          MOUNTS,
          FOLDERS,
          FILES,
          MODULES,
          SYSCTLS,
          KERNEL_ARGS,
          SERVICES,
          ROOT_KEYS,
          SCRIPTS);

  private SystemRows() {}

  /**
   * Returns the folder that a change to a folder, mount or dataset provides on its node; null for a
   * removal, or any other change. A dataset that exists and doesn't move provides nothing new.
   */
  public static @Nullable String providedPath(ObjectOperation write) {
    Map<String, String> values = Setting.values(write.values());
    for (ClusterCollection row : List.of(DATASETS, MOUNTS, FOLDERS)) {
      boolean stays =
          row.equals(DATASETS)
              && write.action() == ChangeAction.CHANGE
              && !write.values().containsKey(ZfsProperties.MOUNTPOINT);
      if (row.kind().equals(write.kind()) && write.action() != ChangeAction.DESTROY && !stays) {
        return ((PathShape) row.shape()).folder(row.key(write.id()), values);
      }
    }
    return null;
  }

  /**
   * Returns the values that a write puts to use. Any change to a script may run it, so that uses
   * its unchanged values too.
   */
  public static SortedMap<String, Setting> used(CommitOperation.Write write) {
    ObjectOperation one = write.operation();
    var values = new TreeMap<>(one.values());
    if (one.kind().equals(SCRIPTS.kind()) && one.action() == ChangeAction.CHANGE) {
      write.before().forEach((name, value) -> values.putIfAbsent(name, Setting.of(value)));
    }
    return values;
  }

  private static ClusterCollection onEachNode(String noun, SystemShape shape) {
    return shape.newRow(noun, "{node}").onEachNode();
  }
}
