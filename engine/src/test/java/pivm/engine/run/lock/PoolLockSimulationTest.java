package pivm.engine.run.lock;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.run.Managers;
import pivm.engine.store.FileStore;
import pivm.engine.testing.SimulatedProxmox;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.state.SimulatedTime;

/**
 * Several managers over hours of simulated time, with pauses, kills, lost responses and different
 * clocks. Under the lock, each starts guests as long as a fifth of the memory stays free.
 */
@Tag("random")
class PoolLockSimulationTest {
  private static final long USUAL_SEED = 20_261_217;
  private static final int MANAGERS = 3;
  private static final int ROOM = 80;

  @TempDir private Path folder;

  @Test
  @Tag("long")
  void nobodyWritesAfterLosingTheLockButForTheCallUnderWay() throws Exception {
    int cases = Integer.getInteger("pivm.cases", 100);
    long seed = Long.getLong("pivm.seed", USUAL_SEED);
    System.out.println("pool lock seed " + seed);
    var total = new int[5];
    for (int at = 0; at < cases; at++) {
      var story = new Story(seed + at, folder.resolve("case-" + at));
      story.play();
      total[0] += story.taken;
      total[1] += story.takenOver;
      total[2] += story.refused;
      total[3] += story.late;
      total[4] += story.kills;
    }
    System.out.printf(
        "locks taken: %d, taken over: %d, writes refused: %d, calls under way at a loss: %d,"
            + " killed: %d%n",
        total[0], total[1], total[2], total[3], total[4]);
    assertThat(total).as("each of these has to happen").doesNotContain(0);
  }

  /** One simulation; only one thread at a time uses its fields. */
  private static final class Story {
    private final long seed;
    private final Path folder;
    private final Random dice;
    private final Managers managers;
    private final SimulatedCluster cluster =
        SimulatedCluster.builder()
            .seed(1)
            .time(SimulatedTime.manual(Instant.parse("2026-11-24T12:00:00Z")))
            .token("root@pam!pivm", "secret")
            .build();
    private final SimulatedProxmox proxmox = new SimulatedProxmox(cluster, "root@pam!pivm=secret");
    private @Nullable Worker holder;
    private int used;
    private int taken;
    private int takenOver;
    private int refused;
    private int late;
    private int kills;

    Story(long seed, Path folder) {
      this.seed = seed;
      this.folder = folder;
      this.dice = new Random(seed);
      this.managers = new Managers(seed * 31);
    }

    void play() throws InterruptedException {
      for (int at = 0; at < MANAGERS; at++) {
        int number = at;
        var process = new Managers.Running();
        managers.add(process, () -> new Worker(number, process).live());
      }
      managers.play(managers.now().plus(Duration.ofHours(3)));
    }

    /** A manager's process and its clock. */
    private final class Worker implements TimeSource, Proxmox {
      private final int number;
      private final Managers.Running process;
      private final Duration skew = Duration.ofSeconds(dice.nextInt(-7200, 7200));
      private int lateCalls;
      private Instant looked = Instant.MIN;

      Worker(int number, Managers.Running process) {
        this.number = number;
        this.process = process;
      }

      /** Runs repeatedly. After a kill, another process continues in the same state folder. */
      void live() {
        if (dice.nextInt(3) == 0) {
          managers.add(new Managers.Running(), this::end);
        }
        for (int round = 0; round < 6; round++) {
          sleep(Duration.ofSeconds(dice.nextInt(240)));
          change();
        }
      }

      private void end() {
        managers.rest(Duration.ofSeconds(dice.nextInt(1200)));
        managers.kill(process);
        kills++;
        var next = new Managers.Running();
        managers.add(next, () -> new Worker(number, next).live());
      }

      private PoolLock lock() {
        return new PoolLock(
            new LockPools(this, LockPools.over(this)),
            this,
            "manager " + number,
            new OwnLocks(new FileStore(folder.resolve("state-" + number))),
            new Random(dice.nextLong()),
            this::keep);
      }

      private PoolLock.Renewer.Renewal keep(Runnable renewal) {
        var ended = new boolean[1];
        managers.add(
            process,
            () -> {
              while (!ended[0]) {
                sleep(Duration.ofSeconds(20));
                if (!ended[0]) {
                  renewal.run();
                }
              }
            });
        return () -> ended[0] = true;
      }

      private void change() {
        try (ClusterLock.Held held = lock().takeToChange(_ -> true)) {
          assertThat(held).isNotSameAs(ClusterLock.NONE);
          if (!held.valid()) {
            // The manager was paused while it removed expired locks, and another one took over:
            // nothing is written.
            return;
          }
          taken++;
          takenOver += holder == null ? 0 : 1;
          holder = this;
          lateCalls = 0;
          steps(LockedProxmox.under(held, new Guests()));
          holder = holder == this ? null : holder;
        } catch (ClusterLock.Busy busy) {
          assertThat(busy).hasMessageContaining("changing this cluster");
        } catch (ProxmoxException outOfReach) {
          holder = holder == this ? null : holder;
        } catch (InterruptedException never) {
          throw new AssertionError(never);
        }
      }

      private void steps(Proxmox guests) {
        int calls = dice.nextInt(1, 8);
        for (int step = 0; step < calls; step++) {
          sleep(Duration.ofSeconds(dice.nextInt(30)));
          int more = used + 10 <= ROOM ? 10 : -30;
          try {
            guests.call(ApiCall.post("/start").with("memory", more));
          } catch (ProxmoxException.Locked lost) {
            refused++;
            return;
          }
        }
      }

      /** The simulated guests. */
      private final class Guests implements Proxmox {
        @Override
        public Response answer(ApiCall call) {
          maybePaused();
          managers.rest(Duration.ofMillis(dice.nextInt(2000)));
          if (holder == Worker.this) {
            used += Integer.parseInt(String.valueOf(call.parameters().get("memory")));
            assertThat(used).as("seed %s: memory in use", seed).isBetween(0, ROOM);
          } else {
            late++;
            lateCalls++;
            assertThat(lateCalls).as("seed %s: calls after the loss", seed).isEqualTo(1);
            assertThat(Duration.between(looked, managers.now()))
                .as("seed %s: only a paused sender is late", seed)
                .isGreaterThan(Duration.ofMinutes(1));
          }
          return new Response(Json.object().build());
        }

        @Override
        public void close() {}
      }

      private void maybePaused() {
        if (dice.nextInt(60) == 0) {
          managers.pause(process, Duration.ofSeconds(dice.nextInt(600)));
        }
      }

      @Override
      public Response answer(ApiCall call) {
        maybePaused();
        managers.rest(Duration.ofMillis(dice.nextInt(300)));
        if (dice.nextInt(40) == 0) {
          throw new ProxmoxException.Unreachable(call, "lost on the way", !call.isRead(), null);
        }
        Response answer = proxmox.answer(call);
        looked = call.isRead() ? managers.now() : looked;
        managers.rest(Duration.ofMillis(dice.nextInt(300)));
        if (dice.nextInt(40) == 0) {
          throw new ProxmoxException.Unreachable(call, "answer lost", !call.isRead(), null);
        }
        return answer;
      }

      @Override
      public Instant now() {
        return managers.now().plus(skew);
      }

      @Override
      public void sleep(Duration duration) {
        managers.rest(duration);
      }

      @Override
      public void close() {}
    }
  }
}
