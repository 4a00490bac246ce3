package pivm.engine.model.plan;

import static pivm.proxmox.GuestType.LXC;
import static pivm.proxmox.GuestType.QEMU;

import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.schema.ApplyRule;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;

/**
 * Says when a running guest really has a new value. That Proxmox doesn't keep a value pending only
 * means that it has stored it. The rows come from pve-container (src/PVE/LXC.pm {@code update_net},
 * src/PVE/LXC/Config.pm) and qemu-server (src/PVE/QemuServer.pm {@code vmconfig_hotplug_pending}).
 */
public final class EffectTable {

  /** When the guest has a value, and where that is until then. */
  public enum When {
    AT_ONCE,
    /** After a restart; Proxmox lists it as pending. */
    PENDING,
    /** After a restart, although Proxmox shows it at once. */
    STORED,
    /**
     * After a restart. Proxmox would apply a part of it at once, which can cut the guest off. So it
     * waits in the entry, and is only written while the guest is stopped.
     */
    WITHHELD,
    /** Not in a guest that exists. */
    AT_CREATION,
    /** Proxmox accepts it, but the guest goes on as before. */
    NEVER
  }

  /**
   * @param type null for both types
   * @param change what changes, as the manual says it
   * @param why the reason, or the remedy, as plans and results say it; may be empty
   * @param lasts true if no restart mends what {@code why} says, so that it holds for a stopped
   *     guest too
   */
  public record Row(@Nullable GuestType type, String change, When when, String why, boolean lasts) {
    Row(@Nullable GuestType type, String change, When when, String why) {
      this(type, change, when, why, false);
    }
  }

  private record Rule(Row row, Predicate<SettingChange> fits) {
    Rule(GuestType type, String change, When when, String why, Predicate<SettingChange> fits) {
      this(new Row(type, change, when, why), fits);
    }
  }

  private static final String LINK = "Proxmox only sets mtu and trunks when it starts";

  /**
   * The row that depends on two keys at once. Proxmox would move the card at once, while cloud-init
   * keeps its addresses from the old network.
   */
  public static final Row NEW_NETWORK =
      new Row(
          QEMU,
          "another bridge or VLAN together with another `ipconfig`",
          When.WITHHELD,
          "it only gets its addresses for the new network when it starts");

  private static final String RESET =
      "Debian's template sets the MTU back to 1500 at each start, unless the container's own files set it too";

  private static final String KEPT =
      "its own files bring the old addresses back at each start, unless the card has ip=manual";

