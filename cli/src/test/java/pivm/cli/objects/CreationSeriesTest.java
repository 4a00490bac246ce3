package pivm.cli.objects;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import pivm.cli.fixture.CollectionsFixture;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.api.call.SimResponse;

/** Consecutive creations share what they read, but still notice other people's changes. */
class CreationSeriesTest extends CollectionsFixture {
  private static String withStorage(String... ids) {
    return Stream.of(ids)
        .map(id -> "{'id': '" + id + "', 'storage': 'nas'}")
        .collect(Collectors.joining(","));
  }

  @BeforeEach
  void addStorage() {
    simulation
        .cluster()
        .change(cluster ->
            cluster
                .storages()
                .define("nas", "dir", Map.of("path", "/nas", "content", "iso"), 1L << 30));
  }

  /** Sends somebody else's call once the pool "a" has its storage. */
  private void afterFirstPool(String method, String path, Map<String, Object> parameters) {
    simulation
        .cluster()
        .intercept((request, answer) -> {
          SimResponse response = answer.apply(request);
          if (request.method().equals("PUT") && "a".equals(request.parameters().get("poolid"))) {
            SimResponse other =
                answer.apply(new SimRequest(method, path, parameters, Map.of(), true, null));
            assertThat(other.status()).isEqualTo(200);
          }
          return response;
        });
  }

  @Test
  void theStoragesAreNotReadAgainForEachPool() throws IOException {
    String[] ids = IntStream.range(0, 20).mapToObj(n -> "team" + n).toArray(String[]::new);
    declare("pools", withStorage(ids));
    var reads = new AtomicInteger();
    simulation
        .cluster()
        .intercept((request, answer) -> {
          if (request.path().equals("/storage")) {
            reads.incrementAndGet();
          }
          return answer.apply(request);
        });
    pivm("apply", "--yes");
    assertThat(pools()).contains(ids);
    assertThat(reads).hasValueBetween(1, ids.length - 1);
  }

  @Test
  void aPoolThatAppearsDuringTheSeriesIsLeftAlone() throws IOException {
    declare("pools", withStorage("a", "a/b", "c"));
    afterFirstPool("POST", "/pools", Map.of("poolid", "a/b"));
    assertThat(pivm("apply", "--yes")).contains("pool a/b was changed by someone else");
    assertThat(pools()).contains("a", "c");
  }

  @Test
  void aChangeAfterACreationIsReviewedWithFreshFacts() throws IOException {
    declare("pools", "{'id': 'b'}");
    pivm("apply", "--yes");
    declare("pools", withStorage("a", "b"));
    afterFirstPool("DELETE", "/storage/nas", Map.of());
    assertThat(pivm("apply", "--yes")).containsPattern("pool b was left unchanged: [^.]*nas");
  }
}
