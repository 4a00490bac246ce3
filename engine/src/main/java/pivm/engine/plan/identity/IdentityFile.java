package pivm.engine.plan.identity;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.manifests.SafeFile;
import pivm.engine.manifests.Workspace;
import pivm.engine.report.PrintableText;
import pivm.engine.text.JsonTree;
import pivm.engine.text.JsonTreeReader;
import pivm.proxmox.https.CertificateFingerprint;

/**
 * The file in which a repository names its clusters, by the fingerprints of their certificate
 * authorities.
 */
public record IdentityFile(Path file) {
  public static final String PATH = "cluster/identity.json";
  private static final String LIST = "fingerprints";
  private static final long LARGEST = 1 << 20;

  public static IdentityFile of(Workspace workspace) {
    Path place = workspace.selectedManifests();
    return new IdentityFile(
        (Files.isDirectory(place.resolve("cluster"))
                ? place
                : Objects.requireNonNullElse(Workspace.treeAbove(place), place))
            .resolve(PATH));
  }

  /**
   * Returns the fingerprints; none if there is no file.
   *
   * @throws PivmException if the file is invalid
   */
  public List<String> read() {
    try {
      if (!Files.exists(file)) {
        return List.of();
      }
      if (Files.size(file) > LARGEST) {
        throw new IOException("it is larger than 1 MiB");
      }
      JsonTree.Member list =
          JsonTreeReader.parse(SafeFile.read(file)) instanceof JsonTree.Obj top
              ? top.find(LIST)
              : null;
      if (list == null || !(list.value() instanceof JsonTree.Arr all)) {
        throw new IOException("it has no list \"" + LIST + "\"");
      }
      return all.elements().stream()
          .map(one ->
              CertificateFingerprint.parse(
                      one instanceof JsonTree.Text text ? text.value() : one.describe())
                  .text())
          .toList();
    } catch (IOException | RuntimeException invalid) {
      throw new PivmException(
          ExitCode.BAD_MANIFEST,
          invalid,
          PATH + " can't be read: " + PrintableText.ended(String.valueOf(invalid.getMessage())),
          "Correct it, or delete it and run: pivm cluster accept");
    }
  }

  void write(Collection<String> fingerprints) {
    try {
      SafeFile.write(file, text(fingerprints));
    } catch (IOException unwritable) {
      throw new UncheckedIOException("cannot write " + file, unwritable);
    }
  }

  public static String text(Collection<String> fingerprints) {
    return fingerprints.stream()
        .collect(
            Collectors.joining("\",\n    \"", "{\n  \"" + LIST + "\": [\n    \"", "\"\n  ]\n}\n"));
  }
}
