package pivm.engine.plan.record;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.kinds.guest.restore.UnfinishedRestore;
import pivm.engine.memory.Duty;
import pivm.engine.memory.OpenRequest;
import pivm.engine.migration.MigratingStore;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.request.Request;
import pivm.engine.store.FileStore;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.JsonText;

class OpenRequestsTest {
  private final FileStore store;
  private final OpenRequests requests;

  OpenRequestsTest(@TempDir Path folder) {
    store = new FileStore(folder);
    requests = new OpenRequests(new MigratingStore(store), TimeSource.system());
  }

  private void keep(String document, String text) {
    store.change(
        document,
        _ -> JsonText.read(text.replace('\'', '"').replace("NOW", Instant.now().toString())));
  }

  @ParameterizedTest
  @ValueSource(strings = {"%s", "[%s]"})
  void theDocumentsOfEarlierReleasesAreMovedWithTheFirstChange(String health) {
    keep(
        "unfinished-runs",
        "[{'plan':'a','at':'NOW','request':{'request':'act','vmids':[201],'action':{'do':'migrate','name':'pve-2'}},'objects':[{'kind':'guests','scope':'','id':'201'}],'directory':'/lab','options':{},'stopped':[201]}]");
    keep(
        "health",
        health.formatted(
            "{'plan':'b','since':'NOW','guests':[{'vmid':210,'subject':'lxc 210','entry':'e','health':{'tcp':80,'agent':true,'within':'PT2M'}}]}"));
    keep(
        "restores",
        "{'220':{'vmid':220,'source':220,'plan':'c','since':'NOW','home':'pve-1','node':'pve-1','pool':'shop','made':false,'rest':[],'unused':false}}");
    List<OpenRequest> before = requests.all();
    assertThat(requests.owed(before.getFirst()).rest())
        .isEqualTo(new Request.Act(201, new GuestActionPlanner.Migrate("pve-2")));

    requests.endWork("a");

    assertThat(List.of("unfinished-runs", "health", "restores"))
        .allMatch(name -> store.read(name).isNull());
    assertThat(requests.all()).hasSize(3).containsAll(before.subList(1, 3));
    assertThat(requests.owedStarts()).containsExactly(201);
    assertThat(before.get(1).duties())
        .containsExactly(
            new Duty.Check(
                210, "lxc 210", "e", new GuestHealth(80, null, true, null, Duration.ofMinutes(2))));
    assertThat(requests.restoreLeft(220)).extracting(UnfinishedRestore::pool).isEqualTo("shop");
  }

  @Test
  void laterRequestsNeverPushOutAnOwedStart() {
    add("off", new Duty.Start(201, true));
    IntStream.range(0, 9)
        .forEach(
            i -> add("p" + i, new Duty.Changes(List.of(Address.guest(300 + i)), null, Map.of())));

    assertThat(requests.all())
        .map(OpenRequest::plan)
        .containsExactly("off", "p4", "p5", "p6", "p7", "p8");
  }

  private void add(String plan, Duty duty) {
    Instant now = Instant.now();
    requests.add(
        new OpenRequest(
            plan,
            now,
            now.plus(OpenRequest.KEPT),
            Request.Reconcile.usual(),
            OpenRequest.Folder.ANY,
            List.of(duty)),
        other -> other);
  }
}
