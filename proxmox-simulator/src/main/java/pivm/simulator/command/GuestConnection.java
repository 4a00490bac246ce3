package pivm.simulator.command;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.config.Kind;
import pivm.simulator.json.Doc;
import pivm.simulator.state.Guest;

/**
 * Simulates a connection from a node to a guest. There is no real network; the guest's services
 * determine which ports are open.
 */
record GuestConnection(Caller caller) {

  /**
   * @param words {@code ADDRESS PORT PATH}; with a path, prints the web server's status
   */
  int run(List<String> words, Terminal terminal) {
    String address = words.getFirst();
    for (Guest guest : caller.with(cluster -> List.copyOf(cluster.guests()))) {
      if (guest.isRunning() && has(guest, address)) {
        int port = Integer.parseInt(words.get(1));
        if (!caller.with(_ -> guest.system().listens(port))) {
          return refused("Connection refused", words, terminal);
        }
        awaitWarmUp(guest);
        terminal.out(words.get(2).isEmpty() ? "" : "200\n");
        return 0;
      }
    }
    return refused("No route to host", words, terminal);
  }

  private void awaitWarmUp(Guest guest) {
    long ready =
        caller.with(cluster -> {
          long at =
              guest.startedMillis() + cluster.tasks().paced(guest.system().warmUp()).toMillis();
          if (at > cluster.time().millis()) {
            // A manual clock only advances to events.
            cluster.time().after(Duration.ofMillis(at - cluster.time().millis()), () -> {});
          }
          return at;
        });
    while (caller.with(cluster -> cluster.time().millis() < ready)
        && !Thread.currentThread().isInterrupted()) {
      caller.pause();
    }
  }

  private static int refused(String why, List<String> words, Terminal terminal) {
    terminal.err(
        "pivm-reach: line 4: /dev/tcp/" + words.get(0) + "/" + words.get(1) + ": " + why + "\n");
    return 1;
  }

  private boolean has(Guest guest, String address) {
    boolean vm = guest.kind() == Kind.QEMU;
    String path =
        "/nodes/"
            + guest.node()
            + (vm ? "/qemu/" : "/lxc/")
            + guest.vmid()
            + (vm ? "/agent/network-get-interfaces" : "/interfaces");
    SimResponse answer = caller.ask("GET", path, Map.of());
    Object cards = answer.data() instanceof Doc object ? object.get("result") : answer.data();
    return answer.isOk() && cards instanceof Iterable<?> all && anyHas(all, address);
  }

  private static boolean anyHas(Iterable<?> cards, String address) {
    for (Object card : cards) {
      if (card instanceof Doc one && one.get("ip-addresses") instanceof Iterable<?> addresses) {
        for (Object known : addresses) {
          if (known instanceof Doc form && address.equals(form.text("ip-address"))) {
            return true;
          }
        }
      }
    }
    return false;
  }
}
