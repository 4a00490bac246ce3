package pivm.cli.laws;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.proxmox.json.Json;
import pivm.server.service.GuestView;
import pivm.server.socket.Asker;

/** Law 4: all commands name the same side: manifest, proxmox, both or unknown. */
final class Sides {
  /** The fields of a guest that all front ends spell alike. */
  private static final String PLAIN_FIELD = "memory|swap|cores|cpuunits|description";

  private final Scene scene;
  private final ShownPlan plan;
  private final ShownPlan apply;
  private final String drift;

  private Sides(Scene scene) {
    this.scene = scene;
    plan = ShownPlan.in(scene.pivm(List.of("plan", "--json")));
    apply = ShownPlan.in(scene.pivm(List.of("apply", "--json")));
    drift = scene.pivm(List.of("drift")).out();
  }

  /** Every command must name this side for an object's field. */
  static List<Breach> named(Scene scene, String name, String field, String side) {
    return new Sides(scene).judge(name, field, Set.of(side));
  }

  /** Every command must agree with the plan's JSON. */
  static List<Breach> agree(Scene scene) {
    var sides = new Sides(scene);
    List<Breach> breaches = new ArrayList<>();
    for (Json.Obj one : sides.plan.list("differences")) {
      String name = one.text("subject", "");
      String field = one.text("field", "");
      breaches.addAll(sides.judge(name, field, inJson(sides.plan, name, field)));
    }
    return breaches;
  }

  private List<Breach> judge(String name, String field, Set<String> expected) {
    var answers = new TreeMap<String, Set<String>>();
    answers.put("plan --json", inJson(plan, name, field));
    // It has no table if only values differ that PIVM never changes.
    if (!drift.contains("which PIVM doesn't change")) {
      answers.put("drift", inDrift(name, field));
    }
    // A plain apply leaves the network out.
    if (!inJson(apply, name, field).isEmpty()) {
      answers.put("apply --json", inJson(apply, name, field));
    }
    String subjects =
        plan.list("differences").stream()
            .map(one -> one.text("subject", ""))
            .collect(Collectors.joining("\n"));
    if (field.matches(PLAIN_FIELD) && scene.testbed instanceof SimulatedTestbed) {
      Words.all("(?m)^(?=.*" + Pattern.quote(name) + ")(?:lxc|vm) (\\d+)", subjects).stream()
          .map(Integer::valueOf)
          .findFirst()
          .ifPresent(vmid -> {
            answers.put("the tool", inTool(vmid, field));
            answers.put("the page", onPage(vmid, field));
          });
    }
    // The parts of one field can have different sides, which a table may sum up.
    return answers.entrySet().stream()
        .filter(one -> expected.size() == 1 && !one.getValue().equals(expected))
        .map(one ->
            Law.ONE_VERDICT.broken(
                "%s names the side %s instead of %s: %s %s"
                    .formatted(one.getKey(), one.getValue(), expected, name, field)))
        .toList();
  }

  /** Returns the sides of a field and its parts. */
  static Set<String> inJson(ShownPlan plan, String name, String field) {
    return plan.list("differences").stream()
        .filter(one -> Words.has(one.text("subject", ""), name))
        .filter(one -> (one.text("field") + ".").startsWith(field + "."))
        .map(one -> one.text("side", ""))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns each difference's side, by its field and its object, whose name may change. */
  static Map<String, String> all(ShownPlan plan) {
    var sides = new TreeMap<String, String>();
    plan.list("differences")
        .forEach(one ->
            sides.put(
                Stream.of("kind", "node", "id", "field")
                    .map(key -> one.text(key, ""))
                    .collect(Collectors.joining("/")),
                one.text("side", "")));
    return sides;
  }

  private Set<String> inTool(int vmid, String field) {
    String answer =
        OtherFrontEnds.tool(scene, "show_guest", Json.object().put("vmid", vmid).build());
    return orUnknown(
        Words.all(field + " [^(\\n]*(?:\\([^)]*\\) )*\\(changed in (\\w+)", answer).stream());
  }

  private Set<String> onPage(int vmid, String field) {
    return orUnknown(
        OtherFrontEnds.page(
                scene, (page, root) -> new Asker(page, root).ask(GuestView.class, vmid).fields())
            .stream()
            .filter(one -> one.name().equals(field))
            .map(one -> Objects.requireNonNullElse(one.changedIn(), "unknown")));
  }

  private static Set<String> orUnknown(Stream<String> sides) {
    return Set.of(sides.findFirst().orElse("unknown").toLowerCase(Locale.ROOT));
  }

  private Set<String> inDrift(String name, String field) {
    String cell = field.equals("state") ? "" : "  " + Pattern.quote(field) + "[ .\\[]";
    return Words.all(
            "(?m)^.*"
                + Pattern.quote(name)
                + ".*"
                + cell
                + ".*  (manifest|Proxmox|both|unknown)(?:  |$)",
            drift)
        .stream()
        .map(word -> word.toLowerCase(Locale.ROOT))
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
