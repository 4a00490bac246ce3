package pivm.engine.model.settings;

/** The settings of the recovery kit. */
public final class KitKeys {
  public static final SettingKey TO =
      new SettingKey(
          "kit",
          "to",
          new SettingType.Text(),
          null,
          "where recovery kits are kept: folders or USER@HOST:FOLDER, separated by commas");
  public static final SettingKey KEEP =
      new SettingKey(
          "kit",
          "keep",
          new SettingType.Whole(2, 100),
          "5",
          "how many of the newest kits, and of the days' last kits, are kept; kits with other backup keys stay too");
  public static final SettingKey SCHEDULE =
      new SettingKey(
          "kit",
          "schedule",
          new SettingType.Calendar(),
          "*:20",
          "when the timer checks whether the kit needs renewing");

  private KitKeys() {}
}
