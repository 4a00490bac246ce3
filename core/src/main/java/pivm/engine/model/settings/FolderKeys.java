package pivm.engine.model.settings;

import java.util.List;

/** The settings for what a manifest folder does about changes that were made in Proxmox. */
public final class FolderKeys {
  public static final String KEEP = "keep";
  public static final String REVERT = "revert";

  public static final SettingKey MANUAL_CHANGES =
      new SettingKey(
          "folder",
          "manual_changes",
          new SettingType.Choice(List.of(KEEP, REVERT)),
          REVERT,
          "what apply does with changes that were made in Proxmox; new folders have keep");
  public static final SettingKey AUTO_COMMIT =
      new SettingKey(
          "folder",
          "auto_commit",
          new SettingType.Flag(),
          null,
          "commit what was applied or imported; default: true if manual_changes is keep");
  public static final SettingKey EXCLUDE =
      new SettingKey(
          "folder",
          "exclude",
          new SettingType.Text(),
          null,
          "new guests that are only imported by name: tag:TAG, pool:POOL or 9000-9999, separated by commas");

  public static final SettingKey APPLY_EDITS =
      new SettingKey(
          "folder",
          "apply_edits",
          new SettingType.Flag(),
          "false",
          "at a terminal, apply an edit without a question if its plan does just what was typed");

  static final List<SettingKey> ALL = List.of(MANUAL_CHANGES, AUTO_COMMIT, EXCLUDE, APPLY_EDITS);

  private FolderKeys() {}

  /** True if changes that were made in Proxmox stay, instead of being reverted. */
  public static boolean keeps(Settings settings) {
    return KEEP.equals(settings.text(MANUAL_CHANGES));
  }

  /** False for a folder that only reverts because it has never said otherwise. */
  public static boolean hasChosen(Settings settings) {
    return !(settings.source(MANUAL_CHANGES) instanceof SettingSource.Default);
  }

  /** True if PIVM commits what it has applied or imported. */
  public static boolean commits(Settings settings) {
    return settings.text(AUTO_COMMIT) == null ? keeps(settings) : settings.flag(AUTO_COMMIT);
  }
}
