package pivm.server.web;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Response;
import org.jspecify.annotations.Nullable;

/** A response that becomes an event stream if messages have to be sent before the final answer. */
final class EventReply implements Consumer<String> {
  private final Response response;
  private @Nullable OutputStream out;

  EventReply(Response response) {
    this.response = response;
  }

  @Override
  public synchronized void accept(String json) {
    try {
      write(json);
    } catch (IOException gone) {
      // The call continues after the client has disconnected.
    }
  }

  private void write(String json) throws IOException {
    OutputStream begun = out;
    if (begun == null) {
      response.setStatus(HttpStatus.OK_200);
      response.getHeaders().put("Content-Type", "text/event-stream");
      begun = Content.Sink.asOutputStream(response);
      out = begun;
    }
    begun.write(("event: message\ndata: " + json + "\n\n").getBytes(StandardCharsets.UTF_8));
    begun.flush();
  }

  /**
   * Ends the stream with the final answer.
   *
   * @return false if no stream was started; the caller then has to send the answer
   */
  synchronized boolean end(String json) throws IOException {
    OutputStream begun = out;
    if (begun == null) {
      return false;
    }
    try (begun) {
      write(json);
    }
    return true;
  }
}
