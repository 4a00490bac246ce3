package pivm.engine.kinds.datacenter.options;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.SecretForm;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;

/** The credentials in the proxy's URL, which manifests declare as a secret of their own. */
final class ProxyLogin implements SecretForm {
  static final String FIELD = "http_proxy_login";
  static final String PROXY = "http_proxy";
  private static final String SCHEME = "http://";

  /** Moves the credentials out of the URL that Proxmox returns. */
  static Json.Obj separated(Json.Obj options) {
    String url = options.text(PROXY, "");
    int at = url.lastIndexOf('@');
    return at < 0
        ? options
        : options
            .with(PROXY, Json.of(SCHEME + url.substring(at + 1)))
            .with(FIELD, Json.of(url.substring(0, at).replaceFirst("^" + SCHEME, "")));
  }

  @Override
  public Shown shows() {
    return Shown.SECRET;
  }

  @Override
  public @Nullable String problem(String secret) {
    return secret.strip().matches("[!-~&&[^/?#]]+")
        ? null
        : "is not USER:PASSWORD as in a URL; write special characters such as / in the form %2F";
  }

  @Override
  public ApiCall addTo(ApiCall call, String setting, String secret) {
    String server = Objects.requireNonNull(call.parameters().get(PROXY)).substring(SCHEME.length());
    return call.withSecret(PROXY, SCHEME + secret.strip() + "@" + server).hiding(secret.strip());
  }
}
