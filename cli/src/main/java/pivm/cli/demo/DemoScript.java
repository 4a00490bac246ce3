package pivm.cli.demo;

import java.io.IOException;
import java.util.List;
import pivm.engine.ExitCode;
import pivm.proxmox.json.Json;

/** The commands and explanations of the demo, in order. */
final class DemoScript {
  private static final String VMID = "210";
  private static final String ENTRY =
      """
      {
        "type": "lxc", "vmid": 210, "hostname": "proxy-01", "state": "running",
        "template": "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst",
        "memory": 1024, "cores": 2, "storage": "local-lvm:12",
        "net0": "name=eth0,bridge=vmbr0,ip=dhcp", "pool": "production"
      }
      """;

  private final DemoStage stage;

  private final DemoManifests manifests;

  /** A part of the tour. */
  @FunctionalInterface
  private interface Scene {
    void play() throws IOException;
  }

  DemoScript(DemoStage stage) {
    this.stage = stage;
    this.manifests = new DemoManifests(stage);
  }

  ExitCode play() throws IOException, InterruptedException {
    stage.pace(0.03);
    begin();
    for (Scene scene :
        List.<Scene>of(
            this::consequences,
            this::drift,
            this::create,
            this::firewall,
            this::rehearse,
            this::tryOnCopy,
            this::update,
            this::whyDown,
            this::network,
            this::outage)) {
      scene.play();
      stage.pause();
    }
    destroy();
    stage.pace(DemoStage.BRISK);
    stage.printHeading("Declare, plan, approve, apply, verify. In a browser: pivm demo --serve");
    return ExitCode.DONE;
  }

  private void begin() throws IOException {
    stage.printHeading("This cluster is invented. PIVM has written its guests into JSON files");
    manifests.create();
    stage.silently(ExitCode.DONE, "import", "--all");
    manifests.declareHealthChecks();
  }

  private void create() throws IOException {
    stage.printHeading("New entries in the manifests download images and create a container");
    manifests.declareImages();
    manifests.add(ENTRY);
    stage.show(ENTRY);
    stage.type(ExitCode.DONE, "apply", "--yes");
  }

  private void drift() {
    stage.printHeading(
        "A colleague changes jellyfin. PIVM takes a snapshot and reverts the change");
    DemoCluster.changeJellyfin(stage.simulation());
    stage.type(ExitCode.DONE, "drift");
    stage.type(ExitCode.DONE, "apply", "--yes");
  }

  private void consequences() throws IOException {
    stage.printHeading("You move the wiki to another pool. That looks harmless, so ask PIVM");
    stage.show("{ \"hostname\": \"wiki\", \"pool\": \"lab\", … }\n");
    manifests.set(List.of(DemoCluster.WIKI), "pool", Json.of("lab"));
    stage.type(ExitCode.DONE, "plan");
    manifests.set(List.of(DemoCluster.WIKI), "pool", Json.of("production"));
  }

  private void firewall() throws IOException {
    stage.printHeading("Who can reach the database, and who can stop it?");
    stage.type(ExitCode.DONE, "reach", "web-1", "postgres", "5432");
    stage.type(ExitCode.DONE, "who-can", "stop", "postgres");
    stage.printHeading(
        "A new firewall rule lacks its source. A promise in the manifests catches it");
    manifests.declarePromises();
    manifests.setRules(DemoCluster.POSTGRES, DemoFirewall.MISTAKE);
    stage.type(ExitCode.DONE, "plan");
    manifests.setRules(DemoCluster.POSTGRES, DemoFirewall.POSTGRES);
  }

  private void rehearse() {
    stage.printHeading("Does last night's backup work? PIVM starts an isolated copy to find out");
    stage.type(ExitCode.DONE, "rehearse", "postgres", "--yes");
  }

  private void tryOnCopy() throws IOException {
    stage.printHeading("The manifest gives postgres more memory. PIVM tries that on a copy first");
    manifests.set(List.of(DemoCluster.POSTGRES), "memory", Json.of(16_384));
    stage.type(ExitCode.DONE, "plan", "--try");
  }

  private void update() {
    stage.printHeading("Updates begin with a snapshot, to roll back to if they break something");
    stage.type(ExitCode.DONE, "update", "containers", "tag:monitoring", "--yes");
  }

  private void whyDown() {
    stage.printHeading("Later, grafana is down. Why? PIVM watches the inside of guests too");
    stage.simulation().cluster().change(DemoCluster::breakGrafana);
    stage.silently(ExitCode.DIFFERENCES, "health", "--no-outages");
    stage.type(ExitCode.DONE, "status");
    stage.type(ExitCode.DIFFERENCES, "guest", "look", "grafana");
  }

  private void network() throws IOException {
    stage.printHeading(
        "A node's network is planned too, and reverts itself unless it is confirmed");
    manifests.declareStorageNetwork(3);
    stage.type(ExitCode.DONE, "network", "plan");
  }

  private void outage() {
    stage.printHeading("What if a node failed now?");
    stage.type(ExitCode.DIFFERENCES, "health", "--if-down", "pve-1");
  }

  private void destroy() {
    stage.printHeading("Nothing is destroyed without approval");
    stage.type(ExitCode.UNCONFIRMED, "guest", "remove", VMID);
    stage.type(ExitCode.DONE, stage.confirmed("guest", "remove", VMID));
  }
}
