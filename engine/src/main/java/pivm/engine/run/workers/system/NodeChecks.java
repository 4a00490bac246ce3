package pivm.engine.run.workers.system;

import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.observe.ParallelReads;
import pivm.engine.run.work.WorkContext;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.ApiCall;
import pivm.proxmox.ClusterStatus;
import pivm.proxmox.ProxmoxException;

/**
 * What a change to a node's system must not break.
 *
 * @param onNode true if PIVM needs no login itself. A single node then logs in to itself
 */
record NodeChecks(StateScript script, String node, boolean onNode, WorkContext context) {
  private static final String FAILED = " has failed";

  /** Returns what is broken now. */
  Set<String> troubles() throws InterruptedException {
    var found = new LinkedHashSet<String>();
    try {
      script.failedUnits(node).stream()
          .filter(unit -> !unit.matches("(pivm-|session-|run-|user@).*"))
          .forEach(unit -> found.add(unit + FAILED));
    } catch (IOException refused) {
      found.add("PIVM can't log in to it anew");
      context.log(String.valueOf(refused.getMessage()));
    }
    try {
      ClusterStatus status = ClusterStatus.read(context.proxmox());
      status.members().stream()
          .filter(one -> !one.online())
          .forEach(one -> found.add(one.name() + " has left the cluster"));
      List<ClusterStatus.Member> others =
          status.online().stream()
              .filter(one -> !one.name().equals(node) || (onNode && status.online().size() == 1))
              .toList();
      status.online().stream()
          .filter(one -> one.name().equals(node))
          .forEach(own ->
              ParallelReads.mapSlow(
                      others, other -> Stream.concat(login(other, own), login(own, other)).toList())
                  .forEach(found::addAll));
      context.proxmox().call(ApiCall.get("/nodes/" + node + "/version"));
    } catch (ProxmoxException away) {
      found.add("Proxmox's API doesn't answer");
    }
    return found;
  }

  private Stream<String> login(ClusterStatus.Member from, ClusterStatus.Member to) {
    try {
      List<String> works = script.logins(from.name(), to);
      return works.contains("tunnel")
          ? Stream.empty()
          : Stream.of(
              from.name()
                  + (works.isEmpty() ? " can't log in to " : " can't open a migration's tunnel to ")
                  + to.name());
    } catch (IOException away) {
      return Stream.of("PIVM doesn't reach " + from.name());
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      return Stream.of("the checks were interrupted");
    }
  }

  /**
   * Returns what is newly broken; null if nothing is. It only tries twice, because failed logins
   * get a node banned.
   */
  @Nullable String since(Set<String> before) throws InterruptedException {
    if (before.containsAll(troubles())) {
      return null;
    }
    context.pause(Duration.ofSeconds(5));
    Set<String> now = troubles();
    now.removeAll(before);
    return now.isEmpty() ? null : SpelledNumbers.list(now);
  }

  /**
   * Returns what keeps PIVM or other nodes out; null if nothing does. Without an earlier reading, a
   * failed unit says nothing.
   */
  @Nullable String lockOut() throws InterruptedException {
    List<String> now = withoutUnits(troubles());
    return now.isEmpty() ? null : SpelledNumbers.list(now);
  }

  static List<String> withoutUnits(Set<String> troubles) {
    return troubles.stream().filter(one -> !one.endsWith(FAILED)).toList();
  }
}
