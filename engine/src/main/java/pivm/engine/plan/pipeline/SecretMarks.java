package pivm.engine.plan.pipeline;

import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.UUID;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import pivm.engine.model.manifest.SecretReader;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.engine.rails.rule.RootSteps;
import pivm.engine.store.Store;
import pivm.engine.store.secret.SecretUnavailable;
import pivm.proxmox.json.Json;

/**
 * Marks the values of the secrets that root is asked to send, so that another value behind the same
 * reference is another question. A mark is keyed with a random number in PIVM's private data, so
 * whoever reads a question can't test a guess against it.
 */
record SecretMarks(Store store, SecretReader secrets) {
  private static final String DOCUMENT = "secret-marks";
  private static final String ALGORITHM = "HmacSHA256";
  private static final int BYTES = 8;

  Map<SecretReference, String> of(ReviewedPlan reviewed) {
    var marks = new HashMap<SecretReference, String>();
    reviewed.plan().steps().stream()
        .filter(step -> reviewed.personal().root().contains(step.id()))
        .flatMap(step -> RootSteps.secrets(step.operation()))
        .filter(reference -> !reference.isEncrypted())
        .distinct()
        .forEach(reference -> {
          try {
            marks.put(reference, mark(reference + "\n" + secrets.read(reference)));
          } catch (SecretUnavailable | UncheckedIOException unusable) {
            // No run can send it either. Once one can, it has a mark, and root is asked again.
          }
        });
    return marks;
  }

  private String mark(String text) {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(new SecretKeySpec(key().getBytes(StandardCharsets.UTF_8), ALGORITHM));
      return HexFormat.of().formatHex(mac.doFinal(text.getBytes(StandardCharsets.UTF_8)), 0, BYTES);
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException("every Java has " + ALGORITHM, missing);
    }
  }

  private String key() {
    if (keyIn(store.read(DOCUMENT)).isEmpty()) {
      Json fresh = Json.object().put("key", UUID.randomUUID().toString()).build();
      store.change(DOCUMENT, before -> keyIn(before).isEmpty() ? fresh : before);
    }
    return keyIn(store.read(DOCUMENT));
  }

  private static String keyIn(Json document) {
    return document.asObject().text("key", "");
  }
}
