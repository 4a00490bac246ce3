package pivm.engine.model.settings;

import java.util.List;

/** The settings of the database that several managers share. */
public final class StoreKeys {
  public static final SettingKey URL =
      new SettingKey(
          "store",
          "url",
          new SettingType.DatabaseUrl(),
          null,
          "the PostgreSQL database to use instead of files: postgres://USER@HOST/NAME");
  public static final SettingKey PASSWORD =
      new SettingKey(
          "store",
          "password",
          new SettingType.Secret(),
          null,
          "where the database's password is stored");
  public static final SettingKey KEY =
      new SettingKey(
          "store",
          "key",
          new SettingType.Secret(),
          null,
          "where the key is stored that encrypts the data in the database");
  public static final List<SettingKey> ALL = List.of(URL, PASSWORD, KEY);

  private StoreKeys() {}
}
