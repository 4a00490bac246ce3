package pivm.engine.store;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import pivm.engine.text.UserText;

/** A failed read or write, with its file and what to do. Java's own exceptions may lack both. */
public final class FileFailure extends FileSystemException {
  private FileFailure(Path file, String reason, IOException cause) {
    super(file.toString(), null, reason);
    initCause(cause);
  }

  /** Returns the exception to throw for one that a file has caused. */
  public static IOException of(Path file, IOException cause) {
    boolean vague =
        cause.getClass() == IOException.class
            || cause.getClass() == FileSystemException.class
            || cause instanceof CharacterCodingException;
    return vague ? new FileFailure(file, reason(cause), cause) : cause;
  }

  /** Returns the system's words for a failure, with advice if there is any. */
  public static String reason(IOException cause) {
    if (cause instanceof CharacterCodingException) {
      return "it" + UserText.NOT_TEXT;
    }
    String reason =
        cause instanceof FileSystemException file && file.getReason() != null
            ? file.getReason()
            : String.valueOf(cause.getMessage());
    return reason
        + switch (reason) {
          case "No space left on device", "Disk quota exceeded" ->
              "; free some space there, and try again";
          case "Input/output error" -> "; check that disk or share, and try again";
          case "Is a directory" -> "; move that folder away";
          default -> "";
        };
  }
}
