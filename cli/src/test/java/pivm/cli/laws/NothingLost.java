package pivm.cli.laws;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import pivm.cli.laws.Dump.Difference;

/**
 * Law 3: no edit or manual change is lost unsaid. This judge knows from the walk who has changed
 * what.
 */
final class NothingLost {
  private final List<Difference> manual = new ArrayList<>();
  private final Set<String> edits = new HashSet<>();
  private final Set<String> replaced = new HashSet<>();

  /** Volumes follow their guests, and {@code node_policy} decides about nodes. */
  void changedInProxmox(List<Difference> changes) {
    changes.stream()
        .filter(one -> !one.item().kind().matches("volumes|systems|mounts|replication-jobs"))
        .filter(one -> !one.field().matches("node|unused\\d+|snapshot\\..*"))
        .filter(one -> !(one.field().startsWith("pending.") && one.isLoss()))
        .forEach(manual::add);
  }

  /** Notes an unapplied edit by its value, which the manifests have nowhere else. */
  void edited(String value) {
    edits.add(value);
  }

  void replaced(String vmid) {
    replaced.add(vmid);
  }

  /** The walk itself has written the manifests. */
  void forget() {
    manual.clear();
    edits.clear();
  }

  /** Forgets what a command of PIVM asks to change. */
  void requested(String command) {
    boolean whole = command.matches(".*\\b((?<!firewall )add|remove|forget|absent)\\b.*");
    manual.removeIf(one ->
        (whole && Words.has(command, one.item().id()))
            || (!one.isWhole() && Words.says(command, words(field(one)))));
    if (command.matches(".*(guest (remove|forget)|startup=|state=absent).*")) {
      edits.clear();
    }
    replaced.removeIf(vmid ->
        Words.has(command, vmid) && command.matches(".*\\b(import|forget|restore|recreate) .*"));
  }

  private static String words(String field) {
    return switch (field) {
      case "power", "ha" -> "state=|ha=";
      case "name" -> "hostname";
      default -> Pattern.quote(field.replaceFirst("\\..*", ""));
    };
  }

  private static String field(Difference change) {
    return change.field().replaceFirst("^pending\\.", "");
  }

  /**
   * Judges a run. Those that don't apply manifests were asked for what they do, and fall to law 1.
   *
   * <p>A folder that reverts may do so, provided that it names the manual change.
   */
  List<Breach> judge(Run run, Scene scene) {
    boolean reverts = !scene.keeps() && !scene.followsGit();
    manual.removeIf(one -> !isInPlace(one, run.before()));
    List<Breach> breaches = new ArrayList<>();
    boolean onlyEdit = run.command().contains("--apply");
    if (onlyEdit || run.command().contains("apply")) {
      for (Difference change : manual) {
        Set<String> sides = Sides.inJson(run.plan(), change.item().id(), field(change));
        // With git, the plan is that of a checkout which hasn't seen each commit agree.
        if (sides.equals(Set.of("manifest")) && !scene.followsGit()) {
          breaches.add(Law.ONE_VERDICT.broken("a manual change is called an edit: " + change));
        }
        boolean said = Words.says(run.text(), "changed in Proxmox") || sides.contains("unknown");
        if (!isInPlace(change, run.after())
            && !run.plan().destroyed().contains(change.item().id())
            && !(reverts && !onlyEdit && said)) {
          breaches.add(Law.NOT_OURS_STAYS.broken("a manual change is lost: " + change));
        }
      }
      run.differences().stream()
          .filter(one -> one.item().isGuest() && replaced.contains(one.item().id()))
          .forEach(one ->
              breaches.add(Law.NOT_OURS_STAYS.broken("a replaced guest is changed: " + one)));
    }
    manual.removeIf(one -> !isInPlace(one, run.after()));
    edits.removeIf(
        value -> run.changedAnything() && Words.has(run.plan().list("steps").toString(), value));
    return breaches;
  }

  /** Returns the unapplied edits that the manifests no longer have. */
  List<Breach> judge(Map<String, String> manifests) {
    return edits.stream()
        .filter(value -> manifests.values().stream().noneMatch(text -> Words.has(text, value)))
        .map(value -> Law.NOT_OURS_STAYS.broken("an unapplied edit is lost: " + value))
        .toList();
  }

  /** True if the value, or the one that is pending, has the parts that the change gave it. */
  private static boolean isInPlace(Difference change, Dump dump) {
    if (change.isWhole()) {
      return dump.items().containsKey(change.item()) != change.isLoss();
    }
    String now =
        dump.fields(change.item())
            .getOrDefault("pending." + field(change), dump.value(change.item(), field(change)));
    List<String> added = parts(change.to());
    if (added.isEmpty()) {
      return parts(now).isEmpty();
    }
    added.removeAll(parts(change.from()));
    return parts(now).containsAll(added);
  }

  /** A move renames volumes, so they are left out. */
  private static List<String> parts(String value) {
    var parts = new ArrayList<>(List.of(value.split("[,;] ?", -1)));
    parts.removeIf(part -> part.matches("|deleted|.*-disk-\\d.*"));
    return parts;
  }
}
