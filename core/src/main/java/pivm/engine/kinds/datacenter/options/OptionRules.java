package pivm.engine.kinds.datacenter.options;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.CollectionRules;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.kinds.network.NodeNetwork;
import pivm.engine.model.manifest.Setting;
import pivm.proxmox.InterfaceEntry;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.Subnet;
import pivm.proxmox.json.Json;

/** Asks before an option makes the cluster less safe or less available. */
final class OptionRules implements CollectionRules {
  /** From the strictest to the most open. */
  private static final List<String> TAG_ACCESS = List.of("none", "list", "existing", "free");

  /** A part of an option before and after a change. */
  private record Part(String from, String to) {
    static Part of(ObjectDifference change, String option, String part, String unset) {
      return new Part(
          CollectionField.parts(change.before().getOrDefault(option, "")).getOrDefault(part, unset),
          CollectionField.parts(change.after().getOrDefault(option, "")).getOrDefault(part, unset));
    }

    boolean changes() {
      return !from.equals(to);
    }

    boolean becomes(String value) {
      return changes() && to.equals(value);
    }
  }

  @Override
  public List<String> faults(DesiredObject entry) {
    return entry.settings().get(ProxyLogin.FIELD) instanceof Setting.Secret
            && entry.value(ProxyLogin.PROXY) == null
        ? List.of(
            ProxyLogin.FIELD
                + " needs "
                + ProxyLogin.PROXY
                + "; declare both, or remove both with: pivm datacenter-options set http_proxy= http_proxy_login=")
        : List.of();
  }

  @Override
  public void review(ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    transfers("migration", change, facts, review);
    transfers("replication", change, facts, review);
    availability(change, review);
    access(change, review);
    proxy(change, review);
  }

  private static void transfers(
      String option, ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    if (Part.of(change, option, "type", "secure").becomes("insecure")) {
      review.risk("send guests' data unencrypted during {}", option);
    }
    Part network = Part.of(change, option, "network", "");
    Subnet subnet = network.changes() ? Subnet.parse(network.to()) : null;
    if (subnet == null) {
      return;
    }
    for (String node : facts.inventory().nodes().keySet()) {
      Json interfaces =
          facts.inventory().online(node) ? facts.find(InterfaceEntry.call(node)) : null;
      if (interfaces == null
          || NodeNetwork.of(interfaces, null).addresses().stream().noneMatch(subnet::holds)) {
        review.risk("use a " + option + " network in which no address of {} is known", node);
      }
    }
  }

  /** The scheduler {@code basic} never rebalances. Other criteria may call for other moves. */
  private static boolean rebalancesAnew(ObjectDifference change) {
    Part enabled = Part.of(change, "crs", "ha-auto-rebalance", "0");
    Part scheduler = Part.of(change, "crs", "ha", "basic");
    boolean tuned =
        Stream.of("threshold", "margin", "method", "hold-duration")
            .anyMatch(part -> Part.of(change, "crs", "ha-auto-rebalance-" + part, "").changes());
    return BooleanText.isOn(enabled.to())
        && (!BooleanText.isOn(enabled.from())
            || (!scheduler.to().equals("basic") && (scheduler.changes() || tuned)));
  }

  private static void availability(ObjectDifference change, ObjectReview review) {
    if (change.changes("fencing")) {
      review.risk(
          "make HA rely on {} to fence a lost node",
          change
              .after()
              .getOrDefault("fencing", "watchdog")
              .replace("both", "watchdog and hardware"));
    }
    Part shutdown = Part.of(change, "ha", "shutdown_policy", "conditional");
    if (shutdown.becomes("freeze") || (shutdown.changes() && shutdown.from().equals("migrate"))) {
      review.risk("stop {} when their node shuts down, instead of moving them", "HA guests");
    }
    if (rebalancesAnew(change)) {
      review.risk("let Proxmox migrate {} at any time", "HA guests");
    }
  }

  /**
   * Without a setting, keys are registered for the address in the browser, so a first one can lock
   * users out too.
   */
  private static void access(ObjectDifference change, ObjectReview review) {
    Stream.of("webauthn", "u2f")
        .filter(change::changes)
        .forEach(option -> review.risk("possibly lock out the users of {} keys", option));
    Set<String> released = CollectionField.words(change.before().get("registered-tags"));
    released.removeAll(CollectionField.words(change.after().get("registered-tags")));
    released.forEach(
        tag -> review.risk("no longer reserve {} for administrators", "the tag " + tag));
    Part allowed = Part.of(change, "user-tag-access", "user-allow", "free");
    if (TAG_ACCESS.indexOf(allowed.to()) > TAG_ACCESS.indexOf(allowed.from())) {
      review.risk("let users set {}", "more tags");
    }
  }

  private static void proxy(ObjectDifference change, ObjectReview review) {
    String proxy = change.after().get(ProxyLogin.PROXY);
    if (proxy == null && change.written().get(ProxyLogin.FIELD) instanceof Setting.Secret) {
      review.block(ProxyLogin.FIELD + " needs " + ProxyLogin.PROXY + ", which isn't set");
    }
    if (!change.changes(ProxyLogin.PROXY)) {
      return;
    }
    if (change.before().containsKey(ProxyLogin.FIELD) && !change.changes(ProxyLogin.FIELD)) {
      review.block(
          "the proxy's credentials would be lost; declare "
              + ProxyLogin.FIELD
              + " as a secret, or as null");
    }
    review.risk(
        "make downloads and webhooks use {}", Objects.requireNonNullElse(proxy, "no proxy"));
  }
}
