package pivm.engine.plan.request;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import pivm.engine.report.NameList;
import pivm.engine.request.Request;
import pivm.proxmox.json.Json;

/** Describes requests in a few words. */
public final class RequestWords {

  private static final int MOST_NAMED = 8;

  private RequestWords() {}

  /** Names a request with its guests or nodes: {@code shutdown 100, 101}. */
  public static String of(Request request) {
    Json.Obj form = RequestForm.write(request);
    List<String> targets =
        Stream.of("vmids", "vmid", "nodes", "node", "volumes")
            .map(form::get)
            .flatMap(one -> one instanceof Json.Arr ? one.elements().stream() : Stream.of(one))
            .map(Json::asText)
            .filter(Objects::nonNull)
            .toList();
    return (kind(request) + " " + (targets.isEmpty() ? "" : NameList.some(targets, MOST_NAMED)))
        .strip();
  }

  /**
   * Names a request without its objects, which not everybody may see: {@code update containers}.
   */
  public static String kind(Request request) {
    Json.Obj form = RequestForm.write(request);
    String word =
        switch (request) {
          case Request.Reconcile _ -> "apply";
          case Request.Act _ -> form.get("action").asObject().text("do", "");
          case Request.Maintenance node -> node.end() ? "bring back node" : "empty node";
          default -> form.text("request", "");
        };
    return word.replace('-', ' ');
  }
}
