package pivm.proxmox;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import pivm.proxmox.json.Json;

/**
 * A connection to a Proxmox VE cluster, which sends API calls and returns Proxmox's responses.
 *
 * <p>A call that starts a task returns the task's {@link Upid} as text; use {@code ProxmoxTasks} to
 * follow the task. Implementations that run commands on a node return only when the task has ended.
 * They return {@link Json.Null} if they don't know the task's ID, and throw {@link
 * ProxmoxException.TaskFailed} if the task failed.
 */
public interface Proxmox extends AutoCloseable {

  /**
   * Sends a call.
   *
   * @return the {@code data} member of the answer
   * @throws ProxmoxException if Proxmox refuses the call, fails or can't be reached
   */
  default Json call(ApiCall call) {
    return answer(call).data();
  }

  /**
   * Sends a call and returns the whole answer, including members other than {@code data} (such as
   * {@code changes} of a pending network configuration, or {@code total} of a log).
   *
   * @throws ProxmoxException if Proxmox refuses the call, fails or can't be reached
   */
  Response answer(ApiCall call);

  /**
   * Sends a call and forwards the log lines of its task to the caller.
   *
   * @param lines receives the task's log lines while it runs, if this connection waits for the
   *     task; otherwise read the task's log afterwards
   */
  default Response answer(ApiCall call, Consumer<String> lines) {
    return answer(call);
  }

  /**
   * Uploads a file. The call is sent only once; Proxmox acts on it after it has received the whole
   * file.
   *
   * @throws ProxmoxException if Proxmox refuses the call, fails or can't be reached
   * @throws UnsupportedOperationException if this connection can't upload files
   */
  default Response upload(ApiCall call, FileUpload file) {
    throw new UnsupportedOperationException("this connection can't upload files");
  }

  /**
   * Sends a call whose answer is a file, and passes that on as it arrives.
   *
   * @throws IOException if the transfer breaks off, or the stream fails
   * @throws UnsupportedOperationException if this connection can't download files
   */
  default void download(ApiCall call, OutputStream to) throws IOException {
    throw new UnsupportedOperationException("this connection can't download files");
  }

  /** Returns the version of the node that answers, which shows that the connection works. */
  default String version() {
    return call(ApiCall.get("/version")).asObject().text("version", "unknown");
  }

  @Override
  void close();

  /**
   * An API answer.
   *
   * @param whole the object that contains {@code data} and, for some calls, further members
   */
  record Response(Json.Obj whole) {
    public Json data() {
      return whole.get("data");
    }

    /**
     * The task's log, if the task had already ended when the answer arrived; empty if the answer
     * only contains the task's ID.
     */
    public List<String> log() {
      return whole.get("log").elements().stream()
          .map(Json::asText)
          .filter(Objects::nonNull)
          .toList();
    }
  }
}
