package pivm.cli.terminal;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The lines of the standard input. A line that a question has stopped waiting for goes to the next
 * question.
 */
final class TypedLines {
  private final BufferedReader reader;
  private @Nullable CompletableFuture<@Nullable String> awaited;

  TypedLines(InputStream in) {
    reader = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
  }

  /** Waits for the next line; null at the end of the input. */
  synchronized @Nullable String readLine() throws IOException {
    CompletableFuture<@Nullable String> begun = awaited;
    awaited = null;
    return begun == null ? reader.readLine() : begun.join();
  }

  /** Returns the next line if it has been typed by now; otherwise null. */
  synchronized @Nullable String poll() {
    if (awaited == null) {
      var line = new CompletableFuture<@Nullable String>();
      awaited = line;
      Thread.ofPlatform().daemon().name("terminal").start(() -> line.complete(lineOrEnd()));
      return null;
    }
    String typed = awaited.getNow(null);
    if (typed != null) {
      awaited = null;
    }
    return typed;
  }

  private @Nullable String lineOrEnd() {
    try {
      return reader.readLine();
    } catch (IOException closed) {
      // The terminal has been closed, but the user can still answer in other ways.
      return null;
    }
  }
}
