package pivm.engine.run.activity;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.memory.observed.ObservedChange;
import pivm.engine.memory.observed.ObservedChange.Author;
import pivm.engine.memory.observed.ObservedChange.Field;
import pivm.engine.memory.observed.RecordedValues;
import pivm.engine.model.operation.BootDevices;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.RedactedValue;

/** Finds the entries in Proxmox's logs that made observed changes. Each entry makes at most one. */
public final class LoggedAuthors {
  /** How far a node's clock is assumed to be off. */
  public static final Duration SKEW = Duration.ofSeconds(30);

  private final Map<Integer, List<ActivityEntry>> byGuest;
  private final Set<ActivityEntry> used = Collections.newSetFromMap(new IdentityHashMap<>());
  private final Map<String, ActivityEntry> byChange = new HashMap<>();
  private final Predicate<ActivityEntry> byPivm;
  private final Duration ahead;
  private final List<ActivityEntry> clones;

  /**
   * @param entries newest first, without those of known runs
   * @param byPivm recognizes the entries of runs on other machines
   */
  public LoggedAuthors(List<ActivityEntry> entries, Predicate<ActivityEntry> byPivm, Instant now) {
    this.byGuest =
        entries.stream()
            .filter(one -> !one.failed())
            .collect(Collectors.groupingBy(ActivityEntry::vmid));
    this.clones =
        entries.stream().filter(one -> !one.failed() && one.isTask("(qm|vz)clone")).toList();
    this.byPivm = byPivm;
    this.ahead = clocksAhead(entries, now);
  }

  /**
   * Returns how far the nodes' clocks may be ahead of this machine's.
   *
   * @param entries newest first
   */
  public static Duration clocksAhead(List<ActivityEntry> entries, Instant now) {
    return entries.isEmpty() || entries.getFirst().at().isBefore(now)
        ? SKEW
        : Duration.between(now, entries.getFirst().at()).plus(SKEW);
  }

  /**
   * Adds the authors. A change that several entries have made is split, and one part keeps its id.
   *
   * @param changes newest first
   */
  public List<ObservedChange> addedTo(List<ObservedChange> changes) {
    for (ObservedChange change : changes) {
      Author author = change.author();
      if (author != null) {
        entries(change)
            .filter(one ->
                one.at().equals(author.at())
                    && one.by().equals(author.user())
                    && one.task().equals(author.task())
                    && !used.contains(one)
                    && (touches(one, change)
                        || change.fields().stream().anyMatch(field -> sets(one, change, field))))
            .findFirst()
            .ifPresent(entry -> use(change, entry));
      }
    }
    List<ObservedChange> all = new ArrayList<>();
    changes.forEach(
        change -> all.addAll(change.author() == null ? split(change) : List.of(change)));
    for (ObservedChange change : all) {
      Author author = change.author();
      if (author != null && !author.certain()) {
        during(change).stream()
            .filter(one ->
                one.task().isEmpty() && one.by().equals(author.user()) && touches(one, change))
            .forEach(used::add);
      }
    }
    return all;
  }

  /** Returns null if the logs don't have it, or no longer. */
  public @Nullable ActivityEntry entryOf(ObservedChange change) {
    return byChange.get(change.id());
  }

  /** True if an observed change says all that the entry does. */
  public boolean isCovered(ActivityEntry entry) {
    return used.contains(entry);
  }

  private List<ObservedChange> split(ObservedChange change) {
    List<ActivityEntry> logged = during(change);
    SequencedMap<ActivityEntry, List<Field>> made = new LinkedHashMap<>();
    List<Field> rest = new ArrayList<>();
    for (Field field : change.fields()) {
      ActivityEntry entry =
          setter(logged, change, Objects.requireNonNullElse(change.field("power"), field));
      entry = entry == null ? deviceSetter(logged, change, field) : entry;
      (entry == null ? rest : made.computeIfAbsent(entry, _ -> new ArrayList<>())).add(field);
    }
    List<ObservedChange> parts = new ArrayList<>();
    made.forEach((entry, fields) -> parts.add(part(change, parts.isEmpty(), fields, entry, true)));
    if (!rest.isEmpty() || parts.isEmpty()) {
      ObservedChange open = change.with(rest, null);
      List<ActivityEntry> possible =
          logged.stream().filter(one -> !used.contains(one) && touches(one, open)).toList();
      boolean alone = possible.stream().map(ActivityEntry::by).distinct().count() == 1;
      parts.add(part(change, parts.isEmpty(), rest, alone ? possible.getFirst() : null, false));
    }
    // The part that replaces the whole is written last, so a kill loses no field.
    return parts.reversed();
  }

  private ObservedChange part(
      ObservedChange whole,
      boolean first,
      List<Field> fields,
      @Nullable ActivityEntry entry,
      boolean certain) {
    ObservedChange part =
        first
            ? whole
            : ObservedChange.of(
                whole.object(),
                whole.name(),
                whole.identity(),
                whole.action(),
                fields,
                whole.after(),
                whole.seen());
    if (entry == null) {
      return part.with(fields, cloner(part));
    }
    use(part, entry);
    return part.with(
        fields, new Author(entry.by(), entry.at(), entry.task(), certain, byPivm.test(entry)));
  }

