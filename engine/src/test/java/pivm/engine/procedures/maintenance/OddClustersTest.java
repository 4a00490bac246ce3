package pivm.engine.procedures.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.procedures.maintenance.MaintainedCluster.container;
import static pivm.engine.procedures.maintenance.MaintainedCluster.vm;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.rails.NodeMemory;
import pivm.engine.rails.move.Evacuation;
import pivm.engine.rails.move.StayingGuests;
import pivm.engine.run.progress.StepResult;
import pivm.engine.testing.Seeds;
import pivm.proxmox.command.NodeShell;
import pivm.simulator.config.Kind;

/**
 * Takes nodes of random clusters out of service and brings them back. {@code -Dpivm.seed=N} repeats
 * one cluster, {@code -Dpivm.cases=N} takes N nodes of new ones.
 */
@Tag("random")
class OddClustersTest {
  private static final int[] MEMORY_MIB = {128, 512, 512, 1024, 2048, 4096, 12288};
  private static final int[] NODE_GIB = {4, 8, 16, 16, 32, 128};

  @TempDir Path state;
  private final AtomicInteger moved = new AtomicInteger();
  private final AtomicInteger stayed = new AtomicInteger();

  @Test
  void noRailIsBrokenAndEveryGuestComesBack() {
    Long given = Long.getLong("pivm.seed");
    Integer asked = Integer.getInteger("pivm.cases");
    long first = Seeds.or(1);
    int wanted = given != null ? 1 : asked == null ? 8 : asked;
    int nodes = 0;
    long seed = first;
    System.out.println("seeds from " + first);
    while (nodes < wanted) {
      // A cluster has up to two nodes that leave.
      long next = seed + Math.ceilDiv(wanted - nodes, 2);
      nodes += LongStream.range(seed, next).parallel().mapToInt(this::namingSeed).sum();
      seed = next;
    }
    System.out.printf(
        "%d nodes, seeds %d to %d: %d guests moved, %d couldn't%n",
        nodes, first, seed - 1, moved.get(), stayed.get());
    assertThat(moved.get() + stayed.get()).isPositive();
  }

  private int namingSeed(long seed) {
    try {
      return cluster(seed);
    } catch (AssertionError | RuntimeException | InterruptedException failure) {
      throw new AssertionError("-Dpivm.seed=" + seed + ": " + failure.getMessage(), failure);
    }
  }

  /** Returns the number of nodes that were taken out of service. */
  private int cluster(long seed) throws InterruptedException {
    var random = new Random(seed * 0x9E3779B97F4A7C15L);
    List<String> names = new ArrayList<>();
    for (int i = 1 + random.nextInt(6); i > 0; i--) {
      names.addFirst("pve-" + i);
    }
    MaintainedCluster world = world(names, random, state.resolve(Long.toString(seed)));
    Collections.shuffle(names, random);
    // Without Ceph, a second node leaves before the first is back.
    boolean ceph = random.nextInt(3) == 0;
    if (ceph) {
      world.cluster.change(all -> all.ceph().install(Duration.ZERO));
    }
    List<String> out = names.subList(0, Math.min(names.size(), ceph ? 1 : 1 + random.nextInt(2)));
    SortedMap<Integer, String> before = world.guests();
    for (String node : out) {
      empty(world, node, random);
    }
    for (String node : random.nextBoolean() ? out : out.reversed()) {
      StepResult back = world.bringBack(node);
      assertThat(back.status()).as(back.message()).isEqualTo(StepStatus.DONE);
      assertThat(world.inHaMaintenance(node)).isFalse();
      world.cluster.advance(Duration.ofSeconds(15));
    }
    assertThat(world.guests()).isEqualTo(before);
    assertThat(world.noout()).isFalse();
    assertThat(world.inventory().cluster().outOfService()).isEmpty();
    return out.size();
  }

