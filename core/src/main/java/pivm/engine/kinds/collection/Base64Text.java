package pivm.engine.kinds.collection;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import pivm.proxmox.json.Json;

/** Text that Proxmox stores in Base64, and that manifests declare as plain text. */
public final class Base64Text {
  /** Begins a value that Proxmox has stored, but can't decode. No declared value is equal to it. */
  private static final String DAMAGED = "(not Base64) ";

  /** For a field that the row's shape has {@link #decoded}. */
  public static final FieldFormat FORMAT =
      new FieldFormat(
              "text",
              text ->
                  text.contains(DAMAGED)
                      ? "isn't stored as Base64, so Proxmox can't use it; declare it as plain text"
                      : null)
          .sentAs(SecretForm::base64);

  private Base64Text() {}

  public static String decoded(String stored) {
    try {
      return StandardCharsets.UTF_8
          .newDecoder()
          .decode(ByteBuffer.wrap(Base64.getDecoder().decode(stored)))
          .toString();
    } catch (IllegalArgumentException | CharacterCodingException damaged) {
      return DAMAGED + stored;
    }
  }

  /** Decodes an optional member of an object. */
  public static Json.Obj decoded(Json.Obj object, String member) {
    String stored = object.text(member);
    return stored == null ? object : object.with(member, Json.of(decoded(stored)));
  }
}
