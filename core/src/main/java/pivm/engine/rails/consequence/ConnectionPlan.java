package pivm.engine.rails.consequence;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.Addresses;
import pivm.engine.model.firewall.NumberSet;
import pivm.engine.model.firewall.Services;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.plan.Step;
import pivm.engine.model.reach.ClusterNetwork;
import pivm.engine.model.reach.ConnectionChange.End;
import pivm.engine.model.reach.ConnectionWords;
import pivm.engine.model.reach.Party;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.consequence.Consequence.Approval;
import pivm.engine.rails.consequence.Consequence.Detail;
import pivm.engine.rails.consequence.Consequence.Direction;
import pivm.engine.rails.consequence.Consequence.Refusal;
import pivm.engine.rails.consequence.Consequence.Topic;
import pivm.proxmox.json.Json;

/** The networks before and after some steps. */
record ConnectionPlan(
    ReviewRequest request,
    List<Step> steps,
    ClusterNetwork before,
    ClusterNetwork after,
    ConnectionWords words) {

  ConnectionPlan(
      ReviewRequest request, List<Step> steps, ClusterNetwork before, ClusterNetwork after) {
    this(request, steps, before, after, new ConnectionWords(after));
  }

  /** Returns a line of the section about connections between two ends. */
  Consequence line(
      End from,
      End to,
      NumberSet services,
      Direction direction,
      String finding,
      @Nullable Approval approval,
      @Nullable Refusal refusal) {
    return line(words.of(from, to), from, to, services, direction, finding, approval, refusal);
  }

  /** Variant with other words for the ends. */
  Consequence line(
      String ends,
      End from,
      End to,
      NumberSet services,
      Direction direction,
      String finding,
      @Nullable Approval approval,
      @Nullable Refusal refusal) {
    List<Address> involved = new ArrayList<>();
    for (End end : List.of(from, to)) {
      // What opens for the internet doesn't depend on the hosts that gain the same.
      (end.hasInternet() ? List.<Subject>of() : end.hosts())
          .forEach(one -> involved.add(one.address()));
    }
    Json.Obj data =
        Json.object()
            .put("from", json(from))
            .put("to", json(to))
            .put("services", Services.text(services))
            .build();
    return new Consequence(
        Subject.plain(ends),
        Topic.CONNECTION,
        direction,
        finding,
        0,
        approval,
        new Detail(involved, data, refusal, services));
  }

  /** Returns a line that isn't about particular connections. */
  static Consequence remark(
      Subject about, Direction direction, String finding, @Nullable Approval approval) {
    return new Consequence(
        about,
        Topic.CONNECTION,
        direction,
        finding,
        0,
        approval,
        new Detail(List.of(about.address()), Json.object().build(), null));
  }

  private static Json.Obj json(End end) {
    return Json.object()
        .put("guests", Json.array(end.vmids(), Json::of))
        .put("nodes", Json.texts(end.nodes()))
        .put("internet", end.hasInternet())
        .put(
            "addresses", Json.texts(end.hasInternet() ? List.of() : Addresses.texts(end.outside())))
        .putIfPresent("card", end.card().isEmpty() ? null : end.card())
        .build();
  }

  /** Returns what an approval of some connections covers. */
  static String facts(End from, End to, NumberSet services) {
    return facts(from) + " " + facts(to) + " " + services.pieces();
  }

  private static String facts(End end) {
    return end.hasInternet()
        ? Party.INTERNET
        : end.hosts().stream().map(one -> one.address().id()).toList()
            + end.card()
            + Addresses.texts(end.outside());
  }

  /** Returns the hosts of an end in JSON, and one word for all other addresses. */
  static Set<String> parties(Json.Obj end) {
    Set<String> parties = new HashSet<>();
    if (!end.flag("internet")) {
      Stream.of("guests", "nodes")
          .flatMap(key -> end.list(key).stream())
          .forEach(one -> parties.add(one.toString()));
    }
    if (end.flag("internet") || !end.list("addresses").isEmpty()) {
      parties.add(Party.INTERNET);
    }
    return parties;
  }
}
