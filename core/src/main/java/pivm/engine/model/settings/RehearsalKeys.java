package pivm.engine.model.settings;

/** The settings of rehearsals. */
public final class RehearsalKeys {
  public static final SettingKey VMID =
      new SettingKey(
          "rehearsal",
          "firstVmid",
          new SettingType.Whole(100, 999_000_000),
          "990000",
          "the lowest VMID to use for rehearsal copies");
  public static final SettingKey STORAGE =
      new SettingKey(
          "rehearsal",
          "storage",
          new SettingType.Text(),
          null,
          "storage for the disks of rehearsal copies");
  public static final SettingKey SCHEDULE =
      new SettingKey(
          "rehearsal",
          "schedule",
          new SettingType.Calendar(),
          "*-*-* 05:30",
          "when backups are rehearsed");
  public static final SettingKey SHARE =
      new SettingKey(
          "rehearsal",
          "sharePercent",
          new SettingType.Whole(1, 100),
          "15",
          "percentage of guests whose backups are rehearsed each time the timer runs");

  private RehearsalKeys() {}
}
