package pivm.engine.run.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.run.LostLock;
import pivm.engine.store.FileStore;
import pivm.engine.testing.SimulatedProxmox;
import pivm.proxmox.ApiCall;
import pivm.proxmox.FileUpload;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.state.SimulatedTime;

class PoolLockTest {
  private static final String ROOT = "root@pam!pivm=secret";

  private final SimulatedCluster cluster =
      SimulatedCluster.builder()
          .time(SimulatedTime.manual(Instant.parse("2026-11-24T12:00:00Z")))
          .token("root@pam!pivm", "secret")
          .user("ops@pve", "secret")
          .token("ops@pve!ci", "secret")
          .build();
  private final SimulatedProxmox proxmox = new SimulatedProxmox(cluster, ROOT);

  @TempDir private Path folder;

  private PoolLock lock(String who) {
    return PoolLock.over(proxmox, proxmox, who, new FileStore(folder.resolve(who)));
  }

  private ClusterLock.Held take(String who) throws InterruptedException {
    return lock(who).takeToChange(_ -> true);
  }

  private List<Json.Obj> pools() {
    return proxmox.call(ApiCall.get("/pools")).objects();
  }

  private List<String> names() {
    return pools().stream().map(pool -> pool.text("poolid", "")).sorted().toList();
  }

  @Test
  void itIsAResourcePoolThatSaysWhatItIsAndGoesWhenTheWorkIsDone() throws Exception {
    try (ClusterLock.Held held = take("ann on desk")) {
      assertThat(held.valid()).isTrue();
      assertThat(names()).hasSize(2).first().isEqualTo("pivm-lock-1");
      assertThat(pools())
          .allSatisfy(pool ->
              assertThat(pool.text("comment"))
                  .matches(
                      "PIVM is changing this cluster, and its other managers wait\\. Removed at the end\\."
                          + " Holder: ann on desk, mark m[0-9a-f]{16}, until 2026-11-24T12:02:00Z"));
      assertThat(lock("bob").holder()).isEqualTo("ann on desk");
    }
    assertThat(pools()).isEmpty();
  }

  @Test
  void theMarksOfOwnLocksKeepTheirStoredForm() {
    var store = new FileStore(folder);
    store.change("cluster-locks", _ -> JsonText.read("{\"m1\":true,\"m2\":true}"));
    var own = new OwnLocks(store);
    assertThat(own.left()).containsExactly("m1", "m2");
    own.add("m3");
    own.remove("m1");
    assertThat(JsonText.write(store.read("cluster-locks"))).isEqualTo("{\"m2\":true,\"m3\":true}");
  }

  @Test
  void anotherManagerIsWaitedForAndThenNamed() throws Exception {
    try (ClusterLock.Held held = take("ann")) {
      assertThatThrownBy(() -> lock("bob").take(Duration.ofSeconds(30), _ -> true))
          .isInstanceOf(ClusterLock.Busy.class)
          .hasMessageContaining("ann is changing this cluster")
          .hasMessageContaining("pivm-lock-1");
      assertThatThrownBy(() -> lock("bob").takeToChange(_ -> false))
          .isInstanceOf(ClusterLock.Busy.class);
      assertThat(held.valid()).isTrue();
    }
    take("bob").close();
  }

  @Test
  void onesThatAlwaysComeFirstAreNotNamedByALockThatIsNotThere() throws Exception {
    try (ClusterLock.Held held = take("ann")) {
      // as if every check happened between two holders of the lock
      var late =
          PoolLock.over(proxmox, Map::of, proxmox, "bob", new FileStore(folder.resolve("bob")));
      assertThatThrownBy(() -> late.take(Duration.ofSeconds(30), _ -> true))
          .isInstanceOf(ClusterLock.Busy.class)
          .hasMessageContaining("keep changing this cluster")
          .hasMessageNotContaining("pivm-lock-");
      assertThat(held.valid()).isTrue();
    }
  }

