package pivm.simulator.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import pivm.simulator.json.Doc;
import pivm.simulator.schema.ApiTable;
import pivm.simulator.schema.Method;
import pivm.simulator.testing.Lab;

/** What a client can read from a real node, it can read here. */
class ReadsTest {
  private static final Map<String, String> PLACES =
      Map.of(
          "node",
          "pve-1",
          "vmid",
          "100",
          "storage",
          "local",
          "realm",
          "pam",
          "userid",
          "root@pam",
          "cidr",
          "10.0.0.0/8",
          "pos",
          "0",
          "service",
          "pveproxy",
          "iface",
          "vmbr0",
          "id",
          "100-0");

  private final Lab lab = Lab.three();

  @Test
  void everyReadOfTheApiHasAnAnswerOfItsKind() {
    List<String> wrong = new ArrayList<>();
    int reads = 0;
    for (var method : ApiTable.get().methods()) {
      if (method.verb().equals("GET")) {
        reads++;
        var answer = lab.ask("GET", path(method), needed(method));
        boolean fits =
            answer.isOk()
                ? isOfItsKind(method, answer.data())
                : answer.status() != 501 && !answer.reason().isBlank();
        if (!fits) {
          wrong.add(method.path() + ": " + answer.status() + " " + answer.reason());
        }
      }
    }
    assertThat(wrong).isEmpty();
    assertThat(reads).isGreaterThan(300);
  }

  private static boolean isOfItsKind(
      Method method, @org.jspecify.annotations.Nullable Object data) {
    return method.returnsList()
        ? data instanceof List<?>
        : !method.returnsObject() || data instanceof Doc || data == null;
  }

  private static String path(Method method) {
    var path = new StringBuilder();
    for (String part : method.path().substring(1).split("/")) {
      String name = part.replaceAll("[{}]", "");
      path.append('/').append(part.startsWith("{") ? PLACES.getOrDefault(name, "none") : part);
    }
    return path.toString();
  }

  /** The least that each call wants besides its path. */
  private static Map<String, String> needed(Method method) {
    Map<String, String> values = new LinkedHashMap<>();
    for (String name : method.names()) {
      if (method.needs(name) && !method.path().contains("{" + name + "}")) {
        values.put(name, name.equals("timeframe") ? "hour" : "1");
      }
    }
    return values;
  }

  @Test
  void aWriteThatIsNotSimulatedSaysSo() {
    var answer = lab.ask("POST", "/nodes/pve-1/ceph/init");
    assertThat(answer.status()).isEqualTo(501);
    assertThat(answer.reason()).isEqualTo("Method 'POST /nodes/{node}/ceph/init' is not simulated");
    assertThat(lab.ask("POST", "/nosuch").reason())
        .isEqualTo("Method 'POST /nosuch' not implemented");
  }

  private List<Doc> list(String path, Map<String, ?> values) {
    var found = (List<?>) Objects.requireNonNull(lab.ask("GET", path, values).data());
    return found.stream().map(Doc.class::cast).toList();
  }

  @Test
  void theFiguresOfThePastAreMoreThanTimes() {
    for (String path : List.of("/nodes/pve-1", "/nodes/pve-1/storage/local")) {
      var points = list(path + "/rrddata", Map.of("timeframe", "hour"));
      assertThat(points).hasSize(60);
      assertThat(points.getLast().names()).hasSizeGreaterThan(2);
    }
  }

  @Test
  void theClusterLogTellsOfTasks() {
    lab.run("POST", "/nodes/pve-1/startall", Map.of());
    var log = list("/cluster/log", Map.of());
    assertThat(log).hasSizeGreaterThan(3);
    assertThat(log.getFirst().text("msg")).startsWith("end task UPID:").endsWith(" OK");
  }
}
