package pivm.assistant;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.assistant.UnmetChangesTest.applied;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/** Assistants write files of several lines, through plans. */
class WrittenFilesTest {
  private static final String SCRIPT = "#!/bin/sh\n\techo one\n";

  @TempDir Path temporary;

  private static ToolAnswer plan(Place place, String action, String kind, String id, String... set)
      throws InterruptedException {
    Json.Obj change =
        Json.object()
            .put("action", action)
            .put("kind", kind)
            .put("id", id)
            .put("set", Json.array(Stream.of(set).<Json>map(Json::of).toList()))
            .build();
    return place.callJson(
        "plan_change",
        JsonText.write(Json.object().put("changes", Json.array(List.<Json>of(change))).build()));
  }

  private static String read(Place place, String id) throws InterruptedException {
    return place.call("read_untrusted", "{'source': 'file', 'id': '" + id + "'}").text();
  }

  @Test
  void aNodesFileReachesTheFolderOnlyWithItsApprovedPlan() throws Exception {
    try (var place = new Place(temporary, true)) {
      String id = "pve-1/usr/local/bin/hello";
      Path file = temporary.resolve("host/hello");
      assertThat(plan(place, "create", "node_file", id, "text=#!/bin/sh\\necho one").text())
          .contains("Send real line breaks");

      ToolAnswer plan =
          plan(place, "create", "node_file", id, "text=" + SCRIPT.replace("\n", "\r\n"));
      assertThat(plan.text()).contains("needs: person", "writes host/hello: 2 lines");
      assertThat(read(place, Place.plan(plan)))
          .contains("| \techo one")
          .doesNotContain("From now on");
      assertThat(place.apply(Place.plan(plan)).text()).contains("Nothing was done");
      assertThat(file).doesNotExist();
      assertThat(applied(place, plan).text()).contains("Verified");
      assertThat(file).hasContent(SCRIPT);
      assertThat(read(place, "host/hello")).contains("as you wrote it");

      ToolAnswer overtaken = plan(place, "change", "node_file", id, "text=" + SCRIPT + "echo two");
      assertThat(overtaken.text()).contains("rewrites host/hello: 3 lines");
      Files.writeString(file, SCRIPT + "PASSWORD='a b'\n");
      assertThat(place.apply(Place.plan(overtaken)).text()).contains("has been edited since");
      assertThat(read(place, "host/hello"))
          .contains("PASSWORD=(hidden)", "From now on")
          .doesNotContain("a b");
      assertThat(plan(place, "change", "node_file", id, "text=a\nPASSWORD=(hidden)").error())
          .isTrue();

      ToolAnswer again = plan(place, "change", "node_file", id, "text=" + SCRIPT + "echo 2");
      assertThat(again.toString()).doesNotContain("a b");
      assertThat(applied(place, again).text()).contains("Verified");
      assertThat(file).hasContent(SCRIPT + "echo 2\n");

      Files.writeString(file, "private\n");
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
      assertThat(read(place, "host/hello")).contains("only a person reads it");
    }
  }

  @Test
  void aManifestIsReadWithoutAPrivateFilesText() throws Exception {
    try (var place = new Place(temporary, true)) {
      place.meanwhile(
          "write",
          "cluster/nodes.json {\"files\": [{\"id\": \"*/etc/a\", \"text\": \"hunter2\", \"mode\": \"600\"}]}");
      assertThat(place.call("read_untrusted", "{'source': 'manifest', 'id': 'sysctl'}").text())
          .contains("*/etc/a")
          .doesNotContain("hunter2");
    }
  }

  @Test
  void aGuestGetsAFileOfItsOwnInsideTheFolder() throws Exception {
    Path folder = temporary.resolve("folder");
    Path outside = Files.createDirectories(temporary.resolve("outside"));
    try (var place = new Place(folder, true)) {
      place.meanwhile("write", "setup/both.sh echo both\n");
      place.declare(
          """
          [{"type": "lxc", "vmid": 100, "hostname": "ct100", "template": "EXISTING",
            "setup": {"script": "setup/both.sh"}},
           {"type": "lxc", "vmid": 102, "hostname": "ct102", "template": "EXISTING",
            "setup": {"script": "setup/both.sh"}}]
          """);
      assertThat(plan(place, "change", "guest", "100", "setup.script=" + SCRIPT).text())
          .contains("writes setup/ct100.sh")
          .doesNotContain("rewrites");
      ToolAnswer both = plan(place, "change", "guest", "100,102", "setup.script=" + SCRIPT);
      assertThat(both.toString()).contains("rewrites setup/both.sh").doesNotContain("echo both");

      ToolAnswer created =
          plan(
              place,
              "create",
              "guest",
              "300",
              "service=tool",
              "setup.packages=git",
              "setup.packages=curl",
              "setup.script=" + SCRIPT);
      applied(place, created);
      assertThat(folder.resolve("setup/auto-tool-300.sh")).hasContent(SCRIPT);
      assertThat(place.manifestText()).contains("\"git\"", "\"curl\"");

      Files.createSymbolicLink(folder.resolve("hooks"), outside);
      assertThat(plan(place, "change", "guest", "100", "hook=" + SCRIPT).text())
          .contains("is outside the manifest folder");
      assertThat(outside).isEmptyDirectory();
      Files.writeString(outside.resolve("other.sh"), SCRIPT);
      assertThat(plan(place, "change", "guest", "100", "hook=hooks/other.sh").text())
          .contains("is outside the manifest folder");
      assertThat(read(place, "hooks/other.sh")).doesNotContain("echo one");

      assertThat(plan(place, "change", "guest", "100", "description=On \\\\nas").error()).isFalse();

      Files.delete(folder.resolve("hooks"));
      assertThat(plan(place, "change", "guest", "100", "hook=" + SCRIPT).text())
          .contains("writes hooks/ct100.sh");
      assertThat(
              plan(
                      place,
                      "create",
                      "guest",
                      "301",
                      "type=vm",
                      "cloud_init.vendor_data=#cloud-config\npackages: [git]")
                  .text())
          .contains("writes cloud/auto-guest-301-vendor.yaml")
          .doesNotContain("nothing is installed");
      assertThat(
              plan(
                      place,
                      "create",
                      "guest",
                      "302",
                      "firewall.rules=IN SSH(ACCEPT)",
                      "firewall.rules=IN HTTP(ACCEPT)")
                  .text())
          .contains("rule 1: IN SSH", "rule 2: IN HTTP");
    }
  }
}
