package pivm.engine.kinds.datacenter.access;

import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.model.access.AccessHolder;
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

  private AccessNames() {}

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
