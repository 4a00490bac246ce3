package pivm.engine.kinds.collection;

/**
 * A secret that the API takes in Base64; it stores anything else as garbage. Users may give either
 * form.
 *
 * @param plainMark a text that only the plain form contains
 */
public record Base64Secret(SecretForm.Shown shows, String plainMark) implements SecretForm {

  @Override
  public String sent(String secret) {
    return secret.contains(plainMark) ? SecretForm.base64(secret) : secret.strip();
  }
}
