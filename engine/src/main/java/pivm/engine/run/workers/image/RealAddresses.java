package pivm.engine.run.workers.image;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import pivm.engine.kinds.image.WebAddresses;

/**
 * Holds the full URLs of sources, since plans and journals only contain them with the secrets
 * removed. The full URLs are only kept in memory; a later run reads them from the manifest again.
 */
public final class RealAddresses {
  private final Map<String, String> real = new ConcurrentHashMap<>();

  void note(String address) {
    if (WebAddresses.secret(address)) {
      real.put(WebAddresses.label(address), address);
    }
  }

  String of(String label) {
    return real.getOrDefault(label, label);
  }
}
