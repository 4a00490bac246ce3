package pivm.engine.run.activity;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.Notes;
import pivm.engine.run.activity.ActivityEntry.Edit;
import pivm.proxmox.config.RedactedValue;
import pivm.proxmox.json.Json;

/**
 * Reads edits of VM settings from the cluster log. Edits sent with {@code PUT} create no task, but
 * the log records each one with its parameters (qemu-server, src/PVE/API2/Qemu.pm {@code
 * update_vm_api}).
 */
final class LoggedEdits {
  /**
   * The dash is required because entries for disk resizes start the same way but have no dash.
   * Resizes also have their own task.
   */
  private static final Pattern EDIT = Pattern.compile("update VM (\\d+): (-.+)", Pattern.DOTALL);

  /** A value continues up to the next parameter, and may contain any characters. */
  private static final Pattern PARAMETER =
      Pattern.compile("-([a-z][a-z0-9_-]*) (.*?)(?= -[a-z][a-z0-9_-]* |$)", Pattern.DOTALL);

  /** Parameters of the call that are not settings. */
  private static final Pattern NO_SETTING = Pattern.compile("digest|skiplock|background_delay");

  /** The log writes control characters as decimal codes (pve-cluster, {@code utf8_to_ascii}). */
  private static final String LINE_BREAK = "#010";

  private LoggedEdits() {}

  /**
   * @param name returns the display name of a guest
   */
  static List<ActivityEntry> of(List<Json.Obj> log, Instant since, IntFunction<String> name) {
    List<ActivityEntry> entries = new ArrayList<>();
    for (Json.Obj entry : log) {
      Instant at = Instant.ofEpochSecond(entry.integer("time", 0));
      Matcher edit = EDIT.matcher(entry.text("msg", ""));
      if (!at.isBefore(since) && edit.matches()) {
        int vmid = Integer.parseInt(edit.group(1));
        List<Edit> edits = edits(edit.group(2).replace(LINE_BREAK, "\n"));
        entries.add(ActivityEntry.of(at, entry.text("user", ""), vmid, name.apply(vmid), edits));
      }
    }
    return entries;
  }

  /** Returns the time of the oldest log entry; null if the log is empty. */
  static @Nullable Instant begins(List<Json.Obj> log) {
    return log.stream()
        .map(entry -> Instant.ofEpochSecond(entry.integer("time", 0)))
        .min(Instant::compareTo)
        .orElse(null);
  }

  private static List<Edit> edits(String parameters) {
    List<Edit> edits = new ArrayList<>();
    Matcher one = PARAMETER.matcher(parameters);
    while (one.find()) {
      String key = one.group(1);
      if (key.equals("delete")) {
        for (String deleted : one.group(2).strip().split("[,;\\s]+")) {
          edits.add(new Edit(deleted, null));
        }
      } else if (!NO_SETTING.matcher(key).matches()) {
        String value = one.group(2).strip();
        edits.add(
            new Edit(
                key,
                Notes.seemToHoldPassword(key, value)
                    ? RedactedValue.HIDDEN
                    : RedactedValue.of(key, value)));
      }
    }
    return edits;
  }
}
