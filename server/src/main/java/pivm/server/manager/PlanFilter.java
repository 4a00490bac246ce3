package pivm.server.manager;

import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import pivm.engine.kinds.collection.ClusterCollections;
import pivm.engine.manager.pipeline.PlanningResult;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.plan.Plan;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.review.Rails;
import pivm.engine.report.ConsequenceLine;
import pivm.engine.report.PlanGroup;

/**
 * Filters a plan according to the user's permissions. Every view of a plan passes through this
 * filter, so neither the changes nor the messages mention guests that the user may not see.
 */
final class PlanFilter {
  private static final String OTHER = "another guest";

  /**
   * Matches {@code lxc 104 db-01}, {@code /vms/104}, {@code 104/create}, and words that may be
   * names.
   */
  private static final Pattern WORD =
      Pattern.compile(
          "(?:vm|lxc|guest|VMID) (?<vmid>\\d{3,9})(?: (?<name>[\\p{L}\\d][\\p{L}\\d._-]*))?"
              + "|(?:/vms/)?(?<path>\\d{3,9})(?:/[a-z-]+)?(?![\\p{L}\\d._-])"
              + "|[\\p{L}\\d](?:[\\p{L}\\d._-]*[\\p{L}\\d])?");

  private final AccessRights rights;
  private final Set<Integer> hidden = new HashSet<>();
  private final Set<String> names = new HashSet<>();
  private final boolean allObjects;

  PlanFilter(PlanningResult plan, AccessRights rights) {
    this.rights = rights;
    this.allObjects =
        rights.everything() || plan.plan().withoutObjects(this::hides).equals(plan.plan());
    if (!rights.everything()) {
      Set<String> known = new HashSet<>();
      plan.inventory().guests().values().forEach(guest -> note(guest.vmid(), guest.name(), known));
      for (DesiredGuest entry : plan.desired().guests()) {
        note(entry.vmid(), Objects.requireNonNullElse(entry.hostname(), ""), known);
      }
      names.removeAll(known);
      names.remove("");
    }
  }

  private void note(int vmid, String name, Set<String> known) {
    if (sees(vmid)) {
      known.add(name);
    } else {
      hidden.add(vmid);
      names.add(name);
    }
  }

  /** True if the user may see every guest, and every other object of the plan. */
  boolean seesAll() {
    return hidden.isEmpty() && allObjects;
  }

  boolean sees(int vmid) {
    return GuestOverview.sees(rights, vmid);
  }

  /** Returns the plan, omitting any guests and other objects that are hidden from the user. */
  PlanningResult of(PlanningResult unfiltered) {
    PlanningResult guests = unfiltered.without(List.of(), hidden);
    Plan plan = guests.request().plan();
    Plan visible = plan.withoutObjects(this::hides);
    if (visible.equals(plan)) {
      return guests;
    }
    ReviewRequest rest = guests.request().withPlan(visible);
    return guests.withReview(rest, Rails.review(rest));
  }

  /**
   * True if the object is a storage, pool or other datacenter object and the user may not see it.
   */
  private boolean hides(Address address) {
    return ClusterCollections.ALL.stream()
        .anyMatch(row ->
            row.contains(address)
                && !(address.id().isEmpty() ? row.toSee() : row.toSee(address.id())).holds(rights));
  }

  /** Filters the groups of a plan, including all of their text. */
  List<PlanGroup> of(List<PlanGroup> groups) {
    return groups.stream()
        .map(group ->
            new PlanGroup(
                group.category(),
                group.lines().stream()
                    .filter(line -> line.vmids().stream().allMatch(this::sees))
                    .map(this::of)
                    .toList()))
        .filter(group -> !group.lines().isEmpty())
        .toList();
  }

  /** Returns the consequences for the guests that the user may see. */
  List<ConsequenceLine> consequences(PlanningResult planned) {
    return ConsequenceLine.of(planned.reviewed().consequences(), this::sees).stream()
        .map(line -> new ConsequenceLine(line.direction(), line.names(), text(line.text())))
        .toList();
  }

  /** Returns the line with the note added, unless the note is empty. */
  PlanGroup.Line noting(PlanGroup.Line line, String note) {
    return note.isEmpty()
        ? line
        : line.withNotes(Stream.concat(line.notes().stream(), Stream.of(note)).toList());
  }

  private PlanGroup.Line of(PlanGroup.Line line) {
    return line.withNotes(line.pageNotes().stream().map(this::text).toList());
  }

  /** Removes the names of guests that the user may not see from a message. */
  String text(String sentence) {
    return hidden.isEmpty()
        ? sentence
        : WORD.matcher(sentence).replaceAll(found -> Matcher.quoteReplacement(word(found)));
  }

  private String word(MatchResult found) {
    String vmid = found.group("vmid");
    String path = found.group("path");
    String name = found.group("name");
    if (vmid != null) {
      if (!hidden.contains(Integer.valueOf(vmid))) {
        return found.group();
      }
      boolean own = name == null || names.contains(name.replaceFirst("[._-]+$", ""));
      return own ? OTHER : OTHER + " " + name;
    }
    if (path != null) {
      boolean isHidden = found.group().contains("/") && hidden.contains(Integer.valueOf(path));
      return isHidden ? OTHER : found.group();
    }
    return names.contains(found.group()) ? OTHER : found.group();
  }
}
