package pivm.engine.report.plan;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.kinds.keep.ProxmoxChange;
import pivm.engine.kinds.keep.ProxmoxChange.Treatment;
import pivm.engine.kinds.keep.SensitiveChanges;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.manifest.Notes;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.Difference;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.FirewallDiff;
import pivm.engine.model.plan.Side;
import pivm.engine.report.LineWrapper;
import pivm.engine.report.OutputMedium;
import pivm.engine.report.PrintableText;
import pivm.proxmox.command.NodeCommand;

/**
 * Formats the changes in Proxmox that a plan leaves alone.
 *
 * @param written selects those that go into the manifests
 */
public record KeptText(
    List<ProxmoxChange> changes, Predicate<ProxmoxChange> written, OutputMedium screen) {
  private static final int WIDEST_NAME = 24;

  /** {@code 3 changes in Proxmox to keep, 1 to decide}. */
  public String headline() {
    long kept = changes.stream().filter(written).count();
    long open = changes.size() - kept;
    return CountedNouns.of(kept == 0 ? open : kept, "change")
        + " in Proxmox to "
        + (kept == 0 ? "review" : open == 0 ? "keep" : "keep, " + open + " to review");
  }

  /** Returns the sections, each after an empty line. */
  public String sections() {
    return section("Changed in Proxmox, to be written to the manifests", "←", written)
        + section(
            "Changed both in Proxmox and in the manifests",
            "!",
            one -> one.difference().side() == Side.BOTH)
        + section(
            "Different, and this folder doesn't know which side has changed",
            "?",
            one -> one.difference().side() == Side.UNKNOWN)
        + section(
            "Changed in Proxmox, and left as it is",
            "!",
            written.negate().and(one -> !one.isConflict()))
        + advice();
  }

  private String section(String title, String sign, Predicate<ProxmoxChange> belongs) {
    Map<Subject, List<ProxmoxChange>> objects =
        changes.stream()
            .filter(belongs)
            .collect(
                Collectors.groupingBy(
                    one -> one.difference().about(), LinkedHashMap::new, Collectors.toList()));
    if (objects.isEmpty()) {
      return "";
    }
    var text = new StringBuilder("\n" + screen.style().strong(title) + "\n");
    int width =
        objects.keySet().stream()
            .mapToInt(one -> name(one).length())
            .filter(length -> length <= WIDEST_NAME)
            .max()
            .orElse(0);
    String hanging = " ".repeat(width + 6);
    objects.forEach((about, own) -> {
      String name = name(about);
      fold(
          text,
          "  " + sign + " " + name + " ".repeat(Math.max(0, width - name.length()) + 2),
          hanging,
          own.stream().map(this::words).distinct().collect(Collectors.joining(", ")) + origin(own));
      Stream.concat(
              own.stream().map(ProxmoxChange::remark),
              own.stream()
                  .filter(one -> isLeft(one) && isDeletedGuest(one))
                  .map(one -> "to remove its entry: pivm guest forget " + one.name()))
          .filter(one -> !one.isEmpty())
          .distinct()
          .forEach(one ->
              fold(
                  text,
                  hanging,
                  hanging,
                  PrintableText.capitalized(one) + (one.contains("pivm ") ? "" : ".")));
    });
    return text.toString();
  }

  private void fold(StringBuilder text, String first, String hanging, String words) {
    String start = screen.style().signs(first);
    int room =
        screen.terminal()
            ? Math.max(WIDEST_NAME, screen.width() - start.length())
            : Integer.MAX_VALUE;
    for (String line : LineWrapper.fold(screen.style().signs(PrintableText.line(words)), room)) {
      text.append(start).append(line).append('\n');
      start = hanging;
    }
  }

  private static String name(Subject about) {
    return PrintableText.line(about.address().isGuest() ? about.name() : about.text());
  }

  private String words(ProxmoxChange change) {
    Difference one = change.difference();
    String guest =
        change.address().isGuest()
            ? (one.about().type().equals("lxc") ? " container " : " VM ") + change.name()
            : "";
    if (change.isNew()) {
      return change.isConflict() ? "only in Proxmox" : "new" + guest;
    }
    if (change.isDeleted()) {
      return change.isConflict()
          ? "only in the manifest"
          : "deleted" + guest + (written.test(change) ? ", so its entry is removed" : "");
    }
    if (change.key().equals(Notes.KEY) || change.remark().equals(SensitiveChanges.NOTES)) {
      return "notes";
    }
    var field = new FieldChange(one.field(), one.declared(), one.actual());
    return change.isConflict() && !FirewallDiff.has(field)
        ? "%s is %s in Proxmox and %s in the manifest"
            .formatted(
                one.field(),
                field.counted(Objects.requireNonNullElse(one.actual(), "unset")),
                field.counted(Objects.requireNonNullElse(one.declared(), "unset")))
        : FirewallDiff.has(field) ? field.text() : one.field() + " " + field.values();
  }

  /** Names a user only if all of an object's changes are theirs. */
  private String origin(List<ProxmoxChange> own) {
    List<String> words = new ArrayList<>();
    boolean exact = own.stream().allMatch(one -> one.origin().exact());
    own.stream()
        .flatMap(one -> Stream.ofNullable(one.origin().time()))
        .max(exact ? Comparator.naturalOrder() : Comparator.reverseOrder())
        .ifPresent(time -> words.add((exact ? "" : "after ") + screen.dates().since(time)));
    String user = own.getFirst().origin().user();
    if (user != null && own.stream().allMatch(one -> user.equals(one.origin().user()))) {
      words.add(user);
    }
    return words.isEmpty() ? "" : " (" + String.join(", ", words) + ")";
  }

  private boolean isLeft(ProxmoxChange change) {
    return !written.test(change)
        && change.treatment() != Treatment.LEAVE
        && !(change.isConflict() && change.treatment() == Treatment.KEEP);
  }

  private static boolean isDeletedGuest(ProxmoxChange change) {
    return change.isDeleted() && change.address().isGuest();
  }

  /** Returns the changes that an import by name would keep. */
  public List<ProxmoxChange> byName() {
    return changes.stream().filter(one -> isLeft(one) && !isDeletedGuest(one)).toList();
  }

  private String advice() {
    String names =
        byName().stream()
            .map(one -> NodeCommand.quoted(one.name()))
            .distinct()
            .collect(Collectors.joining(" "));
    return names.isEmpty() ? "" : "  To keep that: pivm import " + PrintableText.line(names) + "\n";
  }
}
