package pivm.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A forge may say that something was pushed, and so may anybody else. */
class HookTest {
  @TempDir Path folder;

  @Test
  void aWebhookOnlyHasTheRepositoryLookedAt() throws Exception {
    var looks = new AtomicInteger();
    try (var site = new Site(folder, "")) {
      site.onPush(looks::incrementAndGet);
      Visitor nobody = new Visitor(site);
      var answer = nobody.post("/hook", "{\"ref\": \"refs/heads/main\"}", "X-Gitea-Event", "push");
      assertThat(answer.statusCode()).isEqualTo(204);
      assertThat(answer.body()).isEmpty();
      assertThat(looks).hasValue(1);
      nobody.get("/hook");
      assertThat(looks).hasValue(1);
    }
  }
}
