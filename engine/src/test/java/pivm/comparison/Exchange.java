package pivm.comparison;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;

/**
 * A call, its result, and the state that it left.
 *
 * @param reply {@code ok}, {@code task OK}, or the status and reason of a failure
 * @param reads the paths that were read after the call
 * @param state what they returned, without random and time-dependent parts
 */
record Exchange(ApiCall call, String reply, List<String> reads, SortedMap<String, String> state) {

  boolean accepted() {
    return reply.equals("ok") || reply.equals("task OK") || reply.equals("task with warnings");
  }

  String describe() {
    return call.method()
        + " "
        + call.path()
        + call.parameters().entrySet().stream().map(one -> " " + one).collect(Collectors.joining());
  }

  Json form() {
    var parameters = Json.object();
    call.parameters().forEach(parameters::put);
    var values = Json.object();
    state.forEach(values::put);
    return Json.object()
        .put("method", call.method().name())
        .put("path", call.path())
        .put("parameters", parameters.build())
        .put("reply", reply)
        .put("reads", Json.array(reads.stream().map(Json::of).toList()))
        .put("state", values.build())
        .build();
  }

  static Exchange of(Json.Obj form) {
    return new Exchange(
        new ApiCall(
            ApiCall.Method.valueOf(form.text("method", "")),
            form.text("path", ""),
            texts(form.get("parameters"))),
        form.text("reply", ""),
        form.list("reads").stream().map(path -> String.valueOf(path.asText())).toList(),
        texts(form.get("state")));
  }

  private static TreeMap<String, String> texts(Json object) {
    var texts = new TreeMap<String, String>();
    object
        .asObject()
        .members()
        .forEach((key, value) -> texts.put(key, String.valueOf(value.asText())));
    return texts;
  }
}
