package pivm.cli.demo;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.engine.model.manifest.edit.ManifestEditor;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/** The manifests of the demos. All images come from catalogues that the simulator holds. */
record DemoManifests(DemoStage stage) {
  private static final String IMAGES =
      """
      {
        "storage": "shared",
        "images": [
          { "os": "debian", "source_page": "pveam", "pattern": "debian-13-standard_.*", "storage": "local" },
          { "os": "alpine", "source_page": "pveam", "pattern": "alpine-3.22-default_.*" },
          { "os": "registry", "source_page": "oci:docker.io/library/registry", "pattern": "${version}", "keep": 2 }
        ]
      }
      """;

  private static final String STORAGE_NETWORK =
      """
      "pve-%1$d": {"interfaces": [
        {"iface": "vmbr0.30", "type": "vlan", "cidr": "198.51.100.1%1$d/24", "mtu": 1500}
      ]}\
      """;

  private static final String CONTAINER_UPDATES =
      """
      { "rollback_on_failure": true }
      """;

  /** Prepares the folder for an import. */
  void create() throws IOException {
    SafeFile.write(guests(), "[]\n");
    write("compute/guest/proxmox_lxc_autoupdate.json", CONTAINER_UPDATES);
  }

  /** Nothing is committed, because that would run the user's git hooks. */
  void keepManualChanges() throws IOException {
    write(
        "variables.json", "{\"folder\": {\"manual_changes\": \"keep\", \"auto_commit\": false}}\n");
  }

  void declareHealthChecks() throws IOException {
    set(DemoCluster.running(), "health", Json.object().put("tcp", 22).build());
    set(DemoCluster.WEB, "health", Json.object().put("http", "/").build());
    set(
        List.of(DemoCluster.POSTGRES),
        "health",
        Json.object().put("command", "pg_isready").build());
  }

  /** Keeps whatever has been imported. */
  void declarePromises() throws IOException {
    Path file = stage.folder().resolve("cluster/firewall.json");
    String promises = "{\n  \"promises\": " + JsonText.write(list(DemoFirewall.PROMISES));
    SafeFile.write(
        file,
        Files.exists(file)
            ? Files.readString(file).replaceFirst("\\{", promises + ",")
            : promises + "\n}\n");
  }

  void setRules(int vmid, List<String> rules) throws IOException {
    set(List.of(vmid), "firewall", list(rules));
  }

  private static Json list(List<String> lines) {
    return Json.texts(lines);
  }

  void declareImages() throws IOException {
    write("storage/host/proxmox_iso_sync.json", IMAGES);
  }

  /**
   * @param nodes their numbers
   */
  void declareStorageNetwork(int... nodes) throws IOException {
    String entries =
        IntStream.of(nodes).mapToObj(STORAGE_NETWORK::formatted).collect(Collectors.joining(",\n"));
    write(
        "network/host/proxmox_network_state.json", "{\"nodes\": {\n" + entries.indent(2) + "}}\n");
  }

  void add(String entry) throws IOException {
    SafeFile.write(
        guests(), ManifestEditor.add(Files.readString(guests()), JsonText.read(entry).asObject()));
  }

  void set(List<Integer> vmids, String field, Json value) throws IOException {
    SafeFile.write(
        guests(),
        ManifestEditor.set(Files.readString(guests()), Set.copyOf(vmids), List.of(field), value));
  }

  private Path guests() {
    return stage.folder().resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE);
  }

  private void write(String file, String text) throws IOException {
    SafeFile.write(stage.folder().resolve(file), text);
  }
}
