package pivm.engine.model.inside;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inside.GuestInside.FileSystem;
import pivm.engine.model.inside.GuestInside.Part;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.config.Subnet;

/** A value that a running guest should have after a run, and how to recognize it inside. */
sealed interface ExpectedValue {
  /** As a sentence names it: {@code memory}, {@code size of rootfs}. */
  String name();

  Finding in(GuestInside inside);

  /** How long a guest that has kept running may take to have it. */
  default Duration delay() {
    return Duration.ZERO;
  }

  /** What a look shows of a value. */
  sealed interface Finding {}

  enum Plain implements Finding {
    PRESENT,
    /** It wasn't read, or what was read fits the old value as well as the new one. */
    UNSEEN
  }

  /**
   * @param has follows the guest's name: {@code has 2 cores instead of 4}
   */
  record Lacking(String has) implements Finding {}

  /** Only the first label counts, since systems differ in whether the name includes the domain. */
  record Name(String wanted) implements ExpectedValue {
    @Override
    public String name() {
      return "name";
    }

    @Override
    public Finding in(GuestInside inside) {
      String seen = label(inside.network().name());
      if (!inside.hasRead(Part.NAME) || seen.isEmpty()) {
        return Plain.UNSEEN;
      }
      // The guest chooses this text, and assistants read the sentence as PIVM's own.
      String shown = seen.matches("[a-z0-9-]{1,24}") ? "the name " + seen : "another name";
      return seen.equals(label(wanted))
          ? Plain.PRESENT
          : new Lacking("has " + shown + " instead of " + wanted);
    }

    private static String label(String name) {
      return name.replaceFirst("(?s)[.].*", "").toLowerCase(Locale.ROOT);
    }
  }

  /**
   * @param wanted null for any IPv4 address from DHCP
   */
  record Address(String card, @Nullable String mac, @Nullable Subnet wanted)
      implements ExpectedValue {
    @Override
    public String name() {
      return "address of " + card;
    }

    @Override
    public Duration delay() {
      return Duration.ofSeconds(wanted == null ? 15 : 2);
    }

    @Override
    public Finding in(GuestInside inside) {
      if (!inside.hasRead(Part.ADDRESSES)) {
        return Plain.UNSEEN;
      }
      List<GuestInside.Card> cards = inside.network().cards();
      List<Subnet> own = addresses(cards.stream().filter(one -> one.mac().equalsIgnoreCase(mac)));
      if (wanted == null) {
        return own.stream().anyMatch(one -> !one.isV6())
            ? Plain.PRESENT
            : new Lacking("has no address from DHCP on " + card);
      }
      // The guest may have moved it to a bridge or a bond of its own.
      if (addresses(cards.stream()).contains(wanted)) {
        return Plain.PRESENT;
      }
      String other =
          own.stream()
              .filter(one -> one.isV6() == wanted.isV6())
              .map(Address::text)
              .findFirst()
              .orElse("no address");
      return new Lacking("has " + other + " on " + card + " instead of " + text(wanted));
    }

    private static String text(Subnet address) {
      return Subnet.shortened(address.address()) + "/" + address.prefix();
    }

    private static List<Subnet> addresses(Stream<GuestInside.Card> cards) {
      return cards
          .flatMap(one -> one.addresses().stream())
          .flatMap(text -> Stream.ofNullable(Subnet.parse(text)))
          .toList();
    }
  }

  /**
   * Lxcfs shows a container its limit; without it, the container sees its node's memory.
   *
   * @param ofNode 0 if unknown
   */
  record ContainerMemory(long wanted, long before, long ofNode) implements ExpectedValue {
    @Override
    public String name() {
      return "memory";
    }

    @Override
    public Finding in(GuestInside inside) {
      long seen = inside.machine().memory();
      if (isAbout(seen, wanted)) {
        return Plain.PRESENT;
      }
      boolean isLimit = seen > 0 && (ofNode > 0 ? !isAbout(seen, ofNode) : isAbout(seen, before));
      return isLimit ? lacksMemory(seen, wanted) : Plain.UNSEEN;
    }

