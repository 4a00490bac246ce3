package pivm.cli.demo;

import java.io.IOException;
import java.nio.file.Files;
import pivm.engine.ExitCode;
import pivm.engine.model.manifest.edit.ManifestEditor;
import pivm.engine.workspace.SafeFile;
import pivm.proxmox.json.JsonText;

/** The commands and explanations of the demo, in order. */
final class DemoScript {
  private static final String VMID = "210";
  private static final String ENTRY =
      """
      {
        "type": "lxc", "vmid": 210, "hostname": "proxy-01", "state": "running",
        "template": "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst",
        "memory": 1024, "cores": 2, "storage": "local-lvm:12",
        "net0": "name=eth0,bridge=vmbr0,ip=dhcp"
      }
      """;

  private final DemoStage stage;

  DemoScript(DemoStage stage) {
    this.stage = stage;
  }

  ExitCode play() throws IOException, InterruptedException {
    stage.pace(0.3);
    begin();
    stage.pause();
    create();
    stage.pause();
    drift();
    stage.pause();
    stage.printHeading("What if a node failed now?");
    stage.type(ExitCode.DIFFERENCES, "health", "--if-down", "pve-1");
    stage.pause();
    destroy();
    stage.pace(1);
    stage.printHeading(
        "That's the cycle: declare, plan, approve, apply, verify. In a browser: pivm demo --serve");
    return ExitCode.DONE;
  }

  private void begin() throws IOException {
    stage.printHeading("A simulated cluster. PIVM imports its guests without changing them");
    SafeFile.write(stage.manifest(), "[]\n");
    stage.type(ExitCode.DONE, "import");
    stage.type(ExitCode.DONE, "nodes");
  }

  private void create() throws IOException {
    stage.printHeading("Adding an entry to the manifest creates a container");
    SafeFile.write(
        stage.manifest(),
        ManifestEditor.add(Files.readString(stage.manifest()), JsonText.read(ENTRY).asObject()));
    stage.show(ENTRY);
    stage.type(ExitCode.DONE, "apply", "--yes");
  }

  private void drift() {
    stage.printHeading(
        "A colleague changes jellyfin in Proxmox. PIVM takes a snapshot and reverts the change");
    stage.changeManually(DemoCluster.JELLYFIN, 6144);
    stage.type(ExitCode.DONE, "drift");
    stage.type(ExitCode.DONE, "apply", "--yes");
  }

  private void destroy() {
    stage.printHeading("Nothing is destroyed without approval");
    stage.type(ExitCode.UNCONFIRMED, "guest", "remove", VMID);
    stage.type(ExitCode.DONE, "guest", "remove", VMID, "--confirm", stage.askedFor());
  }
}
