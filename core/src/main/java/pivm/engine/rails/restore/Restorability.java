package pivm.engine.rails.restore;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The answer to the question whether a restore would work.
 *
 * @param problems why Proxmox would refuse the restore, or why that can't be ruled out; each is a
 *     clause with its remedy
 * @param warnings what would be missing from the restored guest, or might go wrong
 */
public record Restorability(List<String> problems, List<String> warnings) {

  public Restorability {
    problems = List.copyOf(problems);
    warnings = List.copyOf(warnings);
  }

  /** Returns all problems in one sentence; null if the restore would work. */
  public @Nullable String problem() {
    return problems.isEmpty() ? null : String.join("; also, ", problems);
  }
}
