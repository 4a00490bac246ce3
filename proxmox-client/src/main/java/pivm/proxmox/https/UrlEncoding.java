package pivm.proxmox.https;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import pivm.proxmox.ApiCall;

/** URL encoding of paths, queries and forms. */
final class UrlEncoding {
  private static final HexFormat HEX = HexFormat.of().withUpperCase();
  private static final String IN_PATHS = "-_.~/:@!$&'()*+,;=";

  private UrlEncoding() {}

  /**
   * Encodes a path. Slashes aren't escaped, whether they separate segments or belong to a volume ID
   * at the end of the path.
   */
  static String path(String path) {
    return encode(path, IN_PATHS);
  }

  /**
   * Encodes a form or query. Equals signs in values are escaped too, because the server would
   * otherwise misinterpret them.
   */
  static String form(ApiCall call) {
    var form = new StringBuilder();
    call.parameters()
        .keySet()
        .forEach(name ->
            call.elements(name)
                .forEach(value -> {
                  if (!form.isEmpty()) {
                    form.append('&');
                  }
                  form.append(encode(name, "-_.~")).append('=').append(encode(value, "-_.~"));
                }));
    return form.toString();
  }

  static String encode(String text, String plain) {
    var encoded = new StringBuilder(text.length() + 16);
    for (byte b : text.getBytes(StandardCharsets.UTF_8)) {
      char c = (char) (b & 0xff);
      if ((c < 0x80 && Character.isLetterOrDigit(c)) || plain.indexOf(c) >= 0) {
        encoded.append(c);
      } else {
        encoded.append('%').append(HEX.toHexDigits(b));
      }
    }
    return encoded.toString();
  }
}
