package pivm.engine.run.workers.oci;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.engine.manifests.SafeFile;
import pivm.engine.model.manifest.ImageReference;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/** Reads the file that {@code skopeo login} writes, which a node also uses to pull images. */
final class RegistryLogins {
  private RegistryLogins() {}

  /**
   * Returns the {@code Authorization} header for an image's registry; null if there is no login.
   */
  static @Nullable String of(ImageReference image, Map<String, String> environment)
      throws IOException {
    String file = file(environment);
    if (!Files.isRegularFile(Path.of(file))) {
      return null;
    }
    Json.Obj logins;
    try {
      logins =
          JsonText.read(SafeFile.readWithoutMark(Path.of(file))).asObject().get("auths").asObject();
    } catch (JsonText.Malformed | IOException unreadable) {
      throw new IOException("the logins in " + file + " can't be read", unreadable);
    }
    // A login may be limited to a namespace or a repository.
    for (String key = image.registry() + "/" + image.repository();
        !key.isEmpty();
        key = key.substring(0, Math.max(0, key.lastIndexOf('/')))) {
      String login = logins.get(key).asObject().text("auth");
      if (login != null) {
        return "Basic " + login;
      }
    }
    return null;
  }

  static String file(Map<String, String> environment) {
    String home = environment.get("HOME");
    if (home == null && environment.containsKey("INVOCATION_ID")) {
      // systemd sets no HOME for the services of root.
      home = System.getProperty("user.home");
    }
    return environment.getOrDefault(
        "REGISTRY_AUTH_FILE", home == null ? "" : home + "/.config/containers/auth.json");
  }
}
