package pivm.engine.observe.inside;

import java.time.Instant;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inside.Barrier;
import pivm.engine.model.inside.GuestInside;
import pivm.engine.model.inside.GuestInside.Card;
import pivm.engine.model.inside.GuestInside.FileSystem;
import pivm.engine.model.inside.GuestInside.Machine;
import pivm.engine.model.inside.GuestInside.Network;
import pivm.engine.model.inside.GuestInside.Part;
import pivm.engine.model.inside.ProbeLines;
import pivm.engine.model.inventory.FileSystemUse;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Reading;
import pivm.engine.observe.AddressReader;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;
import pivm.proxmox.config.Subnet;
import pivm.proxmox.json.Json;

/**
 * What a token alone tells about a guest's inside.
 *
 * @param told a VM's file systems, as its agent has listed them
 */
record OutsideView(Proxmox proxmox, ObservedGuest guest, Reading<List<FileSystemUse>> told) {
  private static final int MOST = 100;
  private static final int LONGEST = 200;

  /** Fills in the parts that the probe hasn't read. */
  GuestInside complete(GuestInside probed, Set<Part> asked) {
    boolean vm = guest.type() == GuestType.QEMU;
    var unread = new EnumMap<Part, String>(Part.class);
    unread.putAll(probed.unread());
    List<FileSystem> files = probed.fileSystems();
    List<String> mounts = probed.mounts();
    if (!probed.hasRead(Part.FILE_SYSTEMS) && files.isEmpty()) {
      FileSystemUse root = guest.root();
      List<FileSystemUse> known =
          vm ? told.orElse(List.of()) : root == null ? List.of() : List.of(root);
      files = known.stream().limit(MOST).map(this::fileSystem).toList();
      mounts = files.stream().map(FileSystem::path).toList();
      if (vm && told.isKnown()) {
        unread.remove(Part.FILE_SYSTEMS);
      }
    }
    Network network = probed.network();
    List<Card> cards = network.cards();
    if (asked.contains(Part.ADDRESSES)
        && !probed.hasRead(Part.ADDRESSES)
        && Reading.attempt(() -> proxmox.call(AddressReader.question(guest)))
            instanceof Reading.Known(Json answer)) {
      cards = cards(answer);
      unread.remove(Part.ADDRESSES);
    }
    String name = network.name();
    if (vm && asked.contains(Part.NAME) && !probed.hasRead(Part.NAME)) {
      name = text(agent("get-host-name").text("host-name", ""));
      unread.compute(Part.NAME, name.isEmpty() ? (_, why) -> why : (_, _) -> null);
    }
    Machine machine = probed.machine();
    Barrier barrier = probed.barrier();
    if (asked.contains(Part.MACHINE) && !probed.hasRead(Part.MACHINE)) {
      Json.Obj system = vm ? agent("get-osinfo") : Json.object().build();
      machine =
          new Machine(
              text(system.text("pretty-name", system.text("name", ""))),
              started(guest, probed.at()),
              0,
              0,
              0,
              "",
              "");
      if ("mswindows".equals(system.text("id"))) {
        unread.replaceAll((_, _) -> "Windows only tells what its agent reports");
        barrier = null;
      }
    }
    return new GuestInside(
        probed.at(),
        machine,
        new Network(name, cards, network.nameservers(), network.searchDomains()),
        files,
        probed.services(),
        probed.containers(),
        probed.ports(),
        probed.killed(),
        probed.busiest(),
        Collections.unmodifiableMap(unread),
        mounts,
        probed.defects(),
        barrier);
  }

  static @Nullable Instant started(ObservedGuest guest, Instant now) {
    return guest.uptime() == 0 ? null : now.minusSeconds(guest.uptime());
  }

  private FileSystem fileSystem(FileSystemUse use) {
    long used = Math.clamp(use.used(), 0, use.total());
    return new FileSystem(
        text(use.path()),
        text(use.type()),
        guest.type() == GuestType.LXC ? "rootfs" : text(use.disk()),
        use.total(),
        used,
        use.total() - used,
        0,
        List.of());
  }

  private List<Card> cards(Json answer) {
    return AddressReader.cards(guest.type(), answer).stream()
        .filter(card -> !card.text("name", "").matches("lo|Loopback.*|veth.*"))
        .limit(MOST)
        .map(card ->
            new Card(
                text(card.text("name", "")),
                text(AddressReader.mac(card)),
                AddressReader.networks(card).stream()
                    .limit(MOST)
                    .map(one -> Subnet.shortened(one.address()) + "/" + one.prefix())
                    .toList(),
                0))
        .toList();
  }

  private Json.Obj agent(String question) {
    return Reading.attempt(() -> proxmox.call(ApiCall.get(guest.path() + "/agent/" + question)))
        .orElse(Json.Null.NULL)
        .asObject()
        .get("result")
        .asObject();
  }

  static String text(String told) {
    return ProbeLines.printable(told.substring(0, Math.min(told.length(), LONGEST)));
  }
}