  @Test
  void oneWhoseHolderDiedIsTakenOverByTheNextNumberAfterTwoMinutes() throws Exception {
    take("dead");
    Instant before = proxmox.now();

    try (ClusterLock.Held next = take("bob")) {
      assertThat(Duration.between(before, proxmox.now()))
          .isBetween(Duration.ofSeconds(120), Duration.ofSeconds(150));
      assertThat(names()).hasSize(2).first().isEqualTo("pivm-lock-2");
      assertThat(next.valid()).isTrue();
    }
    assertThat(pools()).isEmpty();
  }

  @Test
  void oneWhoseHolderDiedIsTakenOverWhereEachLookTakesLong() throws Exception {
    take("dead");
    var slow =
        PoolLock.over(
            proxmox,
            () -> {
              proxmox.sleep(Duration.ofSeconds(10));
              return LockPools.over(proxmox).get();
            },
            proxmox,
            "bob",
            new FileStore(folder.resolve("bob")));

    try (ClusterLock.Held next = slow.takeToChange(_ -> true)) {
      assertThat(next.valid()).isTrue();
    }
  }

  @Test
  void whoWaitsWhileShortRunsFollowEachOtherGetsItsTurn() throws Exception {
    Instant began = proxmox.now();
    var busy =
        PoolLock.over(
            proxmox,
            () -> {
              Map<String, String> own = LockPools.over(proxmox).get();
              long passed = Duration.between(began, proxmox.now()).toMillis();
              // Each run takes 2.2 s, and the next one starts 0.3 s later.
              boolean free = passed % 2500 >= 1000 && passed % 2500 < 1300;
              String mark = "pivm-lock-1/m" + passed / 2500;
              return free || !own.isEmpty() ? own : Map.of("pivm-lock-1", "", mark, "");
            },
            proxmox,
            "bob",
            new FileStore(folder.resolve("bob")));
    try (ClusterLock.Held held = busy.take(Duration.ofMinutes(5), _ -> true)) {
      assertThat(held.valid()).isTrue();
    }
  }

  @Test
  void theSameStateFolderDoesNotWaitForItsOwnKilledRun() throws Exception {
    take("ann");
    Instant before = proxmox.now();

    take("ann").close();

    assertThat(Duration.between(before, proxmox.now())).isLessThan(Duration.ofSeconds(5));
    assertThat(pools()).isEmpty();
  }

  @Test
  void aHolderThatWasPausedNeitherTakesNorRemovesTheNextOnes() throws Exception {
    ClusterLock.Held paused = take("paused");
    take("next").close();
    // numbering restarts, so the next lock has the same name as the paused one
    ClusterLock.Held now = take("now");
    assertThat(names()).first().isEqualTo("pivm-lock-1");

    assertThat(paused.valid()).isFalse();
    paused.close();

    assertThat(now.valid()).isTrue();
    now.close();
    assertThat(pools()).isEmpty();
  }

  @Test
  void aHolderThatNeverLookedAgainRemovesNothingOfTheNextOnes() throws Exception {
    ClusterLock.Held paused = take("paused");
    take("next").close();
    ClusterLock.Held now = take("now");

    paused.close();

    assertThat(now.valid()).isTrue();
  }

  @Test
  void onceLostNothingIsWrittenAnyMore() throws Exception {
    ClusterLock.Held paused = take("paused");
    Proxmox guarded = LockedProxmox.under(paused, proxmox);
    guarded.call(ApiCall.post("/pools").with("poolid", "before"));
    try (ClusterLock.Held next = take("next")) {
      assertThat(next.valid()).isTrue();
      assertThatThrownBy(() -> guarded.call(ApiCall.post("/pools").with("poolid", "after")))
          .isInstanceOf(ProxmoxException.Locked.class)
          .hasMessageContaining("the cluster lock was lost");
      assertThat(guarded.call(ApiCall.get("/version")).asObject().text("version")).isNotNull();
    }
    assertThat(names()).containsExactly("before");
  }

