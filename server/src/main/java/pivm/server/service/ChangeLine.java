package pivm.server.service;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.RunState;

/**
 * A run, an applied commit or a change in Proxmox, as one user may see it.
 *
 * @param at when it happened if it is {@code dated}, and otherwise when it was first seen
 * @param after for one that isn't dated, when the old values were last seen; may be unknown
 * @param people the users and programs that took part, or {@code user not recorded}
 * @param vmid 0 unless it is about one guest, which still has this VMID
 * @param name the changed objects
 * @param sentence all of it in one line: {@code wiki: memory 1 → 3 GiB}
 * @param run the id of its run; empty for a change in Proxmox
 * @param commit null unless the user may read the commit that the run has applied
 * @param unkept null unless the manifests lack this change
 */
public record ChangeLine(
    Instant at,
    boolean dated,
    @Nullable Instant after,
    Source source,
    List<String> people,
    int vmid,
    String name,
    List<Value> values,
    String sentence,
    String run,
    RunState result,
    @Nullable CommitLine commit,
    Revert revert,
    @Nullable Unkept unkept) {

  /** Where a change was made. Proxmox includes its shell and API. */
  public enum Source {
    PROXMOX,
    PIVM,
    COMMIT
  }

  /**
   * A field with its old and new value.
   *
   * @param field if both values are empty, what has happened: {@code restarted}
   */
  public record Value(String field, String from, String to) {
    private static final Pattern WORDS = Pattern.compile("(\\S+) ([^→]+) → ([^→]+?( [KMGT]iB)?)");
    private static final Pattern LIST = Pattern.compile("[\\w-]+=[^,]*(,[\\w-]+=[^,]*+)++");

    public static Value plain(String words) {
      return new Value(words, "", "");
    }

    /** Splits {@code memory 1 → 3 GiB}, which is all that a run's summary has. */
    public static Value of(String words) {
      Matcher parts = WORDS.matcher(words);
      if (!parts.matches()) {
        return plain(words);
      }
      boolean sharesUnit = parts.group(4) != null && parts.group(2).matches("[\\d.]+");
      return new Value(
          parts.group(1), parts.group(2) + (sharesUnit ? parts.group(4) : ""), parts.group(3));
    }

    /** Gives the bare name of a field its values, which a summary omits if they are long. */
    public Value completed(List<FieldChange> fields, UnaryOperator<String> visible) {
      return fields.stream()
          .filter(one -> isPlain() && one.path().equals(field))
          .findFirst()
          .map(one -> of(visible.apply(field + " " + one.values())))
          .orElse(this);
    }

    /** Reduces two lists such as {@code keep-daily=7,keep-weekly=4} to the parts that differ. */
    public List<Value> parts() {
      if (!LIST.matcher(from).matches() || !LIST.matcher(to).matches()) {
        return List.of(this);
      }
      Map<String, String> before = named(from);
      Map<String, String> after = named(to);
      List<Value> parts =
          Stream.concat(before.keySet().stream(), after.keySet().stream())
              .distinct()
              .map(name ->
                  new Value(
                      field + "." + name,
                      before.getOrDefault(name, "none"),
                      after.getOrDefault(name, "none")))
              .filter(part -> !part.from.equals(part.to))
              .toList();
      return parts.isEmpty() ? List.of(this) : parts;
    }

    private static Map<String, String> named(String list) {
      Map<String, String> values = new LinkedHashMap<>();
      for (String part : list.split(",")) {
        String[] sides = part.split("=", 2);
        values.merge(sides[0], sides[1], (first, next) -> first + ", " + next);
      }
      return values;
    }

    public boolean isPlain() {
      return from.isEmpty() && to.isEmpty();
    }

    public String text() {
      return isPlain() ? field : field + " " + from + " → " + to;
    }
  }

  /**
   * The way back.
   *
   * @param path the preview if it is {@code OPEN}, the reverting run if it is {@code DONE}, and the
   *     page with the backups otherwise
   * @param note what it is known to cost, or why there is none; may be empty
   */
  public record Revert(State state, String path, String note) {
    /** Whether the user can revert a change. */
    public enum State {
      OPEN,
      DONE,
      /** The guest was destroyed. */
      BACKUP,
      /** The guest was destroyed, and is known to have a backup. */
      RESTORE,
      NONE
    }

    public static Revert none(String why) {
      return new Revert(State.NONE, "", why);
    }

    /** Adds what an open revert is known to cost, unless it has a note already. */
    public Revert costing(String cost) {
      return isOpen() && note.isEmpty() ? new Revert(state, path, cost) : this;
    }

    public boolean isOpen() {
      return state == State.OPEN;
    }
  }

  /**
   * @param object a VMID, or a name such as {@code storage/nas}
   * @param allowed true if the user may write its values to the manifests
   */
  public record Unkept(String object, boolean allowed) {}

  public String by() {
    return String.join(", ", people);
  }

  /** Returns the values in one line: {@code memory 1 GiB → 3 GiB, restarted}. */
  public String what() {
    return String.join(", ", values.stream().map(Value::text).toList());
  }

  public boolean failed() {
    return result == RunState.FAILED;
  }
}
