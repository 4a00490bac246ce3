package pivm.engine.run.workers.firstboot;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.SetupSnippet;
import pivm.engine.model.manifest.FileRole;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.workers.guestfile.SnippetShell;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.command.WriteAccess;

/**
 * Manages cloud-init snippets: the file on a storage and the setting in the VM's configuration that
 * refers to it.
 */
final class Snippets {
  private static final Duration LONGEST = Duration.ofSeconds(60);

  /**
   * Arguments: {@code put VOLUME VMID BYTES} or {@code drop VOLUME}. Replaces older files of the
   * same VM. The new file appears only when it is complete, and is readable only by root, as it may
   * contain secrets.
   */
  private static final String SCRIPT =
      """
      set -e
      target=$(pvesm path "$2")
      if [ "$1" = drop ]; then
        rm -f -- "$target"
        exit 0
      fi
      folder=$(dirname -- "$target")
      mkdir -p -- "$folder"
      rm -f -- "$folder/pivm-setup-$3-"*
      umask 077
      cat >"$target.part"
      if [ "$(wc -c <"$target.part")" -ne "$4" ]; then
        rm -f -- "$target.part"
        echo 'the file is incomplete' >&2
        exit 1
      fi
      mv -- "$target.part" "$target"
      """;

  private final NodeShell shell;

  Snippets(NodeShell shell) {
    this.shell = shell;
  }

  /**
   * Configures a VM's cloud-init to read the file at the next start.
   *
   * @throws IOException if the file can't be written; the message is part of a sentence
   */
  void give(SetupSnippet snippet, int vmid, String node, String text, WorkContext context)
      throws IOException, InterruptedException {
    int bytes = text.getBytes(StandardCharsets.UTF_8).length;
    run(node, text, "put", snippet.volume(), Integer.toString(vmid), Integer.toString(bytes));
    configure(
        vmid,
        node,
        FileRole.VENDOR.replacedIn(custom(vmid, node, context), snippet.volume()),
        context);
  }

  /**
   * Removes the setting first and then the file, because the VM won't start if the setting refers
   * to a missing file.
   */
  void takeBack(SetupSnippet snippet, int vmid, String node, WorkContext context)
      throws InterruptedException {
    String named = custom(vmid, node, context);
    if (snippet.volume().equals(FileRole.VENDOR.volumeIn(named))) {
      configure(vmid, node, FileRole.VENDOR.replacedIn(named, null), context);
    }
    try {
      run(node, null, "drop", snippet.volume());
    } catch (IOException stays) {
      context.remark(
          snippet.volume()
              + " could not be deleted, but is no longer needed: "
              + stays.getMessage());
    }
  }

  private void run(String node, @Nullable String input, String... words)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("sh", "-c", SCRIPT, "pivm-snippet"));
    command.addAll(List.of(words));
    NodeShell.Result result =
        shell.run(node, new NodeShell.Task(command, input, LONGEST).needing(WriteAccess.STORAGES));
    SnippetShell.output(result);
  }

  private static @Nullable String custom(int vmid, String node, WorkContext context) {
    return context
        .proxmox()
        .call(ApiCall.get(GuestType.QEMU.path(node, vmid) + "/config"))
        .asObject()
        .text("cicustom");
  }

  /**
   * @param value the setting; null to remove it
   */
  private static void configure(
      int vmid, String node, @Nullable String value, WorkContext context) {
    var set =
        new TreeMap<String, Setting>(
            value == null ? Map.of() : Map.of("cicustom", Setting.of(value)));
    var delete = new TreeSet<>(set.isEmpty() ? List.of("cicustom") : List.<String>of());
    TaskEnd end = context.run(new Operation.Configure(GuestType.QEMU, vmid, set, delete), node);
    if (!end.ok()) {
      throw new ProxmoxException.TaskFailed(null, end.exitStatus(), ProxmoxException.Remedy.PERSON);
    }
  }
}
