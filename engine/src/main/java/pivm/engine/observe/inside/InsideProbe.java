package pivm.engine.observe.inside;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.model.inside.GuestInside;
import pivm.engine.model.inside.GuestInside.Part;
import pivm.engine.model.inside.ProbeAnswer;
import pivm.engine.observe.GuestLocation;
import pivm.engine.text.PackagedText;
import pivm.proxmox.GuestType;

/**
 * What the fixed script that looks at a guest is asked for.
 *
 * @param extras the script's words for what it adds to the parts
 * @param limit after which the script gives up on the parts that haven't ended
 * @param hasty true to give up on a guest agent as soon as it misses a call
 */
public record InsideProbe(Set<Part> parts, List<String> extras, Duration limit, boolean hasty) {
  /** The script's functions that upgrades use too, as a resource without its extension. */
  public static final String FACTS = "/pivm/engine/observe/inside/facts";

  /** For getting in and out. */
  static final Duration MARGIN = Duration.ofSeconds(15);

  private static final String NAME = "pivm-look";

  /** Services and ports, without any log. */
  public static final InsideProbe RUNNING =
      new InsideProbe(Set.of(Part.SERVICES, Part.PORTS), List.of(), Duration.ofSeconds(10));

  /** Services, with the last lines of those that don't run. */
  public static final InsideProbe FAILURES =
      new InsideProbe(
          Set.of(Part.SERVICES, Part.CONTAINERS), List.of("causes"), Duration.ofSeconds(15));

  /** What overviews know of a guest, with the causes of what is wrong. */
  public static final InsideProbe WATCH =
      new InsideProbe(
          Set.of(Part.FILE_SYSTEMS, Part.SERVICES, Part.CONTAINERS, Part.PORTS, Part.KILLED),
          List.of("sizes", "causes"),
          Duration.ofSeconds(12));

  /**
   * The same for timers, which mustn't wait for a hanging guest. They try again in their next
   * round.
   */
  public static final InsideProbe ROUND =
      new InsideProbe(WATCH.parts, WATCH.extras, WATCH.limit, true);

  /** What Proxmox's settings become inside: name, addresses, memory, cores and file systems. */
  public static final InsideProbe VALUES =
      new InsideProbe(
          Set.of(Part.MACHINE, Part.NAME, Part.ADDRESSES, Part.FILE_SYSTEMS),
          List.of("sizes"),
          Duration.ofSeconds(5));

  public static final InsideProbe ALL =
      new InsideProbe(
          Set.of(Part.values()),
          List.of("sizes", "folders", "causes", "lookup", "firewall", "certificates", "recent"),
          Duration.ofSeconds(18));

  InsideProbe(Set<Part> parts, List<String> extras, Duration limit) {
    this(parts, extras, limit, false);
  }

  /** Holds the script, which is read on first use. */
  private static final class Script {
    static final String TEXT =
        "home=/var/lib/pivm-patch\n"
            + Stream.of("facts.sh", "logs.sh", "look.sh")
                .map(name -> PackagedText.of(InsideProbe.class, name))
                .collect(Collectors.joining());
  }

  static GuestShell.Command command(Duration limit, List<String> words) {
    return GuestShell.Command.script(
            NAME, Script.TEXT, limit.plus(MARGIN), words.toArray(String[]::new))
        .inSandbox();
  }

  GuestShell.Command command(GuestType type) {
    var words =
        new ArrayList<>(
            List.of(
                "look", type == GuestType.LXC ? "lxc" : "qemu", Long.toString(limit.toSeconds())));
    parts.stream().sorted().map(ProbeAnswer::word).forEach(words::add);
    words.addAll(extras);
    GuestShell.Command command = command(limit, words);
    return hasty ? command.inHaste() : command;
  }

  /**
   * Reads parts that need nothing from the guest's configuration.
   *
   * @throws IOException if the script hasn't run; the message is a fragment
   */
  public GuestInside read(GuestShell shell, GuestLocation guest, Instant now)
      throws IOException, InterruptedException {
    return run(shell, guest, now)
        .inside(parts, new ProbeAnswer.Known(null, Map.of(), false), Duration.ZERO);
  }

  ProbeAnswer run(GuestShell shell, GuestLocation guest, Instant now)
      throws IOException, InterruptedException {
    GuestShell.Result result = shell.run(guest, command(guest.type()));
    var answer = new ProbeAnswer(result.output(), now);
    if (!answer.hasBegun()) {
      throw notRun(result);
    }
    return answer;
  }

  static IOException notRun(GuestShell.Result result) {
    return new IOException(
        result.exitCode() == 127 ? "it has no /bin/sh" : "its shell can't run PIVM's script");
  }
}
