package pivm.engine.report.plan;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.Size;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.report.LineWrapper;
import pivm.engine.report.LossText;
import pivm.engine.report.NameList;
import pivm.engine.report.PrintableText;
import pivm.engine.text.SizeText;
import pivm.proxmox.config.BooleanText;

/**
 * What people check about new guests: their image, disks and addresses.
 *
 * @param storage {@code From debian-13-standard_13.1-2, 8 GiB disk on local-lvm.}; may be empty
 */
record NewGuestText(String storage, List<Card> cards) {
  static final NewGuestText NONE = new NewGuestText("", List.of());

  private static final int MOST_ADDRESSES = 8;
  private static final Pattern DISK = Pattern.compile("rootfs|(?:mp|scsi|virtio|sata|ide)\\d+");
  private static final Pattern FILE = Pattern.compile("^[^ ]*/|(?:_amd64)?\\.tar\\.\\w+$");

  /**
   * The network card that each of the guests has.
   *
   * @param network {@code on vmbr0 in VLAN 30 via 10.0.0.1}; may be empty
   */
  record Card(List<String> addresses, List<String> addresses6, String network) {
    String text() {
      String all =
          Stream.of(addresses, addresses6)
              .filter(some -> !some.isEmpty())
              .map(NewGuestText::listed)
              .collect(Collectors.joining(" and "));
      return network.isEmpty()
          ? "Address: " + all
          : (all.isEmpty() ? "Network" : all) + " " + network;
    }
  }

  static NewGuestText of(Change change) {
    if (change.action() != ChangeAction.CREATE || !change.kind().equals(ObjectKind.GUESTS)) {
      return NONE;
    }
    List<String> storage = new ArrayList<>();
    List<String> dropped = new ArrayList<>();
    boolean privileged = false;
    // A clone only has fields for the parts in which it differs from its source.
    Map<String, Map<String, String>> devices = new LinkedHashMap<>();
    for (FieldChange field : change.fields()) {
      String to = field.to();
      if (to == null) {
        if (field.from() != null) {
          dropped.add(field.path());
        }
        continue;
      }
      String[] path = field.path().replaceFirst("^ipconfig", "net").split("\\.", 2);
      if (path[0].equals("template") && !to.equals("1")) {
        storage.add(to.contains(":") ? "from " + FILE.matcher(to).replaceAll("") : to);
      } else if (path[0].equals("unprivileged") && !BooleanText.isOn(to)) {
        privileged = true;
      } else if (path[0].matches("net\\d+") || DISK.matcher(path[0]).matches()) {
        devices
            .computeIfAbsent(path[0], _ -> new HashMap<>())
            .putAll(path.length == 2 ? Map.of(path[1], to) : parts(to));
      }
    }
    List<Card> cards = new ArrayList<>();
    devices.forEach((key, parts) -> {
      if (key.startsWith("net")) {
        cards.add(card(parts));
      } else {
        storage.add(disk(parts));
      }
    });
    storage.add(dropped.isEmpty() ? "" : "without its source's " + String.join(", ", dropped));
    storage.add(privileged ? "privileged" : "");
    storage.removeIf(String::isEmpty);
    cards.remove(card(Map.of()));
    return new NewGuestText(LossText.sentence(String.join(", ", storage)), cards);
  }

  private static Map<String, String> parts(String value) {
    Map<String, String> parts = new HashMap<>();
    for (String part : value.split(",", -1)) {
      int equals = part.indexOf('=');
      parts.put(equals < 0 ? "volume" : part.substring(0, equals), part.substring(equals + 1));
    }
    return parts;
  }

  private static String disk(Map<String, String> parts) {
    String volume = parts.getOrDefault("volume", parts.getOrDefault("storage", ""));
    if ("cdrom".equals(parts.get("media")) || volume.endsWith("cloudinit")) {
      return "";
    }
    String[] place = volume.replaceFirst(":$", "").split(":", 2);
    if (volume.startsWith("/") || (place.length == 2 && !Size.isSize(place[1]))) {
      return "uses " + volume;
    }
    String size = parts.getOrDefault("size", place.length == 2 ? place[1] : "0");
    String amount = Size.isSize(size) && !size.equals("0") ? rounded(Size.parse(size)) + " " : "";
    return amount.isEmpty() && volume.isEmpty()
        ? ""
        : amount + "disk" + (volume.isEmpty() ? "" : " on " + place[0]);
  }

  /** No disk gets the fraction of a KiB that a size such as 0.1 GiB has. */
  private static String rounded(long bytes) {
    return SizeText.of(bytes % Size.KIB == 0 ? bytes : bytes - bytes % Size.MIB);
  }

  private static Card card(Map<String, String> parts) {
    String bridge = parts.get("bridge");
    String tag = parts.get("tag");
    String gateways =
        Stream.of("gw", "gw6")
            .filter(parts::containsKey)
            .map(parts::get)
            .collect(Collectors.joining(" and "));
    return new Card(
        address(parts.get("ip"), "DHCP"),
        address(parts.get("ip6"), "DHCPv6"),
        ((bridge == null ? "" : "on " + bridge)
                + (tag == null ? "" : " in VLAN " + tag)
                + (gateways.isEmpty() ? "" : " via " + gateways))
            .strip());
  }

  private static List<String> address(@Nullable String value, String dhcp) {
    return value == null || value.equals("manual")
        ? List.of()
        : List.of(value.equals("dhcp") ? dhcp : value.equals("auto") ? "SLAAC" : value);
  }

  /** {@code 10.0.0.11 to 10.0.0.13/24}; the addresses have the same {@link #form}. */
  private static String listed(List<String> addresses) {
    String prefix = addresses.getFirst().replaceFirst("^[^/]*", "");
    List<String> hosts = addresses.stream().distinct().map(one -> one.replace(prefix, "")).toList();
    String some = NameList.some(hosts, MOST_ADDRESSES);
    return (some.equals(NameList.of(hosts)) ? some + prefix : some).replace(LineWrapper.TIE, ' ');
  }

  /** Returns what guests must have in common to share a line: all but their own addresses. */
  NewGuestText shared() {
    return new NewGuestText(
        storage,
        cards.stream()
            .map(card -> new Card(form(card.addresses), form(card.addresses6), card.network))
            .toList());
  }

  private static List<String> form(List<String> addresses) {
    return addresses.stream().map(one -> one.replaceFirst(".*/", "/")).distinct().toList();
  }

  /** Combines guests that have the same {@link #shared} part. */
  static NewGuestText joined(List<NewGuestText> alike) {
    NewGuestText first = alike.getFirst();
    List<Card> cards = new ArrayList<>();
    for (int i = 0; i < first.cards.size(); i++) {
      List<String> addresses = new ArrayList<>();
      List<String> addresses6 = new ArrayList<>();
      for (NewGuestText one : alike) {
        addresses.addAll(one.cards.get(i).addresses);
        addresses6.addAll(one.cards.get(i).addresses6);
      }
      cards.add(new Card(addresses, addresses6, first.cards.get(i).network));
    }
    return new NewGuestText(first.storage, cards);
  }

  /** Returns these facts as sentences, followed by the notes. */
  List<String> before(List<String> notes) {
    return Stream.concat(
            Stream.concat(
                    Stream.of(storage).filter(text -> !text.isEmpty()),
                    cards.stream().map(card -> card.text() + "."))
                .map(PrintableText::line),
            notes.stream())
        .toList();
  }
}