  /** The first that fits counts. */
  private static final List<Rule> RULES =
      List.of(
          new Rule(
              new Row(
                  LXC,
                  "in Debian and Alpine, removing all of a card's addresses",
                  When.NEVER,
                  KEPT,
                  true),
              one -> one.setsCard() && one.staysInOwnFiles() && !one.disturbsRoute()),
          new Rule(
              new Row(
                  LXC,
                  "that with its gateway, if there are several cards",
                  When.WITHHELD,
                  KEPT,
                  true),
              one -> one.setsCard() && one.staysInOwnFiles()),
          new Rule(
              LXC,
              "a card with `dhcp` or `auto`: adding it, switching to or from that, or another bridge, VLAN, MAC address or name",
              When.WITHHELD,
              "it only asks for addresses when it starts",
              one -> one.setsCard() && one.changesLease()),
          new Rule(
              LXC,
              "the MAC address or name of a card without a declared address",
              When.WITHHELD,
              "it only configures a new card when it starts",
              one -> one.setsCard() && one.losesOwnAddresses()),
          new Rule(
              LXC,
              "an address for a card that only had a gateway",
              When.WITHHELD,
              "it only gets its route when it starts",
              one -> one.setsCard() && one.missesRoute()),
          new Rule(
              LXC,
              "setting a gateway while another card has one or a lease; removing a gateway if there are several cards",
              When.WITHHELD,
              "its cards share one default route",
              one -> one.setsCard() && one.disturbsRoute()),
          new Rule(
              new Row(
                  LXC,
                  "in Debian, the `mtu` alone of a card with an address",
                  When.STORED,
                  RESET,
                  true),
              one -> one.setsCard() && one.changesOnly("mtu", "trunks") && one.losesMtu()),
          new Rule(
              new Row(
                  LXC, "that together with another change of the card", When.WITHHELD, RESET, true),
              one -> one.setsCard() && one.losesMtu()),
          new Rule(
              LXC,
              "another prefix length for the same IPv6 address; setting a link-local `gw6`, such as `fe80::1`",
              When.WITHHELD,
              "Proxmox can only set this for IPv6 when it starts",
              one -> one.setsCard() && one.failsForIpv6()),
          new Rule(
              LXC,
              "a card's `mtu` or `trunks` alone",
              When.STORED,
              LINK,
              one -> one.setsCard() && one.changesOnly("mtu", "trunks")),
          new Rule(
              LXC,
              "these together with another change of the card",
              When.WITHHELD,
              LINK,
              one -> one.setsCard() && (one.needs("mtu") || one.needs("trunks"))),
          new Rule(
              LXC,
              "`hostname`",
              When.STORED,
              "it gets the name when it starts",
              one -> one.name().equals("hostname")),
          new Rule(
              new Row(
                  LXC,
                  "removing `timezone`",
                  When.NEVER,
                  "it keeps its time zone, even after a restart, until another one is set",
                  true),
              one -> one.name().equals("timezone") && one.to() == null),
          new Rule(
              LXC,
              "DNS, `features`, `env`, `entrypoint`, `timezone`, the console; changing or removing a mount point or device",
              When.PENDING,
              "",
              SettingChange::isPending),
          new Rule(
              LXC,
              "memory, swap and processors; a new mount point or device; other changes of a card, such as one static address to another; notes, tags and the start order",
              When.AT_ONCE,
              "",
              _ -> true),
          new Rule(NEW_NETWORK, _ -> false),
          new Rule(
              QEMU,
              "the MAC address of a card with an `ipconfig`",
              When.WITHHELD,
              "cloud-init only configures a new card when it starts",
              one -> one.setsCard() && one.changesKnownMac()),
          new Rule(
              QEMU,
              "`cloud_init.vendor_data`",
              When.AT_CREATION,
              "cloud-init runs most of it at a first boot only",
              SettingChange::changesOnlyVendorData),
          new Rule(
              new Row(
                  QEMU,
                  "cloud-init's settings, if it has its own meta data",
                  When.NEVER,
                  "cloud-init ignores it, even after a restart, until the meta data have another instance-id",
                  true),
              SettingChange::keepsInstanceId),
          new Rule(
              new Row(
                  QEMU,
                  "replacing or removing cloud-init's user or a key; removing its password",
                  When.STORED,
                  "the old login still works, even after a restart, until a person removes it inside",
                  true),
              SettingChange::leavesLogin),
          new Rule(
              new Row(
                  QEMU,
                  "cloud-init's DNS settings, if it only has `dhcp`",
                  When.NEVER,
                  "it normally uses the DNS settings of its lease, even after a restart, unless it gets a static address",
                  true),
              SettingChange::changesLeasedDns),
          new Rule(
              QEMU,
              "cloud-init's other files and its settings, and `hostname` if it has cloud-init",
              When.STORED,
              "cloud-init reads it when it starts",
              one ->
                  one.key().apply() == ApplyRule.CLOUD_INIT
                      || (one.name().equals("name") && one.hasCloudInit())),
          new Rule(
              QEMU,
              "processors, memory and other hardware that `hotplug` doesn't cover; most options of a disk; the boot order",
              When.PENDING,
              "",
              SettingChange::isPending),
          new Rule(
              QEMU,
              "a disk's `serial`, `wwn`, `model`, `werror`, `rerror`, `detect_zeroes`, `scsiblock` or `snapshot`",
              When.STORED,
              "Proxmox only sets this option of a disk when it starts",
              SettingChange::changesStoredDiskOption),
          new Rule(
              QEMU,
              "what `hotplug` covers (by default cards, disks and USB); a CD; limits; notes, tags and the start order",
              When.AT_ONCE,
              "",
              _ -> true));

