package pivm.engine.report.inside;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.model.inside.GuestInside;
import pivm.engine.model.inside.GuestInside.Part;
import pivm.engine.model.inside.GuestInside.Port;
import pivm.engine.model.inside.GuestInside.Service;
import pivm.engine.model.inside.GuestLook;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.report.DateText;
import pivm.engine.text.SpelledNumbers;
import pivm.engine.text.SpelledTime;

/** Words a look at a guest: its verdict, its facts, and what wasn't looked at. */
public record LookText(GuestLook look, DateText dates, List<Finding> findings) {
  private static final int MOST = 12;

  /** Every system has these, so they are only counted. */
  private static final String USUAL =
      "(systemd-.*|dbus.*|(container-|console-|serial-)?getty.*|user@.*|crond?|r?syslog|polkit|networking|qemu-guest-agent"
          + "|bootmisc|hostname|localmount|root|fsck|sysfs|devfs|hwclock|modules|sysctl|cgroups|machine-id)(\\.service)?";

  public LookText(GuestLook look, DateText dates) {
    this(look, dates, Diagnosis.of(look, dates));
  }

  /** True for a service that every system has. */
  public static boolean isUsual(String service) {
    return service.matches(USUAL);
  }

  public boolean isWrong() {
    return faults() > 0;
  }

  private long faults() {
    return findings.stream().filter(Finding::isWrong).count()
        + look.troubles().stream().filter(one -> one.cause().isBroken()).count();
  }

  /**
   * True if its file systems, services and Docker containers were read, and its checks have run.
   */
  public boolean isWhole() {
    GuestInside inside = look.inside();
    return inside != null
        && Stream.of(Part.FILE_SYSTEMS, Part.SERVICES, Part.CONTAINERS).allMatch(inside::hasRead)
        && look.checks().stream().allMatch(check -> check.passes() != null);
  }

  public String verdict() {
    GuestInside inside = look.inside();
    if (isWrong()) {
      return CountedNouns.of(faults(), "thing is", "things are") + " wrong";
    }
    if (inside == null
        || (inside.unread().size() == Part.values().length && inside.fileSystems().isEmpty())) {
      return "not looked at";
    }
    if (!isWhole()) {
      return "only partly looked at";
    }
    return findings.isEmpty()
        ? "no fault found"
        : "nothing is plainly broken, but see the " + (findings.size() == 1 ? "note" : "notes");
  }

  /** Returns a sentence for each reason, and one on what would help. */
  public List<String> unread() {
    GuestInside inside = look.inside();
    SequencedMap<String, List<String>> parts = new LinkedHashMap<>();
    if (inside != null) {
      inside
          .unread()
          .forEach((part, why) ->
              parts.computeIfAbsent(why, _ -> new ArrayList<>()).add(noun(part, inside)));
    }
    List<String> lines = new ArrayList<>();
    parts.forEach((why, all) -> {
      boolean nothing =
          all.size() == Part.values().length && inside != null && inside.fileSystems().isEmpty();
      lines.add(
          "Not looked at: "
              + (nothing ? "all that is inside" : String.join(", ", all))
              + "; "
              + why
              + ".");
    });
    look.checks().stream()
        .filter(check -> check.passes() == null)
        .forEach(check ->
            lines.add(
                "Not checked: "
                    + (check.declared() ? "its health" : "port " + check.ports().getFirst())
                    + "; "
                    + check.words()
                    + "."));
    if (!look.access().isEmpty()) {
      lines.add(look.access());
    }
    return lines;
  }

  private static String noun(Part part, GuestInside inside) {
    return switch (part) {
      case MACHINE -> "memory";
      case NAME -> "name";
      case ADDRESSES -> "addresses";
      case DNS -> "DNS";
      case FILE_SYSTEMS -> inside.fileSystems().isEmpty() ? "file systems" : "other file systems";
      case SERVICES -> "services";
      case CONTAINERS -> "Docker";
      case PORTS -> "ports";
      case KILLED -> "kills for lack of memory";
      case PROCESSES -> "processes";
    };
  }

