package pivm.simulator.state;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import pivm.simulator.config.Kind;
import pivm.simulator.state.Applications.Failure;
import pivm.simulator.state.Applications.MountTrouble;

/** Answers as PIVM's script does that looks at a guest and reads its logs. */
public final class LookScript {
  public static final String NAME = "pivm-look";

  private static final int BLOCK = 4096;
  private static final int INODES = 65_536;
  private static final Pattern MAC = Pattern.compile("\\p{XDigit}{2}(:\\p{XDigit}{2}){5}");
  private static final Pattern MTU = Pattern.compile("mtu=(\\d\\d+)");

  private final Guest guest;
  private final ContainerSystem system;
  private final Applications applications;
  private final long now;
  private final int nodeCpus;
  private final StringBuilder out = new StringBuilder();
  private List<String> asked = List.of();

  public LookScript(Cluster cluster, Guest guest) {
    this.guest = guest;
    this.system = guest.system();
    this.applications = system.applications();
    this.now = cluster.time().millis();
    this.nodeCpus = cluster.node(guest.node()).cpus();
  }

  /**
   * @param words {@code look KIND SECONDS PART…} or {@code logs SECONDS LINES [NAME]}
   * @return the output
   */
  public String run(List<String> words) {
    if (words.getFirst().equals("logs")) {
      logs(
          Long.parseLong(words.get(1)),
          Integer.parseInt(words.get(2)),
          words.size() > 3 ? words.get(3) : "");
      return out.toString();
    }
    asked = words.subList(3, words.size());
    say("clock", now / 1000 + applications.clockAhead);
    for (String part : asked) {
      switch (part) {
        case "machine" -> machine();
        case "name" ->
            say(
                "name is",
                guest.inside().hostname().isEmpty() ? guest.name() : guest.inside().hostname());
        case "addresses" -> addresses();
        case "dns" -> dns();
        case "lookup" -> lookup();
        case "mounts" -> mounts();
        case "services" -> services();
        case "containers" -> containers();
        case "ports" -> ports();
        case "killed" ->
            applications.kills.forEach(kill ->
                say(
                    "killed kill",
                    (kill.millis() == 0 ? now : kill.millis()) / 1000,
                    kill.writer()));
        case "processes" -> processes();
        case "recent" -> recent();
        default -> {}
      }
      say(part, "end 0");
    }
    return out.toString();
  }

  private void say(Object... words) {
    List<String> all = new ArrayList<>();
    for (Object word : words) {
      all.add(word.toString().replace('\n', ' '));
    }
    out.append(String.join(" ", all)).append('\n');
  }

  private void machine() {
    say("machine release", system.name());
    say("machine uptime", (now - guest.startedMillis()) / 1000);
    say("machine MemTotal:", guest.memory() / 1024);
    say("machine MemAvailable:", (guest.memory() - guest.memoryUnder(guest.memory())) / 1024);
    say("machine cores", guest.cpus(guest.kind() == Kind.LXC ? nodeCpus : Integer.MAX_VALUE));
    say("machine restart", system.restart() == null ? "" : system.restart());
    if (applications.installedBy.equals("community")) {
      say("machine community");
    }
  }

  private void addresses() {
    Inside inside = guest.inside();
    inside
        .addresses()
        .forEach((key, all) -> {
          String card = guest.config().get(key, "");
          String name =
              card.matches("(.*,)?name=.*")
                  ? card.replaceFirst("(.*,)?name=([^,]*).*", "$2")
                  : key.replace("net", "eth");
          Matcher mac = MAC.matcher(card);
          Matcher mtu = MTU.matcher(card);
          say(
              "addresses card",
              name,
              mtu.find() ? mtu.group(1) : 1500,
              mac.find() ? mac.group().toLowerCase(Locale.ROOT) : "");
          all.forEach(address -> say("addresses address", name, address));
        });
    if (inside.gateway() != null) {
      say("addresses route", inside.gateway());
    }
  }

  private void dns() {
    Map<String, String> set =
        guest.kind() == Kind.LXC ? guest.config().values() : guest.inside().cloudInit();
    for (String server : set.getOrDefault("nameserver", "10.213.0.1").split("[ ,;]+", -1)) {
      say("dns nameserver", server);
    }
    say("dns search", set.getOrDefault("searchdomain", ""));
  }

  private void lookup() {
    if (system.trouble() == ContainerSystem.Trouble.NO_DNS
        || system.trouble() == ContainerSystem.Trouble.NO_NETWORK) {
      say("lookup fails deb.debian.org");
    }
  }

