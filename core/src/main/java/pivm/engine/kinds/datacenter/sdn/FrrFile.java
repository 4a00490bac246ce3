package pivm.engine.kinds.datacenter.sdn;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.plan.CountedNouns;
import pivm.proxmox.ApiCall;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/**
 * Protects hand-written routing. Once SDN has a controller or a fabric, or frr.conf.local exists,
 * each apply overwrites frr.conf on every node (pve-network, {@code generate_frr_config} in
 * SDN.pm).
 */
public final class FrrFile {
  private static final String FILE = "/etc/frr/frr.conf";

  /**
   * The lines that route nothing: those of the package's file, and those that Proxmox always
   * writes.
   */
  private static final Pattern PLAIN =
      Pattern.compile(
          "|[!#].*|end|exit.*|line vty|(frr|hostname|log|service|no ip(v6)? forwarding)( .*)?");

  /** Proxmox renumbers a route map's entries ({@code append_local_config} in SDN/Frr.pm). */
  private static final Pattern NUMBERED = Pattern.compile("^(route-map .+ (?:permit|deny)) \\d+$");

  private FrrFile() {}

  /**
   * Returns the difference between a node's files and SDN's configuration; null before Proxmox VE
   * 9.2.
   */
  public static @Nullable String dryRun(String node, Function<ApiCall, Json> proxmox) {
    try {
      return proxmox
          .apply(ApiCall.get("/cluster/sdn/dry-run").with("node", node))
          .asObject()
          .text("frr-diff", "");
    } catch (ProxmoxException.Refused refused) {
      if (refused.status() == 501) {
        return null;
      }
      throw refused;
    }
  }

  /**
   * Nothing is pending during a review, so a line that the dry run removes isn't one of Proxmox's.
   */
  static void review(ClusterCollection row, ObjectFacts facts, ObjectReview review) {
    List<ClusterCollection> routing = List.of(SdnRows.CONTROLLERS, SdnRows.FABRICS);
    boolean generated = routing.stream().anyMatch(one -> !facts.reader().values(one).isEmpty());
    boolean first = !generated && routing.contains(row);
    Inventory inventory = facts.inventory();
    // Without Sys.Audit, the transaction is blocked anyway.
    List<String> nodes =
        inventory.nodes().keySet().stream()
            .filter(node ->
                inventory.online(node) && inventory.rights().has("/nodes/" + node, "Sys.Audit"))
            .toList();
    var diffs = new HashMap<String, String>();
    for (String node : nodes) {
      String diff = dryRun(node, facts.reader()::call);
      if (diff != null) {
        diffs.put(node, diff);
      }
    }
    // Added lines come from frr.conf.local. If the node that receives the call has that file, all
    // nodes regenerate theirs (running_config_has_frr in SDN.pm).
    boolean regenerates =
        generated || diffs.values().stream().anyMatch(diff -> !lines(diff, '+').isEmpty());
    for (String node : nodes) {
      String diff = diffs.get(node);
      if (diff == null) {
        if (first) {
          review
              .risks()
              .add(
                  ObjectOperation.Risk.wide("overwrites any hand-written " + FILE + " on " + node));
        }
        continue;
      }
      Set<String> lost = lines(diff, '-');
      lost.removeAll(lines(diff, '+'));
      if (!lost.isEmpty() && first) {
        review.block(
            "Proxmox would overwrite the hand-written routing in "
                + FILE
                + " on "
                + node
                + "; first copy it to "
                + FILE
                + ".local on each node. Proxmox drops some lines from that file, such as a top-level"
                + " ip route or ip nht; if this stays blocked, set those up elsewhere and remove them");
        return;
      } else if (!lost.isEmpty() && regenerates) {
        // The lines aren't quoted, because they may hold passwords.
        review
            .risks()
            .add(
                ObjectOperation.Risk.wide(
                    "deletes "
                        + CountedNouns.of(lost.size(), "line")
                        + " from "
                        + FILE
                        + " on "
                        + node));
      }
    }
  }

  private static Set<String> lines(String diff, char sign) {
    return diff.lines()
        .filter(
            line -> line.indexOf(sign) == 0 && !line.startsWith("--- ") && !line.startsWith("+++ "))
        .map(line -> line.substring(1).strip())
        .map(line -> NUMBERED.matcher(line).replaceFirst("$1"))
        .filter(line -> !PLAIN.matcher(line).matches())
        .collect(Collectors.toCollection(HashSet::new));
  }
}
