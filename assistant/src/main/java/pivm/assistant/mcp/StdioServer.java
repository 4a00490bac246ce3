package pivm.assistant.mcp;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import pivm.assistant.AssistantTools;
import pivm.assistant.ToolCalls;
import pivm.engine.connect.StreamServer;
import pivm.engine.manifests.Workspace;
import pivm.gitops.cluster.ManagedClusters;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.JsonText;

/** Serves the tools to the client that started this process, using standard input and output. */
public final class StdioServer implements StreamServer {

  @Override
  public void serve(
      Workspace workspace, String version, boolean structured, InputStream in, OutputStream out)
      throws InterruptedException {
    if (workspace.environment().containsKey(StdioRelay.URL)) {
      relay(workspace, structured, in, out);
      return;
    }
    try (var tools = new Tools(workspace, version, structured)) {
      var lines = new Lines(out);
      lines.serve(
          in,
          message ->
              ServerGreeting.fits(message)
                  ? ServerGreeting.answer(message, version)
                  : tools
                      .protocol()
                      .answer(
                          message,
                          new ToolCalls.CallOrigin(lines.client, ManagedClusters.pages(workspace)),
                          lines::write));
    } catch (IOException gone) {
      throw new UncheckedIOException("the connection to the client was lost", gone);
    }
  }

  /** The tools are initialised when a message first needs them. */
  private static final class Tools implements AutoCloseable {
    private final Workspace workspace;
    private final String version;
    private final boolean structured;
    private @Nullable AssistantTools assistant;
    private @Nullable McpProtocol protocol;

    Tools(Workspace workspace, String version, boolean structured) {
      this.workspace = workspace;
      this.version = version;
      this.structured = structured;
    }

    synchronized McpProtocol protocol() {
      McpProtocol known = protocol;
      if (known == null) {
        var begun = new AssistantTools(workspace, version, TimeSource.system());
        known = new McpProtocol(begun, version, structured);
        assistant = begun;
        protocol = known;
      }
      return known;
    }

    /** Waits for the runs that were started. */
    @Override
    public synchronized void close() {
      if (assistant != null) {
        assistant.close();
      }
    }
  }

  private static void relay(
      Workspace workspace, boolean structured, InputStream in, OutputStream out)
      throws InterruptedException {
    try {
      var lines = new Lines(out);
      lines.serve(in, new StdioRelay(workspace.environment(), structured, lines::write));
    } catch (IOException gone) {
      throw new UncheckedIOException("the connection to the client was lost", gone);
    }
  }

  /** Answers a message; returns null if no response is expected. */
  @FunctionalInterface
  interface MessageHandler {
    @Nullable String answer(ClientMessage message) throws IOException, InterruptedException;
  }

  /**
   * Reads one message per line. Each message is handled on its own thread, because some tools block
   * while they wait for a person's approval.
   */
  private static final class Lines {
    private final OutputStream out;
    private final Map<String, Thread> open = new ConcurrentHashMap<>();
    private final AtomicInteger batches = new AtomicInteger();
    private volatile String client = "assistant";

    Lines(OutputStream out) {
      this.out = out;
    }

    /** Runs until the client closes its stream and all its calls are answered. */
    void serve(InputStream in, MessageHandler handler) throws IOException, InterruptedException {
      var reader = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
      for (String line = reader.readLine(); line != null; line = reader.readLine()) {
        MessageBatch batch = MessageBatch.of(line);
        ClientMessage message = line.isBlank() ? null : ClientMessage.of(line);
        if (batch != null) {
          take(batch, handler);
        } else if (message != null) {
          take(message, handler);
        } else if (!line.isBlank()) {
          write(McpProtocol.unreadable());
        }
      }
      for (Thread one : List.copyOf(open.values())) {
        one.join();
      }
    }

    private void take(MessageBatch batch, MessageHandler handler) {
      String name = "batch " + batches.incrementAndGet();
      Thread thread =
          Thread.ofVirtual()
              .unstarted(() -> {
                try {
                  String answers = batch.answer(message -> one(message, handler));
                  if (answers != null) {
                    write(answers);
                  }
                } catch (InterruptedException cancelled) {
                  Thread.currentThread().interrupt();
                } finally {
                  open.remove(name);
                }
              });
      open.put(name, thread);
      thread.start();
    }

    private static @Nullable String one(ClientMessage message, MessageHandler handler) {
      try {
        return handler.answer(message);
      } catch (IOException unwritable) {
        throw new UncheckedIOException(unwritable);
      } catch (InterruptedException cancelled) {
        Thread.currentThread().interrupt();
        return null;
      }
    }

    private void take(ClientMessage message, MessageHandler handler) {
      String own = message.client();
      client = own.isEmpty() ? client : own;
      if (message.method().equals("notifications/cancelled")) {
        Thread cancelled = open.remove(JsonText.write(message.params().get("requestId")));
        if (cancelled != null) {
          cancelled.interrupt();
        }
        return;
      }
      String id = message.id();
      if (ServerGreeting.fits(message)) {
        // A single message is handled without a new thread, since starting a thread takes time.
        open.put(id, Thread.currentThread());
        answer(message, handler);
        return;
      }
      Thread thread = Thread.ofVirtual().unstarted(() -> answer(message, handler));
      if (!id.isEmpty()) {
        open.put(id, thread);
      }
      thread.start();
    }

    private void answer(ClientMessage message, MessageHandler handler) {
      try {
        String answer = handler.answer(message);
        // Cancelled calls get no response.
        if (answer != null && (message.id().isEmpty() || open.containsKey(message.id()))) {
          write(answer);
        }
      } catch (IOException unwritable) {
        throw new UncheckedIOException(unwritable);
      } catch (InterruptedException cancelled) {
        Thread.currentThread().interrupt();
      } finally {
        open.remove(message.id());
      }
    }

    private synchronized void write(@Nullable String message) {
      try {
        out.write((message + "\n").getBytes(StandardCharsets.UTF_8));
        out.flush();
      } catch (IOException gone) {
        throw new UncheckedIOException(gone);
      }
    }
  }
}
