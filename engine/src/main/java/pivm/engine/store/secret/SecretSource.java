package pivm.engine.store.secret;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.datacenter.access.AccessNames;
import pivm.engine.model.manifest.ObjectSecret;
import pivm.engine.model.manifest.SecretReader;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.model.manifest.SecretVariables;
import pivm.engine.text.UserText;

/** Reads secrets from the environment, files, systemd credentials and encrypted values. */
public final class SecretSource implements SecretReader {
  /** This is larger than any password or key list that Proxmox accepts. */
  private static final long MOST_BYTES = 64 * 1024;

  private final Map<String, String> environment;
  private final Path folder;
  private final @Nullable Set<String> allowed;
  private final Supplier<@Nullable ClusterKey> key;

  /**
   * @param environment environment variables, including systemd's {@code CREDENTIALS_DIRECTORY}
   * @param folder base folder for relative paths
   */
  public SecretSource(Map<String, String> environment, Path folder) {
    this(environment, folder, null, () -> null);
  }

  private SecretSource(
      Map<String, String> environment,
      Path folder,
      @Nullable Set<String> allowed,
      Supplier<@Nullable ClusterKey> key) {
    this.environment = Map.copyOf(environment);
    this.folder = folder;
    this.allowed = allowed;
    this.key = key;
  }

  /**
   * Returns a copy that allows only the listed secret references; such a copy is used for manifests
   * from a repository.
   *
   * @param references allowed references such as {@code env:WEB_PASSWORD}
   */
  public SecretSource only(Set<String> references) {
    return new SecretSource(environment, folder, references, key);
  }

  /** Returns a copy that can decrypt encrypted secrets. */
  public SecretSource with(Supplier<@Nullable ClusterKey> known) {
    return new SecretSource(environment, folder, allowed, known);
  }

  /**
   * Reads a secret and removes a single trailing line break.
   *
   * @throws SecretUnavailable if it doesn't exist or is invalid
   */
  @Override
  public String read(SecretReference reference) {
    if (allowed != null && !allowed.contains(reference.toString())) {
      throw new SecretUnavailable(
          reference,
          "the manager's settings don't allow manifests from a repository to use it",
          "add it to gitops.secrets in those settings");
    }
    String secret =
        switch (reference.source()) {
          case ENV -> variable(reference);
          case FILE -> file(reference);
          case SYSTEMD -> credential(reference);
          case AGE ->
              throw new SecretUnavailable(
                  reference,
                  "an encrypted secret can only be used in a manifest",
                  "use another source here");
        };
    String text = secret.replaceFirst("\r?\n\\z", "");
    if (text.isEmpty()) {
      throw new SecretUnavailable(reference, "it is empty", "give it a value");
    }
    if (AccessNames.isPersonalToken(text)) {
      throw new SecretUnavailable(
          reference,
          "it is a person's login, which no setting or manifest may refer to",
          "create another token: pivm setup --token-only");
    }
    return text;
  }

  @Override
  public String read(SecretReference reference, int vmid, String setting) {
    return read(
        reference,
        sealed -> sealed.vmids().contains(vmid) && sealed.key().equals(setting),
        "guest",
        vmid + (SecretVariables.isKey(setting) ? " " + setting : ""));
  }

  @Override
  public String read(SecretReference reference, ObjectSecret use) {
    return read(
        reference,
        sealed -> sealed.vmids().isEmpty() && use.isServedBy(sealed.key()),
        "field",
        use.toString());
  }

  private String read(
      SecretReference reference, Predicate<SealedSecret> isMeant, String noun, String words) {
    if (!reference.isEncrypted()) {
      return read(reference);
    }
    SealedSecret opened;
    try {
      opened = key(reference).open(reference);
    } catch (IllegalArgumentException unreadable) {
      throw new SecretUnavailable(
          reference,
          String.valueOf(unreadable.getMessage()),
          "encrypt it again: pivm secret encrypt " + words);
    }
    if (!isMeant.test(opened)) {
      throw new SecretUnavailable(
          reference,
          "it was encrypted for " + opened,
          "encrypt a secret for this " + noun + ": pivm secret encrypt " + words);
    }
    return opened.value();
  }

  private ClusterKey key(SecretReference reference) {
    ClusterKey known = key.get();
    if (known == null) {
      throw new SecretUnavailable(
          reference,
          "this machine has no key for decrypting secrets",
          "create one: pivm secret init");
    }
    return known;
  }

  private String variable(SecretReference reference) {
    String value = environment.get(reference.locator());
    if (value == null) {
      throw new SecretUnavailable(
          reference,
          "there is no environment variable " + reference.locator(),
          "set the variable when you run this command, or use EnvironmentFile= to set it in the systemd unit");
    }
    return value;
  }

  private String file(SecretReference reference) {
    try {
      Path file = folder.resolve(reference.locator());
      String problem = new FileTrust(FileTrust.allowed(environment, folder)).problem(file);
      if (problem != null) {
        throw new SecretUnavailable(
            reference,
            "another user could have modified it: " + problem,
            "if you trust it anyway: export " + FileTrust.VARIABLE + "=" + file);
      }
      return content(
          reference,
          file,
          "write the secret into that file, and make the file readable only by PIVM's user (mode 0600)");
    } catch (InvalidPathException noPath) {
      throw new SecretUnavailable(reference, "it is not a path", "use the form file:PATH");
    }
  }

  private String credential(SecretReference reference) {
    String name = reference.locator();
    String next = "add LoadCredential=" + name + ":PATH to the unit";
    if (name.contains("/") || name.startsWith(".")) {
      throw new SecretUnavailable(
          reference,
          "a credential name must not contain a slash or start with a dot",
          "write only its name");
    }
    String credentials = environment.get("CREDENTIALS_DIRECTORY");
    if (credentials == null || credentials.isEmpty()) {
      throw new SecretUnavailable(
          reference,
          "this process has no systemd credentials",
          next + ", or run it with systemd-run -p LoadCredential=" + name + ":PATH");
    }
    return content(reference, Path.of(credentials).resolve(name), next);
  }

  private static String content(SecretReference reference, Path file, String next) {
    try {
      if (!Files.isRegularFile(file)) {
        throw new SecretUnavailable(
            reference, Files.exists(file) ? file + " is not a file" : "there is no " + file, next);
      }
      if (Files.size(file) > MOST_BYTES) {
        throw new SecretUnavailable(
            reference,
            file + " is too large for a secret",
            "use a file that contains only the secret");
      }
      return UserText.withoutMark(UserText.decode(Files.readAllBytes(file)));
    } catch (NoSuchFileException gone) {
      throw new SecretUnavailable(reference, "there is no " + file, next);
    } catch (CharacterCodingException binary) {
      throw new SecretUnavailable(reference, file + " is not UTF-8 text", "save it as UTF-8");
    } catch (IOException unreadable) {
      throw new SecretUnavailable(
          reference, file + " can't be read (" + unreadable.getClass().getSimpleName() + ")", next);
    }
  }
}
