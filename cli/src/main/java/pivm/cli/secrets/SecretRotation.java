package pivm.cli.secrets;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import pivm.cli.terminal.CommandCall;
import pivm.engine.ExitCode;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.store.secret.ClusterKey;

/** Encrypts the secrets in all manifests again, and leaves the rest of their text unchanged. */
final class SecretRotation {
  private static final Pattern SEALED = Pattern.compile("(?<=\"age:)[A-Za-z0-9+/=]+(?=\")");

  private SecretRotation() {}

  /** Returns the JSON files in the folders of the manifests. */
  static List<Path> manifests(CommandCall call) throws IOException {
    // Fails outside a manifest folder.
    SecretRecipients.read(call);
    List<Path> found = new ArrayList<>();
    for (String name : List.of(GuestManifests.FOLDER, ClusterCollections.EVERY)) {
      Path folder = SecretRecipients.file(call.workspace()).resolveSibling(name);
      if (Files.isDirectory(folder)) {
        try (Stream<Path> files = Files.walk(folder)) {
          files
              .filter(file -> file.toString().endsWith(".json") && Files.isRegularFile(file))
              .sorted()
              .forEach(found::add);
        }
      }
    }
    return found;
  }

  static ExitCode reseal(CommandCall call, List<Path> manifests, ClusterKey key)
      throws IOException {
    ExitCode exit = ExitCode.DONE;
    // Entries that share a value go on sharing one.
    var renewed = new HashMap<String, String>();
    for (Path file : manifests) {
      String text = SafeFile.read(call.workspace().trusted(file));
      var edited = new StringBuilder();
      Matcher sealed = SEALED.matcher(text);
      while (sealed.find()) {
        try {
          sealed.appendReplacement(
              edited,
              renewed.computeIfAbsent(
                  sealed.group(),
                  old ->
                      key.reseal(new SecretReference(SecretReference.Source.AGE, old)).locator()));
        } catch (IllegalArgumentException foreign) {
          call.shell()
              .err()
              .println(
                  "left out: a secret in "
                      + call.shell().relative(file)
                      + ": "
                      + foreign.getMessage());
          exit = ExitCode.PARTLY_DONE;
        }
      }
      if (!text.contentEquals(sealed.appendTail(edited))) {
        SafeFile.write(file, edited.toString());
      }
    }
    call.output()
        .line(
            "Encrypted "
                + CountedNouns.of(renewed.size(), "secret")
                + " again. The old keys still decrypt older commits, so if one has leaked, change the secrets too.");
    return exit;
  }
}
