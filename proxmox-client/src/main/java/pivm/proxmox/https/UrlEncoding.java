package pivm.proxmox.https;

import pivm.proxmox.ApiCall;
import pivm.proxmox.config.PercentEscapes;

/** URL encoding of paths, queries and forms. */
final class UrlEncoding {

  private static final String IN_PATHS = "-_.~/:@!$&'()*+,;=";

  private UrlEncoding() {}

  /**
   * Encodes a path. Slashes aren't escaped, whether they separate segments or belong to a volume ID
   * at the end of the path.
   */
  static String path(String path) {
    return PercentEscapes.encode(
        path, one -> Character.isLetterOrDigit(one) || IN_PATHS.indexOf(one) >= 0);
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
                  form.append(PercentEscapes.url(name))
                      .append('=')
                      .append(PercentEscapes.url(value));
                }));
    return form.toString();
  }
}
