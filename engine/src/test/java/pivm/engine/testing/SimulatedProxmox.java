package pivm.engine.testing;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxErrors;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.json.Doc;
import pivm.simulator.json.JsonOut;

/** A simulated cluster within this process, with simulated time and access through an API token. */
public final class SimulatedProxmox implements Proxmox, TimeSource {
  private final SimulatedCluster cluster;
  private final @Nullable String token;

  /**
   * @param token {@code USER@REALM!NAME=SECRET}; null for a root shell
   */
  public SimulatedProxmox(SimulatedCluster cluster, @Nullable String token) {
    this.cluster = cluster;
    this.token = token;
  }

  public SimulatedCluster cluster() {
    return cluster;
  }

  @Override
  public Response answer(ApiCall call) {
    SimRequest request = SimRequest.of(call.method().name(), call.path());
    for (String name : call.parameters().keySet()) {
      List<String> values = call.elements(name);
      request = request.with(name, values.size() == 1 ? values.getFirst() : values);
    }
    int equals = token == null ? -1 : token.lastIndexOf('=');
    request =
        token == null
            ? request.root()
            : request.token(token.substring(0, equals), token.substring(equals + 1));
    SimResponse response = cluster.handle(request);
    return switch (response.outcome()) {
      case ANSWERED -> answered(call, response);
      case LOST_BEFORE_EFFECT ->
          throw new ProxmoxException.Unreachable(call, "connection reset", !call.isRead(), null);
      case LOST_AFTER_EFFECT ->
          throw new ProxmoxException.Unreachable(call, "connection reset", !call.isRead(), null);
    };
  }

  private static Response answered(ApiCall call, SimResponse response) {
    Json.Obj body = json(response.body()).asObject();
    if (response.status() == 200) {
      return new Response(body);
    }
    Map<String, String> errors = new TreeMap<>();
    body.get("errors")
        .asObject()
        .members()
        .forEach((name, text) -> errors.put(name, String.valueOf(text.asText())));
    throw ProxmoxErrors.of(call, response.status(), response.reason(), errors);
  }

  /** Converts a part of an answer. Writing it as text and parsing that takes much longer. */
  public static Json json(@Nullable Object value) {
    return switch (value) {
      case null -> Json.Null.NULL;
      case String text -> Json.of(text);
      case Boolean flag -> Json.of(flag.booleanValue());
      case Number number -> new Json.Num(JsonOut.number(number));
      case Doc doc -> {
        var members = LinkedHashMap.<String, Json>newLinkedHashMap(doc.names().size());
        doc.entries().forEach(member -> members.put(member.getKey(), json(member.getValue())));
        yield new Json.Obj(members);
      }
      case Iterable<?> items -> {
        List<Json> values = new ArrayList<>();
        items.forEach(item -> values.add(json(item)));
        yield Json.array(values);
      }
      default -> Json.of(value.toString());
    };
  }

  @Override
  public Instant now() {
    return cluster.now();
  }

  @Override
  public void sleep(Duration duration) {
    cluster.advance(duration);
  }

  @Override
  public void close() {}
}
