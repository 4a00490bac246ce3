package pivm.proxmox.https;

/** Credentials for the Proxmox API. {@code toString} never contains secrets. */
public sealed interface Credentials {

  /** The owner of the credentials: {@code user@realm} or {@code user@realm!name}. */
  String owner();

  /**
   * An API token.
   *
   * @param id {@code user@realm!name}
   */
  record ApiToken(String id, String secret) implements Credentials {
    public ApiToken {
      if (!id.matches("[^\\s@!]+@[^\\s@!]+![^\\s@!=]+")) {
        throw new IllegalArgumentException(
            "'" + id + "' is not a valid token name: expected USER@REALM!NAME");
      }
    }

    /**
     * Parses {@code USER@REALM!NAME=SECRET}.
     *
     * @throws IllegalArgumentException if the format is wrong; the message doesn't contain the
     *     secret
     */
    public static ApiToken parse(String text) {
      int equals = text.indexOf('=');
      if (equals < 0) {
        throw new IllegalArgumentException(
            "the token has no secret: expected USER@REALM!NAME=SECRET");
      }
      return new ApiToken(text.substring(0, equals), text.substring(equals + 1));
    }

    @Override
    public String owner() {
      return id;
    }

    @Override
    public String toString() {
      return id + "=***";
    }
  }

  /**
   * A user name and password. The client uses them to get a login ticket, which it renews
   * automatically.
   *
   * @param user {@code user@realm}
   */
  record Login(String user, String password) implements Credentials {
    @Override
    public String owner() {
      return user;
    }

    @Override
    public String toString() {
      return user + ":***";
    }
  }
}
