package pivm.cli.guests;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.rails.backup.SafetyCopies;

/** {@code --before}: what is older counts as left over. */
final class BeforeOption {
  private static final String NAME = "--before";

  private BeforeOption() {}

  static CommandOptions declare(CommandOptions options, String help) {
    return options.value(
        NAME,
        "TIME",
        help + " (default: rails.expireSafetyCopies, or " + SafetyCopies.USUAL_DAYS + "d)");
  }

  /** Returns null if it wasn't given. */
  static @Nullable Instant of(CommandCall call) {
    return call.parsed().has(NAME)
        ? call.parsed().moment(NAME, "", call.output().dates()).truncatedTo(ChronoUnit.SECONDS)
        : null;
  }
}
