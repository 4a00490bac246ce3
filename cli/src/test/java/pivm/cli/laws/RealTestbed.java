package pivm.cli.laws;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import pivm.cli.laws.Dump.Item;
import pivm.engine.testing.RemoteRunner;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.command.CommandRunner;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.https.CertificateFingerprint;
import pivm.proxmox.https.Credentials;
import pivm.proxmox.https.HttpsProxmox;
import pivm.proxmox.https.HttpsSettings;
import pivm.proxmox.json.Json;

/**
 * One node of the Proxmox VE that the {@code PIVM_E2E_} variables name. Walks use the first 40 of
 * its VMIDs, and objects whose names begin with {@code laws}. All of these are removed afterwards.
 */
final class RealTestbed implements Testbed {
  private static final int VMIDS = 40;
  private static final String SPARE = "/var/lib/laws-spare";

  private final int first = Integer.parseInt(setting("VMIDS").split("-", 2)[0]);
  private final String node = setting("NODE");
  private final CommandRunner runner = RemoteRunner.of(setting("NODE_SHELL"));
  private final Proxmox proxmox =
      new HttpsProxmox(
          HttpsSettings.of(
              URI.create(setting("ENDPOINT")),
              Credentials.ApiToken.parse(setting("TOKEN")),
              CertificateFingerprint.parse(setting("FINGERPRINT"))));

  /**
   * @throws IllegalStateException if something that a walk would remove exists already
   */
  RealTestbed() {
    List<List<String>> taken = removals();
    if (!taken.isEmpty()) {
      proxmox.close();
      throw new IllegalStateException(
          "the VMIDs or names are in use; to free them: "
              + taken.stream().map(Words::join).toList());
    }
  }

  private static String setting(String name) {
    return Objects.requireNonNull(
        System.getenv("PIVM_E2E_" + name), "PIVM_E2E_" + name + " is not set");
  }

  @Override
  public Map<String, String> names() {
    return Map.of(
        "ct-disks",
        setting("CT_STORAGE"),
        "vm-disks",
        setting("VM_STORAGE"),
        "backups",
        "local",
        "template",
        setting("CT_TEMPLATE"),
        "image",
        setting("IMPORT"),
        "first-node",
        node,
        "subnet",
        "192.0.2",
        "kvm",
        "--kvm 0",
        "place",
        "node=" + node,
        "agent",
        "0");
  }

  @Override
  public int firstVmid() {
    return first;
  }

  @Override
  public boolean includes(int vmid) {
    return vmid >= first && vmid < first + VMIDS;
  }

  @Override
  public Map<String, String> connection() {
    return Map.of(
        "PIVM_ENDPOINT",
        setting("ENDPOINT"),
        "PIVM_TOKEN",
        setting("TOKEN"),
        "PIVM_FINGERPRINT",
        setting("FINGERPRINT"));
  }

  @Override
  public Json get(String path, String... parameters) {
    ApiCall call = ApiCall.get(path);
    for (int i = 0; i < parameters.length; i += 2) {
      call = call.with(parameters[i], parameters[i + 1]);
    }
    try {
      return proxmox.call(call);
    } catch (ProxmoxException refused) {
      return Json.Null.NULL;
    }
  }

  @Override
  public String shell(String on, List<String> words) {
    // A VM without a system would ignore every request to shut down, so VMs stay off.
    if (words.subList(0, 2).equals(List.of("qm", "start"))) {
      return "";
    }
    try {
      NodeShell.Result result = runner.run(words, null, _ -> {});
      return result.exitCode() == 0
          ? ""
          : "exit " + result.exitCode() + ": " + result.errors().strip();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    } catch (InterruptedException stopped) {
      throw new IllegalStateException(stopped);
    }
  }

  @Override
  public boolean alter(List<String> words) {
    String what = words.get(1);
    String tool = what.equals(Integer.toString(first)) ? "qm" : "pct";
    List<String> command =
        switch (words.getFirst()) {
          case "raw-line" ->
              List.of("sed", "-i", "1a " + words.getLast(), "/etc/pve/lxc/" + what + ".conf");
          case "snippet" ->
              List.of("install", "-D", "/bin/true", SPARE + "/" + what.replaceFirst(".*:", ""));
          case "lock" -> List.of(tool, "set", what, "--lock", "backup");
          default -> List.of();
        };
    return !command.isEmpty() && shell(node, command).isEmpty();
  }

  @Override
  public void pass(Duration time) {}

  /** Returns the commands that remove what walks create. */
  private List<List<String>> removals() {
    Dump dump = DumpReader.read(this);
    List<String> commands = new ArrayList<>();
    for (Item guest : dump.all(Dump.GUESTS).reversed()) {
      String tool = dump.value(guest, "type").equals("qemu") ? "qm " : "pct ";
      if (!dump.value(guest, "lock").isEmpty()) {
        commands.add(tool + "unlock " + guest.id());
      }
      if (dump.runs(guest.id())) {
        commands.add(tool + "stop " + guest.id());
      }
      if (dump.value(guest, "protection").equals("1")) {
        commands.add(tool + "set " + guest.id() + " --protection 0");
      }
      commands.add(tool + "destroy " + guest.id() + " --purge 1");
    }
    for (Item volume : dump.all(Dump.VOLUMES)) {
      String owner = dump.value(volume, "vmid");
      String path =
          "/nodes/"
              + node
              + "/storage/"
              + volume.name().replaceFirst(":.*", "")
              + "/content/"
              + volume.name();
      if (dump.value(volume, "content").equals("backup")) {
        commands.add("pvesh set " + path + " --protected 0");
        commands.add("pvesh delete " + path);
      } else if (!owner.isEmpty() && !dump.has(Dump.GUESTS, owner)) {
        commands.add("pvesh delete " + path);
      }
    }
    // The git agent marks its cluster with a pool.
    var own = Pattern.compile("laws.*|pivm-source").asMatchPredicate();
    Map.of(
            "backup-jobs",
            "/cluster/backup/",
            "users",
            "/access/users/",
            "pools",
            "/pools/",
            "storages",
            "/storage/")
        .entrySet()
        .stream()
        .sorted(Map.Entry.comparingByKey())
        .forEach(kind ->
            dump.all(kind.getKey()).stream()
                .map(Item::id)
                .filter(own)
                .forEach(id -> commands.add("pvesh delete " + kind.getValue() + id)));
    return commands.stream().map(Words::split).toList();
  }

  @Override
  public void close() {
    try (proxmox) {
      removals().forEach(command -> shell(node, command));
      shell(node, List.of("rm", "-rf", SPARE, "/var/lib/laws-usb"));
    }
  }
}