  @Test
  void oneWhoseHolderShowsSignsOfLifeDoesNotExpire() throws Exception {
    try (ClusterLock.Held held = take("ann")) {
      assertThatThrownBy(() -> lock("bob").take(Duration.ofMinutes(10), _ -> held.valid()))
          .isInstanceOf(ClusterLock.Busy.class);
      assertThat(held.valid()).isTrue();
    }
  }

  @Test
  void anotherLockOfTheSameNumberIsNotTakenForTheOwn() throws Exception {
    ClusterLock.Held held = take("ann");
    removeAll();
    take("bob");

    assertThat(held.valid()).isFalse();
  }

  @Test
  void whoWasTakenOverKnowsItBeforeTheirPoolsAreGone() throws Exception {
    ClusterLock.Held paused = take("paused");
    proxmox.sleep(Duration.ofMinutes(3));
    proxmox.call(ApiCall.post("/pools").with("poolid", "pivm-lock-2"));

    assertThat(paused.valid()).isFalse();
  }

  private void removeAll() {
    names().reversed().forEach(name -> proxmox.call(ApiCall.delete("/pools").with("poolid", name)));
  }

  @Test
  void withoutTheLockNoFileIsUploaded() throws Exception {
    Proxmox guarded = LockedProxmox.under(new LostLock(), proxmox);
    Path file = Files.writeString(folder.resolve("x.iso"), "x");

    assertThatThrownBy(() ->
            guarded.upload(
                ApiCall.post("/nodes/pve-1/storage/local/upload"),
                new FileUpload(file, "x.iso", _ -> {})))
        .isInstanceOf(ProxmoxException.Locked.class);
  }

  @Test
  void aLockThatCannotBeLookedAtHoldsNothing() throws Exception {
    var away = new boolean[1];
    Proxmox way =
        new Proxmox() {
          @Override
          public Response answer(ApiCall call) {
            if (away[0]) {
              throw new ProxmoxException.Unreachable(call, "No route to host", false, null);
            }
            return proxmox.answer(call);
          }

          @Override
          public void close() {}
        };
    ClusterLock.Held held =
        PoolLock.over(way, proxmox, "ann", new FileStore(folder.resolve("ann")))
            .takeToChange(_ -> true);
    Proxmox guarded = LockedProxmox.under(held, proxmox);
    away[0] = true;

    assertThatThrownBy(() -> guarded.call(ApiCall.post("/pools").with("poolid", "after")))
        .isInstanceOfSatisfying(
            ProxmoxException.Unreachable.class,
            unseen -> assertThat(unseen.mayHaveTakenEffect()).isFalse())
        .hasMessageContaining("can't be checked");
    assertThat(names()).doesNotContain("after");
  }

  @Test
  void aPersonWhoRemovesThePoolsEndsTheRun() throws Exception {
    ClusterLock.Held held = take("ann");
    removeAll();
    assertThat(held.valid()).isFalse();
    assertThat(held.lost()).isTrue();
  }

  @Test
  void withoutTheRightsToMakeAndSeePoolsThereIsNoLock() throws Exception {
    assertThat(asOps("VM.Audit")).isSameAs(ClusterLock.NONE);
    assertThat(asOps("Pool.Allocate")).isSameAs(ClusterLock.NONE);
    assertThat(pools()).isEmpty();
    assertThat(asOps("Pool.Allocate,Pool.Audit")).isNotSameAs(ClusterLock.NONE);
  }

  private ClusterLock.Held asOps(String privileges) throws InterruptedException {
    String role = "Role" + privileges.replaceAll("\\W", "");
    proxmox.call(ApiCall.post("/access/roles").with("roleid", role).with("privs", privileges));
    proxmox.call(
        ApiCall.put("/access/acl")
            .with("path", "/pool")
            .with("users", "ops@pve")
            .with("roles", role));
    var way = new SimulatedProxmox(cluster, "ops@pve!ci=secret");
    return PoolLock.over(way, way, "ops", new FileStore(folder.resolve("ops")))
        .takeToChange(_ -> true);
  }
}
