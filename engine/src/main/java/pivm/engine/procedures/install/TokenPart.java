package pivm.engine.procedures.install;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import pivm.proxmox.Proxmox;

/**
 * An API token and the file with its secret. Proxmox shows the secret only once, so the secret
 * can't be recovered if the file is lost.
 */
public final class TokenPart implements InstallPart {
  private final ProxmoxAccess access;
  private final String user;
  private final String token;
  private final Path place;
  private final String path;
  private final SetupRecord setupRecord;
  private final boolean renew;

  /**
   * @param token the token's name
   * @param place the file's actual location; {@code path} is the one shown to users
   * @param renew true to replace a token whose secret is lost
   */
  public TokenPart(
      Proxmox root,
      String user,
      String token,
      Path place,
      String path,
      SetupRecord setupRecord,
      boolean renew) {
    this.access = new ProxmoxAccess(root);
    this.user = user;
    this.token = token;
    this.place = place;
    this.path = path;
    this.setupRecord = setupRecord;
    this.renew = renew;
  }

  @Override
  public String type() {
    return "token";
  }

  @Override
  public String name() {
    return user + "!" + token;
  }

  @Override
  public String detail() {
    return path;
  }

  @Override
  public boolean fromOtherSetup() {
    return renew;
  }

  @Override
  public Inspection inspect() throws IOException {
    boolean exists = access.tokens(user).contains(token);
    if (!exists) {
      return new Inspection(State.MISSING, access.policy().withExpiry(""));
    }
    if (hasSecret()) {
      return renew
          ? new Inspection(State.OTHER, access.policy().withExpiry("a new token was requested"))
          : Inspection.of(State.THERE);
    }
    SetupRecord.Entry known = setupRecord.find(this);
    boolean neverUsed = known != null && known.progress() == SetupRecord.Progress.MAKING;
    return renew || neverUsed
        ? new Inspection(State.OTHER, access.policy().withExpiry("its secret is lost"))
        : new Inspection(
            State.BARRED,
            "it exists, and "
                + path
                + " does not contain its secret; use --new-token to create a new token");
  }

  private boolean hasSecret() throws IOException {
    return Files.isRegularFile(place) && Files.readString(place).startsWith(name() + "=");
  }

  @Override
  public void make() throws IOException {
    ProxmoxAccess.attempt(
        "the token " + name() + " can't be created",
        () -> {
          String secret = access.newToken(name(), false, "");
          if (access.policy().separates()) {
            access.grants().stream()
                .filter(grant -> grant.principal().equals(user))
                .forEach(grant -> access.grant(name(), grant.path(), grant.role()));
          }
          keep(secret + "\n");
        });
  }

  private void keep(String text) {
    try {
      new FilePart(place, path, text, "rw-------", "", true).make();
    } catch (IOException unwritable) {
      throw new java.io.UncheckedIOException(path + " can't be written", unwritable);
    }
  }

  @Override
  public String remove() throws IOException {
    ProxmoxAccess.attempt(
        "the token " + name() + " can't be removed", () -> access.removeToken(name()));
    Files.deleteIfExists(place);
    return "";
  }
}
