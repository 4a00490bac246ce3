package pivm.assistant.mcp;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * Several messages in one JSON array. Protocol revision 2025-03-26 requires servers to accept such
 * batches. The responses are sent in the same order as the messages.
 */
record MessageBatch(List<Json> messages) {
  private static final int MOST = 50;

  MessageBatch {
    messages = List.copyOf(messages);
  }

  /** Returns null if the text is not a JSON array. */
  static @Nullable MessageBatch of(String text) {
    try {
      return text.stripLeading().startsWith("[") && JsonText.read(text) instanceof Json.Arr all
          ? new MessageBatch(all.elements())
          : null;
    } catch (JsonText.Malformed broken) {
      return null;
    }
  }

  /** Answers one message; returns null if no response is expected. */
  @FunctionalInterface
  interface MessageHandler {
    @Nullable String answer(ClientMessage message);
  }

  /**
   * Answers all messages at the same time.
   *
   * @return null if no response is expected
   */
  @Nullable String answer(MessageHandler handler) throws InterruptedException {
    if (messages.isEmpty() || messages.size() > MOST) {
      return McpProtocol.invalid();
    }
    var answers = new AtomicReferenceArray<@Nullable String>(messages.size());
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < messages.size(); i++) {
      int place = i;
      threads.add(
          Thread.ofVirtual()
              .start(() -> {
                ClientMessage message = ClientMessage.of(JsonText.write(messages.get(place)));
                answers.set(
                    place, message == null ? McpProtocol.invalid() : handler.answer(message));
              }));
    }
    try {
      for (Thread thread : threads) {
        thread.join();
      }
    } catch (InterruptedException cancelled) {
      threads.forEach(Thread::interrupt);
      throw cancelled;
    }
    List<String> awaited = new ArrayList<>();
    for (int i = 0; i < answers.length(); i++) {
      if (answers.get(i) != null) {
        awaited.add(Objects.requireNonNull(answers.get(i)));
      }
    }
    return awaited.isEmpty() ? null : "[" + String.join(",", awaited) + "]";
  }
}
