package pivm.engine;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.Finding;

/** Ends a command with an error message: the problem, the object, the cause and the next step. */
public final class PivmException extends RuntimeException {
  private final ExitCode exit;
  private final List<String> lines;
  private final transient List<Finding> findings;

  public PivmException(ExitCode exit, String... lines) {
    this(exit, List.of(lines), null);
  }

  public PivmException(ExitCode exit, @Nullable Throwable cause, String... lines) {
    this(exit, List.of(lines), cause);
  }

  /**
   * @param lines one or more sentences, each printed on its own line
   */
  public PivmException(ExitCode exit, List<String> lines, @Nullable Throwable cause) {
    this(exit, lines, cause, cause instanceof PivmException inner ? inner.findings : List.of());
  }

  /**
   * Reports errors in manifests.
   *
   * @param last the sentence that follows them
   */
  public PivmException(List<Finding> errors, String last) {
    this(
        ExitCode.BAD_MANIFEST,
        Stream.concat(errors.stream().map(Finding::toString).distinct(), Stream.of(last)).toList(),
        null,
        errors);
  }

  private PivmException(
      ExitCode exit, List<String> lines, @Nullable Throwable cause, List<Finding> findings) {
    super(String.join("\n", lines), cause);
    this.exit = exit;
    this.findings = List.copyOf(findings);
    this.lines = List.copyOf(lines);
  }

  public ExitCode exit() {
    return exit;
  }

  public List<String> lines() {
    return lines;
  }

  /** Returns the errors in manifests that the lines describe; empty for any other error. */
  public List<Finding> findings() {
    return findings;
  }
}
