package pivm.engine.procedures.install;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.procedures.install.PartInstaller.Action;
import pivm.engine.procedures.install.PartInstaller.Intent;
import pivm.engine.rails.PivmRole;
import pivm.engine.testing.SimulatedProxmox;
import pivm.proxmox.ApiCall;
import pivm.proxmox.command.CommandRunner;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.simulator.SimulatedCluster;

/** A machine and a simulated cluster to install PIVM on. */
abstract class SetupFixture {
  static final String USER = "pivm@pve";

  @TempDir Path folder;
  Path root = Path.of("/");
  SimulatedProxmox cluster = new SimulatedProxmox(fresh(), null);
  int rounds;

  @BeforeEach
  void begin() throws IOException {
    root = Files.createDirectories(folder.resolve("root-" + rounds++));
    Files.createDirectories(root.resolve("etc/systemd/system"));
    Files.createDirectories(root.resolve("var/lib"));
    Files.createDirectories(root.resolve("var/log"));
    cluster = new SimulatedProxmox(fresh(), null);
  }

  static SimulatedCluster fresh() {
    return SimulatedCluster.builder().nodes("pve-1").build();
  }

  InstallLayout layout() {
    return new InstallLayout(root, "/etc/pivm", "/var/lib/pivm", "/var/log/pivm/pivm.log");
  }

  SetupRecord made() throws IOException {
    return SetupRecord.in(layout().stateFolder());
  }

  FilePart file(SetupRecord made, String path, String text, boolean kept) {
    String written =
        made.entries().stream()
            .filter(entry -> entry.name().equals(path))
            .map(SetupRecord.Entry::detail)
            .findFirst()
            .orElse("");
    return new FilePart(layout().at(path), path, text, "rw-r--r--", written, kept);
  }

  List<InstallPart> parts(SetupRecord made, String token, boolean anew) {
    InstallLayout layout = layout();
    var settings = new LinkedHashMap<String, Json>();
    settings.put("proxmox.endpoint", Json.of("https://127.0.0.1:8006"));
    settings.put(
        "proxmox.token", Json.object().put("secret", "file:" + layout.tokenFile()).build());
    String variables = layout.install() + "/variables.json";
    return List.of(
        new FolderPart(layout.at(layout.logs()), layout.logs(), "rwxr-x---", false),
        new FolderPart(layout.at(layout.install()), layout.install(), "rwxr-xr-x", true),
        new GitPart(layout.at(layout.install()), layout.install(), null, CommandRunner.local(null)),
        file(made, variables, "{\n  \"rails\": {}\n}\n", true),
        new LinkPart(
            layout.at(layout.install() + "/pivm"),
            layout.install() + "/pivm",
            "/usr/bin/pivm",
            true),
        new RolePart(cluster, PivmRole.NAME, PivmRole.PRIVILEGES, USER),
        new UserPart(cluster, USER, made),
        new GrantPart(cluster, USER, PivmRole.NAME),
        new TokenPart(
            cluster, USER, token, layout.at(layout.tokenFile()), layout.tokenFile(), made, anew),
        new SettingsPart(layout.at(variables), variables, settings, List.of()),
        file(made, "/etc/systemd/system/pivm-drift.timer", "[Timer]\n", false),
        new FolderPart(
            layout.at("/etc/systemd/system/timers.target.wants"),
            "/etc/systemd/system/timers.target.wants",
            "rwxr-xr-x",
            false),
        new TimerPart(layout.at("/etc/systemd/system"), "pivm-drift.timer", Systemd.none()));
  }

  List<Intent> install() throws IOException {
    return install("pivm-pve-1", false);
  }

  List<Intent> install(String token, boolean anew) throws IOException {
    SetupRecord made = made();
    var installer = new PartInstaller(made);
    List<Intent> plan = installer.plan(parts(made, token, anew));
    installer.carryOut(plan, _ -> {});
    return plan;
  }

  List<PartRemover.Removal> uninstall(boolean purge) throws IOException {
    SetupRecord made = made();
    var remover =
        new PartRemover(made, new InstallParts(layout(), made, Systemd.none(), cluster)::of);
    List<SetupRecord.Entry> plan = remover.plan(purge);
    if (purge) {
      deleteAll(layout().at("/etc/pivm").resolve(".git"));
    }
    return remover.carryOut(plan, _ -> {});
  }

  static void deleteAll(Path tree) throws IOException {
    if (Files.exists(tree)) {
      try (Stream<Path> all = Files.walk(tree)) {
        for (Path one : all.sorted((a, b) -> b.compareTo(a)).toList()) {
          Files.delete(one);
        }
      }
    }
  }

  /**
   * All paths below the root except the installation record, and all users and permissions in
   * Proxmox.
   */
  List<String> everything() throws IOException {
    List<String> all = new ArrayList<>();
    try (Stream<Path> files = Files.walk(root)) {
      files
          .map(path -> root.relativize(path).toString())
          .filter(path -> !path.startsWith("var/lib/pivm"))
          .sorted()
          .forEach(all::add);
    }
    for (String path : List.of("/access/users", "/access/roles", "/access/acl")) {
      cluster.call(ApiCall.get(path)).elements().forEach(one -> all.add(JsonText.write(one)));
    }
    return all;
  }

  static List<Action> actions(List<Intent> plan) {
    return plan.stream().map(Intent::action).distinct().toList();
  }

  /** Simulates a killed process. */
  static final class Killed extends Error {
    Killed() {
      super("killed");
    }
  }

  /** An installation part during which the process can be killed, before or after its effect. */
  record Mortal(InstallPart part, AtomicInteger left) implements InstallPart {
    @Override
    public String type() {
      return part.type();
    }

    @Override
    public String name() {
      return part.name();
    }

    @Override
    public String detail() {
      return part.detail();
    }

    @Override
    public boolean kept() {
      return part.kept();
    }

    @Override
    public boolean fromOtherSetup() throws IOException {
      return part.fromOtherSetup();
    }

    @Override
    public Inspection inspect() throws IOException {
      return part.inspect();
    }

    @Override
    public void make() throws IOException {
      step();
      part.make();
      step();
    }

    void step() {
      if (left.getAndDecrement() == 0) {
        throw new Killed();
      }
    }

    @Override
    public String remove() throws IOException {
      return part.remove();
    }
  }

  void installUntil(int point) throws IOException {
    SetupRecord made = made();
    var left = new AtomicInteger(point);
    List<Mortal> mortal =
        parts(made, "pivm-pve-1", false).stream().map(part -> new Mortal(part, left)).toList();
    var installer = new PartInstaller(made);
    List<Intent> plan = installer.plan(mortal);
    assertThatThrownBy(() -> installer.carryOut(plan, _ -> {})).isInstanceOf(Killed.class);
  }

  /** Truncates the last line, like a process killed while writing. */
  void tearLastLine() throws IOException {
    Path file = layout().stateFolder().resolve(SetupRecord.FILE);
    Files.writeString(file, Files.readString(file) + "{\"at\":\"2026-");
  }

  static List<String> nullsafe(@Nullable List<String> list) {
    return list == null ? List.of() : list;
  }

  static Intent find(List<Intent> plan, String what) {
    return plan.stream()
        .filter(intent -> intent.part().type().equals(what))
        .findFirst()
        .orElseThrow();
  }
}
