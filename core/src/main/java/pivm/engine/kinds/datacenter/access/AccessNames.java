package pivm.engine.kinds.datacenter.access;

import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.model.access.AccessHolder;
import pivm.proxmox.config.CachedPatterns;
import pivm.proxmox.json.Json;

/**
 * The names of users, tokens, groups and realms (pve-access-control, {@code PVE/Auth/Plugin.pm}).
 */
public final class AccessNames {
  /** Begins the comment of the user that {@code pivm setup} creates. */
  public static final String SETUP_COMMENT = "made by pivm setup";

  static final String NAME = "[A-Za-z0-9._-]+";
  static final String REALM = "[A-Za-z][A-Za-z0-9._-]+";
  static final String USER = "[^\\x00-\\x20:/]+@" + REALM;
  static final String TOKEN = USER + "!" + REALM;

  /** The member with which the shapes mark an object of PIVM or of a directory. */
  static final String PROVIDED = "provided";

  /** Begins the name of the token that {@code pivm login} creates for a person. */
  public static final String PERSONAL_TOKEN = "pivm-login-";

  private AccessNames() {}

  /** True for a person's token from {@code pivm login}, with or without its secret. */
  public static boolean isPersonalToken(@Nullable String token) {
    return token != null
        && CachedPatterns.matches(
            USER + "!" + PERSONAL_TOKEN + "[A-Za-z0-9-]*-[0-9a-f]{6}(=\\S+)?", token);
  }

  /** True for the user or token that PIVM is connected as, and for that token's user. */
  static boolean isConnected(String id, ObjectReader reader) {
    return id.equals(reader.identity())
        || id.equals(AccessHolder.account(reader.identity()).user());
  }

  /** True for a listed user whose tokens PIVM itself works with. */
  public static boolean isPivms(Json.Obj user) {
    return user.text("userid", "").equals("pivm@pve")
        || user.text("comment", "").startsWith(SETUP_COMMENT);
  }
}
