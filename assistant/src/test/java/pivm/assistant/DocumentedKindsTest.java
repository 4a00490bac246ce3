package pivm.assistant;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.proxmox.json.Json;

/** Assistants can read the fields of every kind of manifest. */
class DocumentedKindsTest {

  private static List<String> topics() {
    Json.Obj docs =
        new ToolCatalog(false)
            .accepted().stream()
                .filter(tool -> tool.text("name", "").equals("read_docs"))
                .findFirst()
                .orElseThrow();
    return docs
        .get("inputSchema")
        .asObject()
        .get("properties")
        .asObject()
        .get("topic")
        .asObject()
        .get("enum")
        .elements()
        .stream()
        .map(one -> String.valueOf(one.asText()))
        .toList();
  }

  @Test
  void onlyKindsWithASecretSayHowToSetOne() {
    assertThat(DocsTool.answer("storage", "", "").toString()).contains("FIELD=ask");
    assertThat(DocsTool.answer("pool", "", "").toString()).doesNotContain("FIELD=ask");
  }

  @Test
  void everyKindIsATopic() {
    assertThat(topics())
        .as("the topics of read_docs in tools.json")
        .containsAll(ResourceKinds.ALL.stream().map(ResourceKind::entry).toList());
    for (ResourceKind<?> kind : ResourceKinds.ALL) {
      assertThat(DocsTool.answer(kind.entry(), "", "").toString())
          .contains(kind.format().fields().names().getFirst());
    }
  }

  @Test
  void otherStandsForTheKindInTheId() {
    Json.Obj asked = Json.object().put("kind", "other").put("id", "sdn_subnet/shop").build();
    assertThat(KindSchema.resolved(asked))
        .isEqualTo(Json.object().put("kind", "sdn_subnet").put("id", "shop").build());
  }
}
