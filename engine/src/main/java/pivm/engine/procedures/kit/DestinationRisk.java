package pivm.engine.procedures.kit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a destination would be lost together with the cluster.
 *
 * @param onNode true if this machine is one of the nodes
 */
record DestinationRisk(Kit kit, boolean onNode) {
  /** The source of a network mount: {@code HOST:/export} or {@code //HOST/share}. */
  private static final Pattern SHARE =
      Pattern.compile("//([^/]+)/.*|(?:[^@/]+@)?(\\[.*?]|[^:/,]+)[:,].*");

  /** Returns the reason; null if none is known. */
  @Nullable String of(KitDestination destination) throws IOException {
    return switch (destination) {
      case KitServer server -> ofHost(server.host());
      case KitFolder(Path path) -> {
        Matcher share = SHARE.matcher(Files.getFileStore(path).name());
        yield share.matches()
            ? ofHost(Objects.requireNonNullElse(share.group(1), share.group(2)))
            : ofThisMachine();
      }
    };
  }

  private @Nullable String ofThisMachine() throws IOException {
    if (onNode) {
      return "it is on a node's own disk";
    }
    Set<String> names = new HashSet<>();
    for (NetworkInterface card : NetworkInterface.networkInterfaces().toList()) {
      Optional.ofNullable(card.getHardwareAddress())
          .map(HexFormat.ofDelimiter(":")::formatHex)
          .ifPresent(names::add);
    }
    return named(names);
  }

  private @Nullable String ofHost(String host) throws IOException {
    String name = host.toLowerCase(Locale.ROOT);
    Set<String> names = new HashSet<>(List.of(name, name.split("\\.", 2)[0]));
    try {
      for (InetAddress address : InetAddress.getAllByName(host)) {
        if (address.isLoopbackAddress()) {
          return ofThisMachine();
        }
        names.add(address.getHostAddress());
      }
    } catch (UnknownHostException alias) {
      // A name from ssh's settings can still be that of a node or guest.
    }
    return named(names);
  }

  private @Nullable String named(Set<String> names) {
    for (KitSummary.Member node : kit.summary().nodes()) {
      Stream<String> addresses =
          kit.files()
              .text(KitFiles.NODES + node.name() + "/etc/network/interfaces")
              .lines()
              .map(line -> line.strip().split("[\\s/]+"))
              .filter(words -> words.length > 1 && words[0].equals("address"))
              .map(words -> words[1]);
      if (isAny(Stream.concat(Stream.of(node.name(), node.address()), addresses), names)) {
        return "it is on node " + node.name();
      }
    }
    for (Kit.KeptGuest guest : kit.guests()) {
      Stream<String> addresses =
          kit.config(guest).entrySet().stream()
              .filter(one -> one.getKey().matches("(net|ipconfig)\\d+"))
              .flatMap(one -> Stream.of(one.getValue().split(",")))
              .filter(part -> part.matches("ip6?=.*|[\\w-]+=(\\w\\w:){5}\\w\\w"))
              .map(part -> part.replaceAll(".*=|/.*", ""));
      if (isAny(Stream.concat(Stream.of(guest.name()), addresses), names)) {
        return "it is in guest " + guest.vmid() + " of this cluster";
      }
    }
    return null;
  }

  private static boolean isAny(Stream<String> own, Set<String> names) {
    return own.map(one -> one.toLowerCase(Locale.ROOT)).anyMatch(names::contains);
  }
}