  private static final Row LOGIN =
      new Row(
          LXC,
          "`ssh_keys`, `password`",
          When.AT_CREATION,
          "is only set in a new container; in one that exists, the old one still works. A person changes it inside: pivm guest console %d");
  private static final Row TEMPLATE =
      new Row(
          null,
          "`template`, unless it is an OCI image",
          When.AT_CREATION,
          "only counts for a new guest. A person replaces its system with: pivm guest recreate %d");
  private static final Row SETUP =
      new Row(
          null,
          "`setup`",
          When.AT_CREATION,
          "only runs in a new guest. A person runs it with: pivm guest setup %d");
  private static final Row NODE =
      new Row(
          null,
          "`node`, unless it is pinned",
          When.AT_CREATION,
          "only counts for a new guest. A person moves it with: pivm guest migrate %d NODE");

  /** Returns all rows, for the manual. */
  public static List<Row> rows() {
    return Stream.concat(RULES.stream().map(Rule::row), Stream.of(LOGIN, TEMPLATE, SETUP, NODE))
        .toList();
  }

  /**
   * Says that a field of an entry only counts at the guest's creation, in words that follow the
   * field's name; null for any other field.
   */
  public static @Nullable String atCreation(DesiredGuest entry, String field) {
    Row row =
        switch (FieldSelection.key(field)) {
          case "ssh_keys", "password" -> entry.type() == LXC ? LOGIN : null;
          case "template" -> entry.origin() instanceof Origin.Image ? null : TEMPLATE;
          case "setup" -> SETUP;
          case "node" -> entry.pinned() ? null : NODE;
          default -> null;
        };
    return row == null ? null : row.why().formatted(entry.vmid());
  }

  /**
   * Returns the row for a change to a running guest; null if nothing changes, or the key is
   * unknown.
   *
   * @param name the key with its number, {@code net0}
   * @param from null if the key isn't set
   * @param to null if it is removed
   */
  public static @Nullable Row row(
      GuestConfig config, String name, @Nullable String from, @Nullable String to) {
    GuestKey key = GuestKeys.of(config.type()).find(name);
    if (key == null || Objects.equals(from, to)) {
      return null;
    }
    var change = new SettingChange(key, name, from, to, config);
    return RULES.stream()
        .filter(rule -> rule.row().type() == config.type() && rule.fits().test(change))
        .findFirst()
        .orElseThrow()
        .row();
  }

  /** True if a running guest gets a key's new value at this time. */
  public static boolean is(When when, GuestConfig config, String name, Setting value) {
    Row row = row(config, name, value);
    return row != null && row.when() == when;
  }

  private static @Nullable Row row(GuestConfig config, String name, Setting value) {
    String to =
        switch (value) {
          case Setting.Value(String text) -> text;
          case Setting.Secret _ -> "";
          case Setting.Unset _ -> null;
        };
    return row(config, name, config.value(name), to);
  }

  /** Returns the rows for what a call changes, by their keys. */
  public static SortedMap<String, Row> rows(Operation.Configure call, GuestConfig before) {
    var values = new TreeMap<String, Setting>(call.set());
    call.delete().forEach(key -> values.putIfAbsent(key, new Setting.Unset()));
    var rows = new TreeMap<String, Row>();
    values.forEach((key, value) -> {
      Row row = row(before, key, value);
      if (row != null) {
        rows.put(key, row);
      }
    });
    return rows;
  }

  /** Returns the keys of a call that a running guest gets at this time. */
  public static List<String> keys(When when, Operation.Configure call, GuestConfig before) {
    SortedMap<String, Row> rows = rows(call, before);
    rows.values().removeIf(row -> row.when() != when);
    return List.copyOf(rows.keySet());
  }

  private EffectTable() {}
}