  private void mounts() {
    List<FileSystem> all = new ArrayList<>(FileSystem.further(guest));
    all.addFirst(FileSystem.root(guest));
    for (FileSystem one : all) {
      MountTrouble trouble = applications.mountTroubles.get(one.path());
      String path = one.path().replace(" ", "\\040");
      boolean readOnly = guest.config().get(one.disk(), "").contains(",ro=1");
      if (guest.kind() == Kind.QEMU) {
        say("mounts fstab", path, trouble == MountTrouble.MISSING ? "missing" : "mounted", "rw");
      }
      if (trouble == MountTrouble.MISSING) {
        continue;
      }
      say(
          "mounts mount",
          path,
          trouble == MountTrouble.HANGS ? "nfs4" : "ext4",
          "8:" + all.indexOf(one),
          readOnly || trouble == MountTrouble.READ_ONLY ? "ro" : "rw");
      if (trouble != MountTrouble.HANGS) {
        long free = (one.size() - one.used()) / BLOCK;
        say(
            "size",
            path,
            "is",
            BLOCK,
            one.size() / BLOCK,
            free,
            free,
            INODES,
            trouble == MountTrouble.NO_INODES ? 0 : INODES / 2);
      }
      if (asked.contains("folders") && one.used() >= one.size() * 0.9) {
        say(
            "size",
            path,
            "folder",
            one.used() * 3 / 4 / 1024,
            one.path().equals("/") ? "/var/cache" : one.path() + "/files");
      }
    }
  }

  private void services() {
    var names = new TreeSet<>(system.enabled());
    names.addAll(system.services());
    for (String name : names) {
      Failure failure = applications.failures.get(name);
      String unit = name + ".service";
      if (system.services().contains(name)) {
        say("services unit running", unit, "success 0 0 0", local(guest.startedMillis()));
      } else if (failure == null) {
        say("services unit stopped", unit, "success 1 0 0");
      } else {
        long ran = Math.max(0, failure.millis() - guest.startedMillis()) / 1000;
        say(
            "services unit",
            failure.loops() ? "restarting" : "failed",
            unit,
            failure.result(),
            "1 1",
            ran,
            local(failure.millis()));
        lastLines(name, unit);
      }
    }
    if (!system.isHealthy()) {
      say("services unit failed app.service exit-code 1 1 0");
      say("log app.service not well");
    }
  }

  private void lastLines(String writer, String name) {
    if (asked.contains("causes")) {
      applications.log.stream()
          .filter(line -> line.writer().equals(writer))
          .forEach(line -> say("log", name, line.text()));
    }
  }

  private void containers() {
    if (!system.services().contains("docker")) {
      return;
    }
    applications.containers.forEach((name, one) -> {
      String at =
          one.millis() == 0 ? "0001-01-01T00:00:00Z" : local(one.millis()).replace(' ', 'T') + "Z";
      say(
          "containers container",
          "/" + name,
          one.state(),
          "-",
          one.restarts(),
          one.exitCode(),
          "false unless-stopped",
          at,
          at);
      if (!one.state().equals("running")) {
        lastLines("docker:" + name, "docker:" + name);
      }
    });
    if (applications.installedBy.startsWith("/")) {
      say("compose", applications.installedBy);
    }
  }

  private void ports() {
    for (String service : system.services()) {
      Applications.Socket socket = system.socket(service);
      if (socket != null && system.isHealthy()) {
        say(
            "ports port tcp",
            (socket.local() ? "0100007F:%04X" : "00000000:%04X").formatted(socket.port()),
            service);
      }
    }
  }

  private void processes() {
    say("processes page", BLOCK);
    if (!system.services().isEmpty()) {
      say(
          "processes process 200 2",
          guest.memoryUnder(guest.memory()) / 2 / BLOCK,
          "S",
          system.services().getLast());
    }
  }

  private void recent() {
    applications.log.stream()
        .filter(line ->
            system.services().contains(line.writer())
                && (line.millis() == 0 || now - line.millis() < 900_000))
        .forEach(line -> say("recent line", line.writer(), line.text()));
  }

  private void logs(long seconds, int most, String name) {
    String service = name.replaceFirst("\\.service$", "");
    boolean unit =
        name.isEmpty() || system.enabled().contains(service) || system.services().contains(service);
    String container = name.replaceFirst("^docker:", "");
    if (!unit && !applications.containers.containsKey(container)) {
      say("unknown");
      return;
    }
    say(unit ? "journal" : "docker");
    List<Applications.Line> lines =
        applications.log.stream()
            .filter(line ->
                name.isEmpty()
                    ? !line.writer().startsWith("docker:")
                    : line.writer().equals(unit ? service : "docker:" + container))
            .filter(line -> line.millis() == 0 || now - line.millis() <= seconds * 1000)
            .toList();
    for (Applications.Line line : lines.subList(Math.max(0, lines.size() - most), lines.size())) {
      String at = local(line.millis() == 0 ? now : line.millis()).replace(' ', 'T');
      say(
          unit ? at + "+00:00 " + guest.name() + " " + line.writer() + "[200]:" : at + "Z",
          line.text());
    }
  }

  /** Returns a time by the guest's clock; empty if it is unknown. */
  private String local(long millis) {
    return millis <= 0
        ? ""
        : Instant.ofEpochSecond(millis / 1000 + applications.clockAhead)
            .toString()
            .replace('T', ' ')
            .replace("Z", "");
  }
}
