package pivm.cli.laws;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.orders.edit.SecretEdits;
import pivm.engine.testing.Longest;
import pivm.proxmox.json.JsonText;
import pivm.server.service.EntryEditRequest;

/** A command, a tool and a form propose the same manifests, or refuse in the same words. */
@Longest
class OneEditTest {
  @TempDir Path folder;
  private SimulatedTestbed testbed;
  private Scene scene;

  @BeforeEach
  void begin() throws IOException {
    testbed = new SimulatedTestbed(null, folder);
    scene = new Scene(testbed, folder);
    new Walk(List.of(), List.of()).prepare(scene, new Tally());
    Files.writeString(folder.resolve("variables.json"), "{}");
  }

  @AfterEach
  void end() {
    testbed.close();
  }

  static List<ClusterCollection> collections() {
    return ClusterCollections.ALL.stream().filter(row -> Tables.isSelected(row.word())).toList();
  }

  @ParameterizedTest
  @MethodSource("collections")
  void forEveryCollection(ClusterCollection row) throws Exception {
    List<String> edits =
        Tables.life(row).lines().stream().filter(line -> line.matches("(maybe )?p.*")).toList();
    String own = "pivm " + ResourceKinds.of(row).command() + " ";
    edits.stream().filter(line -> !line.startsWith(own)).forEach(scene::type);
    List<String> life = edits.stream().filter(line -> line.startsWith(own)).toList();
    if (row.isPermanent()) {
      scene.prepare("follow");
      assertThat(agreed(life.getFirst())).startsWith("diff");
    } else {
      absentAndPresent(
          life.get(0), life.get(1), life.get(2), row.shape().needsShell() ? "diff" : "was found");
    }
  }

  @Test
  void forANetwork() throws Exception {
    absentAndPresent(
        "pivm network add pve-1/vmbr8 type=bridge",
        "pivm network set pve-1/vmbr8 mtu=1400",
        "pivm network remove pve-1/vmbr8",
        "was found");
    assertThat(agreed("pivm network set pve-2/vmbr0 mtu=1400")).contains("\"type\": \"bridge\"");
  }

  @Test
  void forAnImage() throws Exception {
    scene.prepare("follow");
    assertThat(agreed("pivm images add alpine")).contains("pveam");
  }

  @Test
  void forAJobThatAGuestNames() throws Exception {
    scene.prepare(
        "pivm backup-job add weekly vmid=120 storage=local schedule=sat",
        "pivm guest set 101 backup_job=weekly",
        "pivm apply --yes",
        "follow");
    assertThat(agreed("pivm backup-job remove weekly"))
        .containsPattern("(?m)^-.*\"backup_job\"")
        .contains("absent");
  }

  @Test
  void aToolMayChangeWhatTheSameCallAdds() {
    assertThat(
            OtherFrontEnds.tool(
                scene,
                "plan_change",
                JsonText.read(
                        """
                        {"changes": [{"action": "create", "kind": "pool", "id": "lab"},
                                     {"action": "change", "kind": "pool", "id": "lab", "set": ["comment=Lab"]}]}
                        """)
                    .asObject()))
        .contains("create pool lab: comment");
  }

  private void absentAndPresent(String add, String set, String remove, String whileMissing)
      throws Exception {
    scene.prepare("follow");
    assertThat(agreed(add)).doesNotContain("already");

    assertThat(agreed(set)).contains(whileMissing);
    assertThat(agreed(remove)).contains(whileMissing);
    scene.prepare(add);
    scene.commit();
    assertThat(agreed(add)).contains("is already declared");
    assertThat(agreed(set)).doesNotContain("was found");
    assertThat(agreed(remove)).startsWith("diff").contains("absent");
  }

  /** Returns the proposed difference, or the refusal's first sentence. */
  private String agreed(String line) throws Exception {
    List<String> words = new ArrayList<>(Words.split(scene.fill(line)));
    ResourceKind<?> kind =
        ResourceKinds.ALL.stream()
            .filter(one -> List.of(one.command(), one.word()).contains(words.get(1)))
            .findFirst()
            .orElseThrow();
    ClusterCollection row = ClusterCollections.find(kind.word());
    // Only a command may set secrets.
    words.removeIf(word -> word.contains("=") && SecretEdits.isSecret(kind.entry(), word));
    boolean hasId = row == null || !row.isOnly();
    String verb = words.get(2);
    String id = hasId ? words.get(3) : ObjectKind.ONLY;
    List<String> fields = words.subList(hasId ? 4 : 3, words.size());

    String expected =
        scene.proposed(
            scene
                .pivm(words.subList(1, words.size()))
                .err()
                .replaceFirst("(?s).*?error: (?:\\S+:\\d+:\\d+: )?([^\\n]*).*", "$1"));
    assertThat(expected).isNotBlank();
    assertThat(
            scene.proposed(
                OtherFrontEnds.change(
                    scene,
                    Map.of("add", "create", "set", "change").getOrDefault(verb, verb),
                    kind,
                    id,
                    fields)))
        .as("the tool for %s", line)
        .contains(expected);
    // The page only has forms for collections.
    if (row != null) {
      assertThat(scene.proposed(byForm(kind, verb, id, fields)))
          .as("the form for %s", line)
          .contains(expected);
    }
    return expected;
  }

  private String byForm(ResourceKind<?> kind, String verb, String id, List<String> fields) {
    return OtherFrontEnds.propose(
        scene,
        new EntryEditRequest(
            verb.equals("add")
                ? EntryEditRequest.Kind.ADD_OBJECT
                : EntryEditRequest.Kind.SET_OBJECT,
            0,
            verb.equals("remove") ? List.of("state=absent") : fields,
            "",
            kind.word() + "/" + id));
  }
}