  /** Returns a line for each subject of which something is known, by its label. */
  public SequencedMap<String, String> facts() {
    SequencedMap<String, String> facts = new LinkedHashMap<>();
    GuestInside inside = look.inside();
    if (inside == null) {
      return facts;
    }
    facts.put(
        "Check",
        some(
            look.checks().stream().filter(one -> Boolean.TRUE.equals(one.passes())),
            GuestLook.Check::words));
    facts.put("System", system(inside));
    facts.put(
        "Disks",
        some(
            inside.fileSystems().stream(),
            one ->
                look.shown(one.path())
                    + " "
                    + one.percent()
                    + " % of "
                    + SpelledNumbers.roughly(one.size())));
    facts.put("Services", inside.hasRead(Part.SERVICES) ? services(inside) : "");
    facts.put(
        "Docker",
        some(
            inside.containers().stream(),
            one ->
                look.shown(one.name())
                    + (one.isWell()
                        ? ""
                        : " (" + (one.health().isEmpty() ? one.state() : one.health()) + ")")));
    facts.put("Ports", inside.hasRead(Part.PORTS) ? ports(inside) : "");
    facts.put("Network", network(inside.network()));
    facts.put(
        "Busiest",
        some(
            inside.busiest().stream().limit(3),
            one ->
                look.shown(one.program())
                    + " "
                    + Math.round(one.cpu() * 100)
                    + " % CPU and "
                    + SpelledNumbers.roughly(one.memory())));
    facts.values().removeIf(String::isEmpty);
    return facts;
  }

  private String system(GuestInside inside) {
    GuestInside.Machine machine = inside.machine();
    return joined(
        ", ",
        machine.release().isEmpty() ? "" : look.shown(machine.release()),
        machine.started() == null
            ? ""
            : "up for " + SpelledTime.brief(Duration.between(machine.started(), inside.at())),
        machine.cores() == 0 ? "" : CountedNouns.of(machine.cores(), "core"),
        machine.memory() == 0
            ? ""
            : SpelledNumbers.roughly(machine.memoryUsed())
                + " of "
                + SpelledNumbers.roughly(machine.memory())
                + " memory in use");
  }

  private String services(GuestInside inside) {
    List<String> running =
        inside.services().stream()
            .filter(one -> one.state() == Service.State.RUNNING)
            .map(Service::name)
            .toList();
    String own =
        some(
            running.stream().filter(name -> !isUsual(name)),
            name -> look.shown(name.replaceFirst("\\.service$", "")));
    return running.size()
        + (running.size() == 1 ? " runs" : " run")
        + (own.isEmpty() ? "" : ", such as " + own);
  }

  private String ports(GuestInside inside) {
    // Clients have unconnected UDP ports too.
    Map<Boolean, List<Port>> all =
        inside.ports().stream()
            .filter(port ->
                port.protocol().equals("tcp")
                    || (port.number() < 32768 && port.number() != 68 && port.number() != 546))
            .collect(Collectors.partitioningBy(Port::isLocal));
    Function<Port, String> words =
        port ->
            (port.number()
                    + (port.protocol().equals("tcp") ? " " : "/udp ")
                    + look.shown(port.program()))
                .strip();
    String open = some(all.getOrDefault(false, List.of()).stream(), words);
    String local = some(all.getOrDefault(true, List.of()).stream(), words);
    return (open.isEmpty() ? "none is open" : open)
        + (local.isEmpty() ? "" : "; only on localhost: " + local);
  }

  private String network(GuestInside.Network network) {
    String servers = some(network.nameservers().stream(), look::shown);
    return joined(
        "; ",
        look.shown(network.name()),
        some(
            network.cards().stream()
                .filter(card -> !card.addresses().isEmpty() && !card.isDockers()),
            card ->
                look.shown(card.name())
                    + " "
                    + card.addresses().stream()
                        .limit(3)
                        .map(this::address)
                        .collect(Collectors.joining(" "))),
        servers.isEmpty() ? "" : "DNS " + servers);
  }

  String address(String text) {
    return text.matches("[\\p{XDigit}:./]{1,43}") ? text : look.shown(text);
  }

  private static <T> String some(Stream<T> all, Function<T, String> words) {
    return SpelledNumbers.first(MOST, all.map(words).distinct().toList());
  }

  private static String joined(String separator, String... parts) {
    return Stream.of(parts).filter(part -> !part.isEmpty()).collect(Collectors.joining(separator));
  }
}