  private static MaintainedCluster world(List<String> names, Random random, Path state) {
    var builder = MaintainedCluster.nodes(128, names.toArray(String[]::new));
    List<String> services = new ArrayList<>();
    boolean ha = random.nextBoolean();
    int vmid = 200;
    for (String node : names) {
      for (int i = random.nextInt(7); i > 0; i--, vmid++) {
        boolean vm = random.nextBoolean();
        boolean runs = random.nextInt(5) > 0;
        String name = List.of("web-", "db", "cache-").get(random.nextInt(3)) + i;
        int memory = MEMORY_MIB[random.nextInt(MEMORY_MIB.length)];
        String config =
            // Small disks, since each simulated second of copying costs calls.
            (vm ? vm(vmid, name, memory) : container(vmid, name, memory))
                    .replaceFirst("size=\\d+G", "size=1G")
                + (random.nextInt(8) > 0
                    ? ""
                    : vm ? "hostpci0: 0000:0" + i + ":00.0\n" : "mp0: /srv/data,mp=/data\n")
                + (random.nextBoolean() ? "onboot: 1\n" : "");
        builder.guest(vm ? Kind.QEMU : Kind.LXC, vmid, node, config, runs);
        if (ha && runs && random.nextInt(4) == 0) {
          services.add((vm ? "vm:" : "ct:") + vmid);
        }
      }
    }
    var world = new MaintainedCluster(builder, state);
    services.forEach(world::manage);
    Inventory seen = world.inventory();
    for (String node : names) {
      long committed = memory(seen, node).committed();
      long total =
          Math.max((long) NODE_GIB[random.nextInt(NODE_GIB.length)] << 30, committed + (2L << 30));
      world.cluster.change(all -> all.node(node).memory(total));
    }
    if (random.nextInt(4) == 0) {
      world.shell = NodeShell.none();
    }
    world.cluster.advance(Duration.ofSeconds(15));
    return world;
  }

  private static NodeMemory.Known memory(Inventory seen, String node) {
    return Objects.requireNonNull(NodeMemory.of(seen, node).known());
  }

  private void empty(MaintainedCluster world, String node, Random random)
      throws InterruptedException {
    StayingGuests chosen = StayingGuests.NONE;
    MaintenanceForecast forecast = world.emptying(node, chosen);
    Inventory before = forecast.inventory();
    for (Evacuation.GuestMove fate : forecast.guests().of(Evacuation.MoveMethod.UNDECIDED)) {
      chosen = chosen.and(fate.guest().vmid(), fate.guest().byHa() || random.nextBoolean());
    }
    forecast = chosen.equals(StayingGuests.NONE) ? forecast : world.emptying(node, chosen);
    if (random.nextBoolean()) {
      world.leaveNoSpareRoom(forecast);
    }
    StepResult result = world.run(forecast.plan());
    List<Integer> byHa = forecast.guests().vmids(fate -> fate.way() == Evacuation.MoveMethod.BY_HA);
    // HA may take room that was planned for others. Those then stay, and need a choice.
    if (result.status() != StepStatus.DONE && !byHa.isEmpty()) {
      world.cluster.advance(Duration.ofSeconds(15));
      for (Evacuation.GuestMove fate :
          world.emptying(node, chosen).guests().of(Evacuation.MoveMethod.UNDECIDED)) {
        chosen = chosen.and(fate.guest().vmid(), true);
      }
      result = world.empty(node, chosen);
    }
    assertThat(result.status()).as(result.message()).isEqualTo(StepStatus.DONE);
    world.cluster.advance(Duration.ofSeconds(15));

    Inventory after = world.inventory();
    // The guests of a single node have nowhere to go, so they are shut down without a choice.
    boolean single = after.nodes().size() == 1;
    for (ObservedGuest guest : after.guests().values()) {
      ObservedGuest was = Objects.requireNonNull(before.guest(guest.vmid()));
      assertThat(guest.running())
          .as(guest.subject())
          .isEqualTo(was.running() && !single && !chosen.shutDown().contains(guest.vmid()));
      if (guest.node().equals(node)) {
        if (was.running()) {
          stayed.incrementAndGet();
        }
        assertThat(guest.running())
            .as(guest.subject())
            .isEqualTo(chosen.running().contains(guest.vmid()));
        assertThat(world.guests().get(guest.vmid()))
            .doesNotContain(guest.byHa() ? "running" : "stopped onboot");
      } else if (!guest.node().equals(was.node())) {
        moved.incrementAndGet();
        assertThat(was.node()).isEqualTo(node);
        assertThat(after.cluster().outOfService()).doesNotContain(guest.node());
        NodeMemory.Known there = memory(after, guest.node());
        assertThat(
                byHa.contains(guest.vmid())
                    || there.holds(there.committed(), RailPolicy.defaults()))
            .as("%s is within the memory limit of %s", guest.subject(), guest.node())
            .isTrue();
      }
    }
  }
}
