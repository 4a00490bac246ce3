package pivm.engine.model.settings;

import pivm.engine.model.manifest.Place;

/** The origin of a setting's value. */
public sealed interface SettingSource {

  /** A command line option, as the user typed it. */
  record Option(String name) implements SettingSource {}

  /** An environment variable. */
  record Environment(String name) implements SettingSource {}

  /** A place in {@code variables.json}. */
  record File(Place place) implements SettingSource {}

  /** The default value. */
  record Default() implements SettingSource {}

  /** The description for users: {@code PIVM_ENDPOINT}, {@code variables.json:4:17}. */
  default String label() {
    return switch (this) {
      case Option(String name) -> "option " + name;
      case Environment(String name) -> "environment " + name;
      case File(Place place) -> place.toString();
      case Default _ -> "default";
    };
  }
}
