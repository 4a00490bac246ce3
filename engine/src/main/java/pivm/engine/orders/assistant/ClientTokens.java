package pivm.engine.orders.assistant;

import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.rails.Actor;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.proxmox.json.Json;

/** The tokens of AI clients. Only a digest is stored, never the token. */
public record ClientTokens(Store store) {
  private static final String DOCUMENT = "assistant-passes";
  private static final int BYTES = 32;
  private static final int DIGITS = 32;
  private static final int MOST = 100;
  private static final String BEGIN = "pivm_";

  /**
   * A token.
   *
   * @param digest the token's digest
   * @param client the client that uses it: {@code gemini}
   * @param user the Proxmox user whose rights it has: {@code ops@pve}
   * @param by the person who created it
   */
  public record Token(String digest, String client, String user, String by, Instant until) {}

  public List<Token> all() {
    return RecordCodec.COMMON.list(Token.class, store.read(DOCUMENT));
  }

  /**
   * Creates a token and revokes any earlier token for the same client and user.
   *
   * @return the token, which can't be shown again
   * @throws IllegalArgumentException if the actor is not a person
   */
  public String give(String client, String user, Actor by, Instant until) {
    if (!(by instanceof Actor.Human)) {
      throw new IllegalArgumentException("only a person can give an assistant access");
    }
    byte[] bytes = new byte[BYTES];
    new SecureRandom().nextBytes(bytes);
    String token = BEGIN + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    var pass = new Token(digest(token), client, user, by.label(), until);
    change(client, user, pass);
    return token;
  }

  /** Revokes all tokens of a client. */
  public void end(String client) {
    change(client, null, null);
  }

  private void change(String client, @Nullable String user, @Nullable Token fresh) {
    store.change(
        DOCUMENT,
        before -> {
          var remaining = new ArrayList<Json>();
          for (Json.Obj form : before.objects()) {
            Token one = RecordCodec.COMMON.read(Token.class, form);
            if (!one.client().equals(client) || (user != null && !one.user().equals(user))) {
              remaining.add(form);
            }
          }
          if (fresh != null) {
            remaining.add(RecordCodec.COMMON.write(fresh));
          }
          return Json.array(
              remaining.subList(Math.max(0, remaining.size() - MOST), remaining.size()));
        });
  }

  /** Finds the owner of a token; null if the token is unknown or expired. */
  public @Nullable Token find(String token, Instant now) {
    String digest = digest(token);
    return all().stream()
        .filter(one -> one.digest().equals(digest) && now.isBefore(one.until()))
        .findFirst()
        .orElse(null);
  }

  /** Returns true if a token can't be intercepted on its way to the given address. */
  public static boolean isSafe(String address) {
    return address.matches("https://.*|http://(localhost|127([.]\\d+){3}|\\[::1])(:\\d+)?(/.*)?");
  }

  private static String digest(String token) {
    return TextDigest.of(token, DIGITS);
  }
}
