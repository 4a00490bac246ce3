package pivm.simulator.api.guest;

import pivm.simulator.api.call.Call;
import pivm.simulator.state.ApiError;

/** Checks values for HA's files, which have one line for each property. */
final class SectionValues {
  private SectionValues() {}

  static void checkOneLine(Call call, String errorPrefix) {
    if (call.rest().values().stream()
        .anyMatch(value -> value.contains("\n") || value.contains("\r"))) {
      throw ApiError.die(errorPrefix + "property contains a line feed");
    }
  }
}
