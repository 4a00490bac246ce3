package pivm.engine.kinds.guest.compare;

import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.RawLines;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.GuestFileOperation;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.Obstacle;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.RedactedValue;

/**
 * Compares a container's raw lines. Proxmox can't keep them pending, so they are only written while
 * the container is stopped: its config then never claims what isn't in effect.
 */
public final class RawLineComparison {
  private RawLineComparison() {}

  /** Returns null if the lines are as declared, or aren't declared. */
  public static @Nullable KeyDifference of(
      DesiredGuest entry, List<String> present, boolean running) {
    return of(entry, present, running, false);
  }

  private static @Nullable KeyDifference of(
      DesiredGuest entry, List<String> present, boolean running, boolean isNew) {
    List<String> wanted = RawLines.declared(entry);
    if (wanted == null || wanted.equals(present)) {
      return null;
    }
    Finding doubt = entry.doubts().get(GuestConfig.RAW);
    if (doubt != null) {
      return new KeyDifference.Impossible(GuestConfig.RAW, UnknownValueGuard.sentence(doubt));
    }
    if (!isNew && !RawLines.idMap(wanted).equals(RawLines.idMap(present))) {
      return new KeyDifference.Impossible(
          GuestConfig.RAW,
          "its lxc.idmap can't be added, changed or removed, because the files on its disks would have the wrong owners; only a container that is made from a template file or an image can get a map, so re-create it if its creation was interrupted. From Proxmox VE 9.2, use idmap= on the mount point instead");
    }
    return new KeyDifference.NeedsStop(
        GuestConfig.RAW,
        fields(present, wanted, running ? ChangeEffect.PENDING : ChangeEffect.NONE));
  }

  /** Returns a field for each key that changes, or one for their order. */
  private static List<FieldChange> fields(
      List<String> present, List<String> wanted, ChangeEffect effect) {
    List<FieldChange> fields =
        Stream.concat(wanted.stream(), present.stream())
            .map(RawLines::key)
            .distinct()
            .filter(key -> !values(present, key).equals(values(wanted, key)))
            .map(key ->
                new FieldChange(
                    key, shown(values(present, key)), shown(values(wanted, key)), effect, ""))
            .toList();
    return fields.isEmpty()
        ? List.of(
            new FieldChange(
                GuestConfig.RAW, shown(present), shown(wanted), effect, "another order"))
        : fields;
  }

  private static List<String> values(List<String> lines, String key) {
    return lines.stream()
        .filter(line -> RawLines.key(line).equals(key))
        .map(RawLines::value)
        .toList();
  }

  private static @Nullable String shown(List<String> values) {
    return values.isEmpty()
        ? null
        : values.stream()
            .map(value -> value.isEmpty() ? "(empty)" : RedactedValue.of(GuestConfig.RAW, value))
            .collect(Collectors.joining(" | "));
  }

  /**
   * Adds the step that writes the declared lines.
   *
   * @param present null for a new container; one that gets its id map counts as new too
   */
  public static void write(DesiredGuest entry, @Nullable List<String> present, StepChain chain) {
    List<String> wanted = Objects.requireNonNull(RawLines.declared(entry));
    boolean isNew = present == null || !RawLines.idMap(wanted).equals(RawLines.idMap(present));
    chain.add(
        GuestFileOperation.SetRawLines.STEP,
        new GuestFileOperation.SetRawLines(
            entry.vmid(),
            String.join("\n", wanted),
            isNew ? null : RawLines.digest(Objects.requireNonNull(present))),
        ChangeEffect.NONE);
  }

  /** Compares the lines of a container that has none yet, and has never run. */
  public static @Nullable KeyDifference ofNew(DesiredGuest entry) {
    KeyDifference difference = of(entry, List.of(), false, true);
    List<String> map =
        RawLines.idMap(Objects.requireNonNullElse(RawLines.declared(entry), List.of()));
    String problem =
        map.isEmpty() || difference instanceof KeyDifference.Impossible
            ? null
            : NewIdMap.problem(map, !Setting.of("0").equals(entry.settings().get("unprivileged")));
    return problem == null ? difference : new KeyDifference.Impossible(GuestConfig.RAW, problem);
  }

  /** Plans the lines of a container that is made from a template file or an image. */
  public static void ofNew(
      DesiredGuest entry, StepChain chain, List<FieldChange> fields, List<Obstacle> obstacles) {
    KeyDifference difference = ofNew(entry);
    if (difference instanceof KeyDifference.Impossible(_, String message)) {
      obstacles.add(new Obstacle(entry.asSubject(), message));
    } else if (difference != null) {
      fields.addAll(difference.fields());
      write(entry, null, chain);
    }
  }

  /**
   * True if the lines differ because of an edit, as far as that can be told. People also edit a
   * container's file and then restart it, which must not revert their work.
   *
   * @param written the lines that PIVM wrote last; null if unknown
   */
  public static boolean isEdit(
      List<String> declared, List<String> present, @Nullable List<String> written) {
    return !declared.equals(present)
        && !declared.equals(written)
        && (present.equals(written) || declared.containsAll(present));
  }
}
