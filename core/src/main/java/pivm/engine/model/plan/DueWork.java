package pivm.engine.model.plan;

import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.Setting;
import pivm.proxmox.config.GuestConfig;

/**
 * Work that a new guest still needs. The call that creates the guest puts a line into its
 * description, so any manager can finish an interrupted run, and no other guest is mistaken for an
 * unfinished one. Guests store these lines, so they can't be reworded.
 */
public enum DueWork {
  MOVE("PIVM has yet to move this clone to its node."),
  TEMPLATE("PIVM has yet to finish this template.");

  public static final String KEY = "description";

  private final String line;

  DueWork(String line) {
    this.line = line;
  }

  public boolean isIn(@Nullable String description) {
    return description != null && description.lines().anyMatch(line::equals);
  }

  public String addedTo(@Nullable String description) {
    return description == null || description.isBlank() ? line : line + "\n" + description;
  }

  /** Returns the description that a guest ends up with: its entry's, or else the given one. */
  public static Setting finished(DesiredGuest entry, @Nullable String present) {
    Setting own = entry.settings().getOrDefault(KEY, Setting.of(present == null ? "" : present));
    String rest = own instanceof Setting.Value(String text) ? withoutLines(text) : "";
    return rest.isBlank() ? new Setting.Unset() : Setting.of(rest);
  }

  /** Returns an entry whose description has this line. */
  public DesiredGuest declaredIn(DesiredGuest entry, @Nullable String present) {
    return described(
        entry,
        Setting.of(
            addedTo(finished(entry, present) instanceof Setting.Value(String text) ? text : null)));
  }

  private static DesiredGuest described(DesiredGuest entry, Setting description) {
    var settings = new TreeMap<>(entry.settings());
    settings.put(KEY, description);
    return entry.withSettings(settings);
  }

  /**
   * Returns the entry to plan for an existing guest. A clone that somebody has started stays where
   * it is.
   */
  public static DesiredGuest finishing(DesiredGuest entry, ObservedGuest guest) {
    String description = guest.value(KEY);
    boolean moves = MOVE.isIn(description) && entry.origin() instanceof Origin.Clone;
    if (!moves && !TEMPLATE.isIn(description)) {
      return entry;
    }
    DesiredGuest placed =
        moves && !guest.running() && entry.node() != null ? entry.withPin() : entry;
    return isTemplateDue(entry, guest)
        ? TEMPLATE.declaredIn(placed, description)
        : described(placed, finished(entry, description));
  }

  /** Returns a planned guest as its clones will find it. */
  public static ObservedGuest done(ObservedGuest guest) {
    GuestConfig config = guest.config();
    if (config == null || !TEMPLATE.isIn(config.value(KEY))) {
      return guest;
    }
    var values = new TreeMap<>(config.values());
    values.computeIfPresent(
        KEY, (_, text) -> withoutLines(text).isBlank() ? null : withoutLines(text));
    return guest.withConfig(GuestConfig.of(config.type(), values));
  }

  private static String withoutLines(String text) {
    return text.lines()
        .filter(one -> Stream.of(values()).noneMatch(work -> work.line.equals(one)))
        .collect(Collectors.joining("\n"));
  }

  /** True if an earlier run created the guest to set it up as a template, and didn't finish. */
  public static boolean isTemplateDue(DesiredGuest entry, ObservedGuest guest) {
    return entry.isTemplateWithSetup() && !guest.template() && TEMPLATE.isIn(guest.value(KEY));
  }
}
