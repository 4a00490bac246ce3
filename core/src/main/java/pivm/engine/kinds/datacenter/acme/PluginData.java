package pivm.engine.kinds.datacenter.acme;

import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.SecretForm;

/** A DNS provider's settings. The API takes them in Base64, and returns their bytes. */
final class PluginData implements SecretForm {
  @Override
  public Shown shows() {
    return Shown.SECRET;
  }

  @Override
  public Comparison compare(String secret, String shown) {
    String decoded =
        new String(shown.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    return Stream.of(shown, decoded)
            .anyMatch(one -> lines(one).sorted().toList().equals(lines(secret).sorted().toList()))
        ? Comparison.SAME
        : Comparison.DIFFERENT;
  }

  @Override
  public @Nullable String problem(String secret) {
    return lines(secret).allMatch(line -> line.matches("\\w+=.*"))
            && lines(secret).anyMatch(line -> line.matches("\\w+==*[^=].*"))
        ? null
        : "must have one KEY=VALUE per line, without export, comments or Base64";
  }

  @Override
  public String sent(String secret) {
    return SecretForm.base64(String.join("\n", lines(secret).toList()) + "\n");
  }

  private static Stream<String> lines(String text) {
    return text.lines().map(String::strip).filter(line -> !line.isEmpty());
  }
}
