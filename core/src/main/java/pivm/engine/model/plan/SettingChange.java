package pivm.engine.model.plan;

import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.boot.CloudInitInstance;
import pivm.engine.model.manifest.FileRole;
import pivm.engine.model.manifest.NetworkCard;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.PendingRules;
import pivm.proxmox.config.PercentEscapes;
import pivm.proxmox.config.PropertyString;
import pivm.proxmox.config.Subnet;
import pivm.proxmox.schema.ApplyRule;
import pivm.proxmox.schema.GuestKey;

/**
 * A new value for a key of a running guest, with the questions that the {@link EffectTable} asks.
 * Of a container's card, Proxmox only changes the link, static addresses and routes. It never
 * starts or tells a DHCP client inside (pve-container, src/PVE/LXC.pm {@code update_net}).
 *
 * @param name the key with its number, {@code net0}
 * @param from null if the key isn't set
 * @param to null if it is removed
 */
record SettingChange(
    GuestKey key, String name, @Nullable String from, @Nullable String to, GuestConfig config) {
  private static final Pattern SSH_KEY = Pattern.compile("AAAA[A-Za-z0-9+/]+");
  private static final Subnet LINK_LOCAL = Objects.requireNonNull(Subnet.parse("fe80::/10"));

  boolean isPending() {
    return PendingRules.isPending(key, name, from, to, config);
  }

  /** True for a card that is added or changed. */
  boolean setsCard() {
    return key.base().equals("net") && to != null;
  }

  /** True if the card would have to get a lease, or to give one up. */
  boolean changesLease() {
    boolean moves = isNewDevice() || differs("bridge") || differs("tag");
    return Stream.of("ip", "ip6")
        .anyMatch(ip ->
            (isAutomatic(part(from, ip)) || isAutomatic(part(to, ip)))
                && (moves || differs(ip) || differs("host-managed")));
  }

  /** True if a card that the guest configures itself is made anew. */
  boolean losesOwnAddresses() {
    return from != null && isNewDevice() && !isStatic(to, "ip") && !isStatic(to, "ip6");
  }

  /**
   * Proxmox leaves a card's lines in /etc/network/interfaces alone if it has nothing to write there
   * (pve-container, src/PVE/LXC/Setup/Debian.pm {@code setup_network}).
   */
  boolean staysInOwnFiles() {
    return String.valueOf(config.value("ostype")).matches("debian|devuan|alpine")
        && !differs("name")
        && Stream.of("ip", "ip6").anyMatch(ip -> isStatic(from, ip) || isAutomatic(part(from, ip)))
        && Stream.of("ip", "ip6", "gw", "gw6").allMatch(part -> part(to, part) == null);
  }

  /** Proxmox only adds a route if the gateway changes. */
  boolean missesRoute() {
    return Stream.of("", "6")
        .anyMatch(family ->
            part(to, "gw" + family) != null
                && !differs("gw" + family)
                && !isNewDevice()
                && !isStatic(from, "ip" + family)
                && isStatic(to, "ip" + family));
  }

  /**
   * True if the default route may belong to another card: Proxmox replaces or deletes it, whichever
   * card has it. A gateway that is removed may be on its way to another card, where it has to wait.
   */
  boolean disturbsRoute() {
    List<String> others =
        NetworkCard.of(config).stream()
            .filter(card -> !card.key().equals(name))
            .map(card -> config.value(card.key()))
            .toList();
    return Stream.of("", "6")
        .filter(family -> needs("gw" + family))
        .anyMatch(family ->
            others.stream()
                .anyMatch(card ->
                    part(to, "gw" + family) == null
                        || part(card, "gw" + family) != null
                        || isAutomatic(part(card, "ip" + family))));
  }

  /** Proxmox leaves the MTU out of the files that it writes, so ifupdown2 applies its default. */
  boolean losesMtu() {
    return needs("mtu")
        && "debian".equals(config.value("ostype"))
        && !Objects.toString(part(to, "mtu"), "1500").equals("1500")
        && Stream.of("ip", "ip6").anyMatch(ip -> isStatic(to, ip) || isAutomatic(part(to, ip)));
  }

  /**
   * The kernel refuses an IPv6 address that the card has with another prefix length, and a
   * link-local gateway without its card. Proxmox only warns, and stores the value (pve-container,
   * src/PVE/LXC.pm {@code update_ipconfig}).
   */
  boolean failsForIpv6() {
    Subnet had = Subnet.parse(String.valueOf(part(from, "ip6")));
    Subnet gets = Subnet.parse(String.valueOf(part(to, "ip6")));
    return (needs("gw6") && LINK_LOCAL.holds(String.valueOf(part(to, "gw6"))))
        || (!isNewDevice()
            && differs("ip6")
            && had != null
            && gets != null
            && had.address().equals(gets.address()));
  }

  boolean changesOnly(String... parts) {
    List<String> changed =
        key.parts().keySet().stream()
            .filter(part -> !part.equals("type") && differs(part))
            .toList();
    return !changed.isEmpty() && List.of(parts).containsAll(changed);
  }

  /** True if the value of a part changes, or a card that has the part is made anew. */
  boolean needs(String part) {
    return differs(part) || (isNewDevice() && part(to, part) != null);
  }

  /** True if cloud-init has tied addresses to a MAC address that changes. */
  boolean changesKnownMac() {
    return from != null
        && differs("macaddr")
        && config.value(name.replace("net", "ipconfig")) != null
        && hasCloudInit();
  }

  /** Cloud-init applies users, keys and the network once for each instance id. */
  boolean keepsInstanceId() {
    return key.apply() == ApplyRule.CLOUD_INIT
        && !name.equals(FileRole.CLOUD_INIT_KEY)
        && FileRole.META.volumeIn(config.value(FileRole.CLOUD_INIT_KEY)) != null
        && hasCloudInit();
  }

  /** Cloud-init adds users and keys, and sets passwords, but never takes any away. */
  boolean leavesLogin() {
    boolean drops =
        switch (name) {
          case "ciuser" ->
              from != null || config.value("sshkeys") != null || config.value("cipassword") != null;
          case "cipassword" -> to == null;
          case "sshkeys" -> !sshKeys(to).containsAll(sshKeys(from));
          default -> false;
        };
    return drops && hasCloudInit() && !BooleanText.isOn(config.value("template"));
  }

  /** Returns the keys without their comments. */
  private static List<String> sshKeys(@Nullable String text) {
    String plain = PercentEscapes.decode(Objects.toString(text, ""));
    return SSH_KEY.matcher(plain).results().map(MatchResult::group).toList();
  }

  /** Cloud-init ties DNS settings to static addresses. */
  boolean changesLeasedDns() {
    if (!List.of("nameserver", "searchdomain").contains(name)) {
      return false;
    }
    return hasCloudInit()
        && FileRole.NETWORK.volumeIn(config.value(FileRole.CLOUD_INIT_KEY)) == null
        && NetworkCard.of(config).stream().allMatch(card -> card.networks().isEmpty());
  }

  /**
   * Of a disk that stays plugged in, Proxmox only changes the limits (qemu-server, {@code
   * vmconfig_update_disk}).
   */
  boolean changesStoredDiskOption() {
    return isVmDisk(key)
        && !differs("file")
        && storedParts(key).stream()
            .anyMatch(part -> !Objects.equals(part(from, part), part(to, part)));
  }

  /** Returns the parts of a card or a disk that Proxmox stores without applying them. */
  static List<String> storedParts(GuestKey key) {
    return isVmDisk(key)
        ? List.of(
            "serial", "wwn", "model", "werror", "rerror", "detect_zeroes", "scsiblock", "snapshot")
        : key.base().equals("net") ? List.of("mtu", "trunks") : List.of();
  }

  private static boolean isVmDisk(GuestKey key) {
    return key.apply() == ApplyRule.DISK || key.apply() == ApplyRule.FIXED_DISK;
  }

  boolean changesOnlyVendorData() {
    return name.equals(FileRole.CLOUD_INIT_KEY) && changesOnly("vendor");
  }

  boolean hasCloudInit() {
    return CloudInitInstance.hasDrive(config.values());
  }

  private boolean isNewDevice() {
    return from == null || differs("hwaddr") || differs("name");
  }

  private boolean differs(String part) {
    String one = Objects.toString(part(from, part), "0");
    return !one.equalsIgnoreCase(Objects.toString(part(to, part), "0"));
  }

  private boolean isStatic(@Nullable String card, String part) {
    return String.valueOf(part(card, part)).contains("/");
  }

  private static boolean isAutomatic(@Nullable String address) {
    return "dhcp".equals(address) || "auto".equals(address);
  }

  private @Nullable String part(@Nullable String card, String part) {
    return card == null ? null : PropertyString.parseLeniently(key, card).get(part);
  }
}
