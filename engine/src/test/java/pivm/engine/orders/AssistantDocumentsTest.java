package pivm.engine.orders;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.orders.assistant.AssistantLimits;
import pivm.engine.orders.assistant.AssistantPolicy;
import pivm.engine.orders.assistant.CallLog;
import pivm.engine.orders.assistant.ClientTokens;
import pivm.engine.plan.books.ClusterBooks;
import pivm.engine.store.FileStore;
import pivm.engine.store.Store;
import pivm.proxmox.json.JsonText;

/** The text of the assistants' stored documents, which earlier and later versions read as well. */
class AssistantDocumentsTest {
  private static final Instant AT = Instant.parse("2026-12-24T12:00:00Z");

  @TempDir Path folder;
  private Store store;

  @BeforeEach
  void open() {
    store = new FileStore(folder);
  }

  private String text(String document) {
    return JsonText.write(store.read(document));
  }

  private void put(String document, String text) {
    store.change(document, _ -> JsonText.read(text));
  }

  private static SortedSet<String> words(String... words) {
    return new TreeSet<>(List.of(words));
  }

  @Test
  void policyAndLimits() {
    var limits =
        new AssistantLimits(words("test"), words(), words("pve-1"), words("guest", "image"), 5);
    AssistantPolicy.allow(store, AssistantPolicy.Mode.OPERATE);
    AssistantPolicy.limit(store, limits);
    ClusterBooks.offline(store).stopAssistants(true);
    assertThat(text("assistant"))
        .isEqualTo(
            "{\"mode\":\"operate\",\"limits\":{\"pools\":[\"test\"],\"tags\":[],"
                + "\"nodes\":[\"pve-1\"],\"kinds\":[\"guest\",\"image\"],\"perHour\":5},"
                + "\"stopped\":true}");
    assertThat(AssistantPolicy.of(store))
        .isEqualTo(new AssistantPolicy(AssistantPolicy.Mode.OPERATE, true, false, limits, false));
  }

  @Test
  void missingAndUnknownPartsAllowLittle() {
    assertThat(AssistantPolicy.of(store))
        .isEqualTo(
            new AssistantPolicy(
                AssistantPolicy.Mode.PROPOSE, false, false, AssistantLimits.none(), false));
    put("assistant", "{\"mode\":\"reign\",\"limits\":{\"nodes\":[\"pve-1\"]}}");
    AssistantPolicy policy = AssistantPolicy.of(store);
    assertThat(policy.mode()).isEqualTo(AssistantPolicy.Mode.OBSERVE);
    assertThat(policy.limits())
        .isEqualTo(
            new AssistantLimits(
                words(), words(), words("pve-1"), words(), AssistantLimits.none().perHour()));
  }

  @Test
  void tokensAndCalls() {
    String token =
        "[{\"digest\":\"ab12\",\"client\":\"gemini\",\"user\":\"ops@pve\",\"by\":\"human:root\","
            + "\"until\":\"2026-12-24T12:00:00Z\"}]";
    put("assistant-passes", token);
    var tokens = new ClientTokens(store);
    assertThat(tokens.all())
        .containsExactly(new ClientTokens.Token("ab12", "gemini", "ops@pve", "human:root", AT));
    tokens.end("claude");
    assertThat(text("assistant-passes")).isEqualTo(token);

    var calls = new CallLog(store);
    var call = new CallLog.Entry(AT, "gemini", "ops@pve", "plan", "{}", "1 guest");
    calls.add(call);
    assertThat(text("assistant-calls"))
        .isEqualTo(
            "[{\"at\":\"2026-12-24T12:00:00Z\",\"client\":\"gemini\",\"user\":\"ops@pve\","
                + "\"tool\":\"plan\",\"asked\":\"{}\",\"answer\":\"1 guest\"}]");
    assertThat(calls.all()).containsExactly(call);
  }
}
