package pivm.engine.connect;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import pivm.engine.manifests.SafeFile;
import pivm.engine.model.inventory.TextDigest;
import pivm.proxmox.ApiCall;
import pivm.proxmox.FileUpload;
import pivm.proxmox.Proxmox;
import pivm.proxmox.files.ClusterFilesystem;
import pivm.proxmox.json.JsonText;

/**
 * A timer's connection on a node. A timer with nothing to do only asks the API for its permissions
 * and the pools, and starting TLS would take a fifth of its CPU time. So it reuses the answers
 * while the files that they follow from are unchanged, and only another call connects.
 */
final class TimerConnection implements Proxmox {

  /** The files don't change when a token expires or the API stops. */
  private static final Duration FRESH = Duration.ofHours(1);

  private final ClusterFilesystem files;
  private final Path folder;
  private final String login;
  private final Supplier<Proxmox> connecting;
  private final Set<String> notAskedYet =
      new ConcurrentSkipListSet<>(Set.of("/access/permissions", "/pools"));
  private @Nullable Proxmox connected;

  /**
   * @param login all that the connection depends on: addresses, fingerprints and tokens
   */
  TimerConnection(
      ClusterFilesystem files, Path stateFolder, String login, Supplier<Proxmox> connecting) {
    this.files = files;
    this.folder = stateFolder.resolve("cache");
    this.login = login;
    this.connecting = connecting;
  }

  @Override
  public Response answer(ApiCall call) {
    String basis =
        call.method() == ApiCall.Method.GET
                && call.parameters().isEmpty()
                && notAskedYet.remove(call.path())
            ? basis()
            : null;
    if (basis == null) {
      return api().answer(call);
    }
    Path cache = folder.resolve(call.path().substring(call.path().lastIndexOf('/') + 1));
    Response answer = isConnected() ? null : remembered(cache, basis);
    if (answer == null) {
      answer = api().answer(call);
      try {
        SafeFile.write(cache, basis + JsonText.write(answer.whole()));
      } catch (IOException readOnly) {
        // The next timer asks again.
      }
    }
    return answer;
  }

  @Override
  public Response answer(ApiCall call, Consumer<String> lines) {
    return api().answer(call, lines);
  }

  /** Returns a line that identifies what the answers follow from; null if it can't be read. */
  private @Nullable String basis() {
    try {
      String users = files.text("user.cfg");
      String tokens = files.text("priv/token.cfg");
      return users == null || tokens == null
          ? null
          : new TextDigest().add(login).add(users).add(tokens).hex(16) + "\n";
    } catch (UncheckedIOException notRoot) {
      return null;
    }
  }

  private static @Nullable Response remembered(Path cache, String basis) {
    try {
      Duration age = Duration.between(Files.getLastModifiedTime(cache).toInstant(), Instant.now());
      String text = Files.readString(cache);
      return age.abs().compareTo(FRESH) < 0 && text.startsWith(basis)
          ? new Response(JsonText.read(text.substring(basis.length())).asObject())
          : null;
    } catch (IOException | JsonText.Malformed none) {
      return null;
    }
  }

  @Override
  public void download(ApiCall call, OutputStream to) throws IOException {
    api().download(call, to);
  }

  @Override
  public Response upload(ApiCall call, FileUpload file) {
    return api().upload(call, file);
  }

  synchronized boolean isConnected() {
    return connected != null;
  }

  private synchronized Proxmox api() {
    if (connected == null) {
      connected = connecting.get();
    }
    return connected;
  }

  @Override
  public synchronized void close() {
    if (connected != null) {
      connected.close();
    }
  }
}
