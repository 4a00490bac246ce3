package pivm.engine.plan.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.observe.Observer;
import pivm.engine.testing.SimulatedProxmox;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.config.Kind;

class BackgroundObservationTest {
  private final SimulatedCluster cluster =
      Manager.cluster()
          .guest(Kind.QEMU, 100, "pve-01", "name: a\nmemory: 1024\n", true)
          .guest(Kind.QEMU, 101, "pve-02", "name: b\nmemory: 1024\n", true)
          .build();
  private final SimulatedProxmox proxmox = new SimulatedProxmox(cluster, Manager.TOKEN);
  private final AtomicInteger lists = new AtomicInteger();
  private final Observer observer =
      Observer.over(
          new Way(call -> {
            if (call.path().equals("/cluster/resources")) {
              lists.incrementAndGet();
            }
            return proxmox.answer(call);
          }));

  private record Way(Function<ApiCall, Response> answers) implements Proxmox {
    @Override
    public Response answer(ApiCall call) {
      return answers.apply(call);
    }

    @Override
    public void close() {}
  }

  @Test
  void whatWasForeseenIsReadOnce() throws InterruptedException {
    try (BackgroundObservation look = BackgroundObservation.begin(observer, vmids(100, 101))) {
      assertThat(config(look, 100)).isNotNull();
    }
    assertThat(lists).hasValue(1);
  }

  @Test
  void aGuestThatWasNotForeseenHasTheClusterReadAgain() throws InterruptedException {
    try (BackgroundObservation look = BackgroundObservation.begin(observer, vmids(100))) {
      assertThat(config(look, 101)).isNotNull();
    }
    assertThat(lists).hasValueBetween(1, 2);
  }

  @Test
  void aFailureIsMetByWhoWaits() throws InterruptedException {
    var broken =
        new Way(call -> {
          throw new ProxmoxException.Unreachable(call, "no route", false, null);
        });
    try (BackgroundObservation look =
        BackgroundObservation.begin(Observer.over(broken), vmids(100))) {
      assertThatThrownBy(() -> look.of(vmids(100)))
          .isInstanceOf(ProxmoxException.Unreachable.class);
    }
  }

  private static @Nullable Object config(BackgroundObservation look, int vmid)
      throws InterruptedException {
    ObservedGuest guest = look.of(vmids(vmid)).inventory().guest(vmid);
    return guest == null ? null : guest.config();
  }

  private static SortedSet<Integer> vmids(Integer... vmids) {
    return Collections.unmodifiableSortedSet(new TreeSet<>(List.of(vmids)));
  }
}