    private static boolean isAbout(long one, long other) {
      return Math.abs(one - other) < 1 << 20;
    }
  }

  /**
   * A VM sees less than it gets: its firmware and kernel reserve some, up to several hundred MiB
   * for crash dumps, and a balloon takes more.
   *
   * @param before what it was started with, or got last; 0 if the run has started it
   * @param least the balloon's minimum; {@code wanted} if there is none
   */
  record VmMemory(long wanted, long before, long least) implements ExpectedValue {
    private static final long RESERVED = 448L << 20;

    @Override
    public String name() {
      return "memory";
    }

    @Override
    public Duration delay() {
      return Duration.ofSeconds(6);
    }

    @Override
    public Finding in(GuestInside inside) {
      long seen = inside.machine().memory();
      if (seen == 0) {
        return Plain.UNSEEN;
      }
      if (seen > wanted || seen < usable(least)) {
        return lacksMemory(seen, wanted);
      }
      boolean likeBefore = before < wanted && seen <= before;
      return likeBefore || (seen < usable(wanted) && (before == 0 || before > wanted))
          ? Plain.UNSEEN
          : Plain.PRESENT;
    }

    private static long usable(long bytes) {
      return bytes - bytes / 16 - RESERVED;
    }
  }

  private static Finding lacksMemory(long seen, long wanted) {
    return new Lacking(
        "has %s of memory instead of %s"
            .formatted(SpelledNumbers.memory(seen), SpelledNumbers.memory(wanted)));
  }

  /**
   * @param ofNode what a container sees if nothing hides its node's cores; 0 for a VM
   */
  record Cores(int wanted, int ofNode) implements ExpectedValue {
    @Override
    public String name() {
      return "cores";
    }

    /**
     * Every ten seconds, pvestatd hands out containers' cores ({@code rebalance_lxc_containers}).
     */
    @Override
    public Duration delay() {
      return Duration.ofSeconds(ofNode == 0 ? 6 : 15);
    }

    @Override
    public Finding in(GuestInside inside) {
      int seen = inside.machine().cores();
      if (seen == wanted) {
        return Plain.PRESENT;
      }
      return seen == 0 || seen == ofNode
          ? Plain.UNSEEN
          : new Lacking("has " + seen + (seen == 1 ? " core" : " cores") + " instead of " + wanted);
    }
  }

  /**
   * @param listed false for a bind mount, which a look leaves out if it holds no data
   */
  record Mount(String key, String path, boolean listed) implements ExpectedValue {
    @Override
    public String name() {
      return key;
    }

    @Override
    public Finding in(GuestInside inside) {
      if (inside.mounts().contains(path)) {
        return Plain.PRESENT;
      }
      return listed && inside.hasRead(Part.FILE_SYSTEMS)
          ? new Lacking("has nothing mounted at " + path)
          : Plain.UNSEEN;
    }
  }

  /** File systems are a few percent smaller than their disk, so little growth can't be told. */
  record Size(String disk, long wanted, long before) implements ExpectedValue {
    @Override
    public String name() {
      return "size of " + disk;
    }

    @Override
    public Finding in(GuestInside inside) {
      List<FileSystem> on =
          inside.fileSystems().stream().filter(one -> one.disk().equals(disk)).toList();
      // Subvolumes of one Btrfs each report the whole of it.
      long seen = on.stream().mapToLong(FileSystem::size).distinct().sum();
      if (seen > before) {
        return Plain.PRESENT;
      }
      // A dataset of ZFS is only as large as its pool has room, and Proxmox's own figure lags
      // behind.
      return seen == 0
              || !inside.hasRead(Part.FILE_SYSTEMS)
              || seen >= wanted - wanted / 10
              || on.stream().anyMatch(one -> one.type().equals("zfs"))
          ? Plain.UNSEEN
          : new Lacking(
              "has a file system of %s on %s, which has %s"
                  .formatted(SpelledNumbers.size(seen), disk, SpelledNumbers.size(wanted)));
    }
  }
}