  /** A clone's task only names its source, so it keeps its own row, and proves nothing. */
  private @Nullable Author cloner(ObservedChange change) {
    if (!change.object().isGuest() || change.action() != ObservedChange.Action.ADDED) {
      return null;
    }
    String type = change.guestType() == GuestType.LXC ? "vzclone" : "qmclone";
    List<ActivityEntry> possible =
        clones.stream()
            .filter(one ->
                isDuring(one, change) && one.isTask(type) && one.vmid() != change.object().vmid())
            .toList();
    if (possible.stream().map(ActivityEntry::by).distinct().count() != 1) {
      return null;
    }
    ActivityEntry last = possible.getFirst();
    return new Author(last.by(), last.at(), last.task(), false, byPivm.test(last));
  }

  private void use(ObservedChange change, ActivityEntry entry) {
    used.add(entry);
    byChange.put(change.id(), entry);
  }

  /** A user who sends a value again, as Proxmox's forms do, hasn't changed it. */
  private @Nullable ActivityEntry setter(
      List<ActivityEntry> logged, ObservedChange change, Field field) {
    ActivityEntry first = null;
    for (ActivityEntry entry : logged) {
      if (!used.contains(entry) && sets(entry, change, field)) {
        // HA carries out a user's request as root.
        boolean repeated =
            (!entry.edits().isEmpty() && !RedactedValue.isMasked(String.valueOf(field.to())))
                || entry.isAny(Set.of(ActivityType.HA_START, ActivityType.HA_STOP));
        first = first == null || repeated ? entry : first;
      } else if (change.action() == ObservedChange.Action.CHANGED
          && isAbout(entry, field)
          && (first != null
              || (!used.contains(entry) && entry.at().isBefore(change.seen().minus(SKEW))))) {
        break;
      }
    }
    return first;
  }

  /**
   * Proxmox changes the boot order and the unused disks along with a device, so they go back
   * together.
   */
  private @Nullable ActivityEntry deviceSetter(
      List<ActivityEntry> logged, ObservedChange change, Field field) {
    if (!field.name().matches("boot|unused\\d+")) {
      return null;
    }
    String volume = (field.from() == null ? field.to() : field.from()) + ",";
    return change.fields().stream()
        .filter(other ->
            field.name().equals(BootDevices.KEY)
                ? BootDevices.of(field.from()).contains(other.name())
                    != BootDevices.of(field.to()).contains(other.name())
                : (other.from() + "," + other.to() + ",").contains(volume))
        .flatMap(other -> Stream.ofNullable(setter(logged, change, other)))
        .findFirst()
        .orElse(null);
  }

  private static boolean isAbout(ActivityEntry entry, Field field) {
    return field.name().equals("power")
        ? entry.isAny(LastChange.STARTS) || entry.isAny(LastChange.STOPS)
        : entry.keys().contains(field.name());
  }

  private static boolean sets(ActivityEntry entry, ObservedChange change, Field field) {
    if (!change.object().isGuest()) {
      return false;
    }
    return switch (change.action()) {
      case ADDED -> entry.isTask("(qm|vz)(create|restore)");
      case REMOVED -> entry.isTask("(qm|vz)destroy");
      case CHANGED ->
          switch (field.name()) {
            case "power" ->
                entry.isAny(
                    "running".equals(field.to())
                        ? LastChange.STARTS
                        : "stopped".equals(field.to())
                            ? LastChange.STOPS
                            : Set.of(ActivityType.SUSPENDED));
            case "node" -> entry.isAny(Set.of(ActivityType.MIGRATED));
            case "template" -> entry.isTask("(qm|vz)template");
            default ->
                entry.edits().stream()
                        .anyMatch(edit ->
                            edit.key().equals(field.name())
                                && RecordedValues.fits(
                                    change.guestType(), field.name(), edit.value(), field.to()))
                    || (entry.isTask("resize")
                        && differs(field, "size=[^,]*")
                        && !differs(field, "^[^,]*"))
                    || (entry.isTask("qmmove|move_volume|(qm|vz)template")
                        && differs(field, "^[\\w.-]+:[^,]*-disk-[^,]*"));
          };
    };
  }

  private static boolean differs(Field field, String part) {
    Matcher from = Pattern.compile(part).matcher(Objects.toString(field.from(), ""));
    Matcher to = Pattern.compile(part).matcher(Objects.toString(field.to(), ""));
    return from.find() && to.find() && !from.group().equals(to.group());
  }

  /** True if an entry may have made the change, but doesn't say what it has set. */
  private boolean touches(ActivityEntry entry, ObservedChange change) {
    if (!change.object().isGuest()) {
      return entry.writes(change.object());
    }
    return change.action() == ObservedChange.Action.CHANGED
        && change.fields().stream().anyMatch(one -> !one.name().matches("power|node|pool|ha\\..*"))
        && (entry.isAny(LastChange.ANY_SETTING)
            || (entry.isTask("vzsnapshot") && byPivm.test(entry)));
  }

  private Stream<ActivityEntry> entries(ObservedChange change) {
    return byGuest.getOrDefault(change.object().vmid(), List.of()).stream();
  }

  private List<ActivityEntry> during(ObservedChange change) {
    return entries(change).filter(one -> isDuring(one, change)).toList();
  }

  private boolean isDuring(ActivityEntry entry, ObservedChange change) {
    return !entry.at().isBefore(change.after().minus(SKEW))
        && !entry.at().isAfter(change.seen().plus(ahead));
  }
}
