package pivm.engine.plan.books;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.observe.Observer;
import pivm.engine.rails.Hold;
import pivm.engine.store.FileStore;
import pivm.engine.testing.SimulatedProxmox;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.simulator.SimulatedCluster;

/** Machines that share nothing but the API, and get in each other's way. */
class ClusterBooksTest {
  private static final Instant NOW = Instant.parse("2026-01-17T12:00:00Z");

  @TempDir Path folder;
  private final Proxmox api = new SimulatedProxmox(SimulatedCluster.builder().build(), null);
  private final List<String> remarks = new ArrayList<>();

  private ClusterBooks on(String machine) {
    return on(machine, (_, call) -> api.answer(call));
  }

  /** The line gets each call with its number, from 1. */
  private ClusterBooks on(String machine, BiFunction<Integer, ApiCall, Proxmox.Response> line) {
    var calls = new AtomicInteger();
    Proxmox proxmox =
        new Proxmox() {
          @Override
          public Response answer(ApiCall call) {
            return line.apply(calls.incrementAndGet(), call);
          }

          @Override
          public void close() {}
        };
    return ClusterBooks.of(
        new ClusterConnection(
            proxmox, Observer.over(proxmox), "root@pam", "test", null, null, null),
        new FileStore(folder.resolve(machine)),
        null,
        remarks::add);
  }

  private ClusterBooks overtaken(int at, Runnable other) {
    return on(
        "a",
        (number, call) -> {
          if (number == at) {
            other.run();
          }
          return api.answer(call);
        });
  }

  private static List<Hold> holds(int... vmids) {
    return IntStream.of(vmids)
        .mapToObj(vmid -> new Hold(vmid, NOW, Hold.Cause.HELD, "held by jürgen: 100%", "entry"))
        .toList();
  }

  private List<String> pools() {
    return api.call(ApiCall.get("/pools")).objects().stream()
        .map(pool -> pool.text("poolid", ""))
        .toList();
  }

  @Test
  void guestsThatAreHeldTogetherShareAPoolWhichGoesWithTheLastHold() {
    List<Hold> all = holds(IntStream.range(100, 1300).toArray());
    on("a").hold(all);
    assertThat(pools()).hasSize(2);
    assertThat(List.copyOf(on("a").holds().values())).isEqualTo(all);
    assertThat(on("b").holds()).hasSize(1200).containsEntry(100, all.getFirst().forAnyEntry());
    on("b").releaseIf(_ -> true);
    assertThat(pools()).isEmpty();
    assertThat(on("a").holds()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void twoReleasesAtOnceBothCount(int at) {
    on("c").hold(holds(100, 101, 102, 103));
    overtaken(at, () -> on("b").release(101)).release(100);
    overtaken(at, () -> on("b").release(102)).release(102);
    for (String machine : List.of("a", "b", "c")) {
      assertThat(on(machine).holds()).containsOnlyKeys(103);
    }
    on("c").release(103);
    assertThat(pools()).isEmpty();
  }

  @Test
  void aHoldThatIsSetDuringAReleaseStaysEvenIfItsClockIsBehind() {
    on("a").hold(holds(100));
    var newer = new Hold(100, NOW.minusSeconds(86_400), Hold.Cause.ROLLED_BACK, "back", "other");
    overtaken(2, () -> on("b").hold(newer)).release(100);
    assertThat(on("a").holds()).containsEntry(100, newer.forAnyEntry());
  }

  @Test
  void ofTwoHoldsAtOnceTheStrongerCountsAndOneReleaseEndsBoth() {
    overtaken(2, () -> on("b").hold(holds(100)))
        .hold(new Hold(100, NOW, Hold.Cause.UNFINISHED, "stop", "entry"));
    on("a").releaseIf(Hold::awaitsResume);
    assertThat(on("c").holds().values()).extracting(Hold::cause).containsExactly(Hold.Cause.HELD);
    on("c").release(100);
    assertThat(pools()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"1,false", "2,false", "2,true", "3,false", "3,true", "4,false"})
  void aReleaseThatIsCutOffLosesNoOtherHoldAndIsSentLater(int at, boolean arrives) {
    on("a").hold(holds(100, 101));
    ClusterBooks cut =
        on(
            "a",
            (number, call) -> {
              if (number < at) {
                return api.answer(call);
              }
              if (number == at && arrives) {
                api.answer(call);
              }
              throw new ProxmoxException.Unreachable(call, "the line is dead", true, null);
            });
    assertThat(cut.release(100).sentence(100, "It")).isEqualTo("It is still held in the cluster.");
    assertThat(remarks).singleElement().asString().contains("other machines", "the line is dead");
    assertThat(on("b").holds()).containsKey(101);
    on("a").shareEmergencyStop();
    assertThat(on("b").holds()).containsOnlyKeys(101);
  }

  @Test
  void aLostCopyReleasesNothing() throws IOException {
    on("a").hold(holds(100));
    Files.delete(folder.resolve("a/consents.json"));
    assertThat(on("a").holds()).containsOnlyKeys(100);
  }

  @Test
  void aClusterWithoutHoldsIsNotAskedForThem() {
    Inventory seen = Observer.over(api).observe(ObservationRequest.of(new TreeSet<>()));
    List<ApiCall> calls = new ArrayList<>();
    assertThat(
            on(
                    "a",
                    (_, call) -> {
                      calls.add(call);
                      return api.answer(call);
                    })
                .holds(seen))
        .isEmpty();
    assertThat(calls).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"mine now", "{}", "{\"vmids\":[100]}", "{\"vmids\":[\"x\"]}"})
  void aDamagedPoolIsNamedButDelaysNoShutdown(String comment) {
    on("a").hold(holds(100));
    String pool = pools().getFirst();
    api.call(ApiCall.put("/pools").with("poolid", pool).with("comment", comment));
    assertThatThrownBy(() -> on("b").holds()).hasMessageContaining(pool + " is damaged");
    assertThat(on("a").holdsOrCopy()).containsOnlyKeys(100);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "[{", "{}", "[7]", "[{\"kind\":\"hold\",\"value\":{\"vmid\":100}}]"})
  void aDamagedCopyIsNamed(String text) throws IOException {
    on("a").hold(holds(100));
    Path file = Files.writeString(folder.resolve("a/consents.json"), text);
    assertThatThrownBy(() -> on("a").holds()).hasMessageContaining(file.toString());
  }
}
