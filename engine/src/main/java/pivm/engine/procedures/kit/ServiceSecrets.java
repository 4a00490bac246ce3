package pivm.engine.procedures.kit;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.SecretField;
import pivm.engine.kinds.datacenter.access.AccessRows;
import pivm.engine.kinds.datacenter.metrics.MetricRows;
import pivm.engine.kinds.datacenter.notification.NotificationRows;

/**
 * Reads the secrets of realms, metric servers and notification targets from a kit's copy of {@code
 * /etc/pve}.
 */
public record ServiceSecrets(Kit kit) {
  /** Returns an empty text if the kit doesn't have the secret. */
  public String of(ClusterCollection row, String id, String field) {
    if (row.equals(AccessRows.REALMS) && field.equals("password")) {
      return Stream.concat(lines("priv/realm/" + id + ".pw"), lines("priv/ldap/" + id + ".pw"))
          .findFirst()
          .orElse("");
    }
    if (row.equals(MetricRows.METRIC_SERVERS) && field.equals("token")) {
      return lines("priv/metricserver/" + id + ".pw").findFirst().orElse("");
    }
    return row.equals(NotificationRows.TARGETS) ? ofTarget(id, field) : "";
  }

  /** A webhook's secrets are lines such as {@code secret name=key,value=BASE64}. */
  private String ofTarget(String id, String field) {
    boolean named = field.contains(".");
    String start = named ? "secret name=" + SecretField.name(field) + ",value=" : field + " ";
    String value =
        lines("priv/notifications.cfg")
            .dropWhile(line -> !line.matches("\\w+:\\s*" + Pattern.quote(id) + "\\s*"))
            .takeWhile(line -> !line.isBlank())
            .map(String::strip)
            .filter(line -> line.startsWith(start))
            .map(line -> line.substring(start.length()))
            .findFirst()
            .orElse("");
    return named
        ? new String(Base64.getMimeDecoder().decode(value), StandardCharsets.UTF_8)
        : value;
  }

  private Stream<String> lines(String file) {
    return kit.files().text(KitFiles.PVE + file).lines();
  }
}
