package pivm.engine.kinds.datacenter.notification;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import pivm.engine.kinds.collection.Base64Text;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.KeyedShape;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.kinds.collection.ObjectShape;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.plan.ChangeAction;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;
import pivm.proxmox.schema.ApiTable;

/** Joins the targets of all types, which share their names but have separate paths. */
final class TargetShape extends ObjectShape {
  static final List<String> TYPES = List.of("sendmail", "smtp", "gotify", "webhook");

  private final KeyedShape ofType = new KeyedShape("name");

  @Override
  public SortedMap<String, Json.Obj> list(String path, ObjectReader reader) {
    var all = new TreeMap<String, Json.Obj>();
    reader
        .each(
            TYPES,
            type -> {
              SortedMap<String, Json.Obj> targets = ofType.list(path + "/" + type, reader);
              targets.replaceAll((_, target) -> readable(target).with("type", Json.of(type)));
              return targets;
            })
        .forEach(all::putAll);
    return all;
  }

  @Override
  public boolean seemsMissing(String path, String key, ObjectReader reader) {
    return TYPES.stream().allMatch(type -> ofType.seemsMissing(path + "/" + type, key, reader));
  }

  private static Json.Obj readable(Json.Obj listed) {
    Json.Obj target = Base64Text.decoded(listed, "body");
    String url = target.text("url");
    if (url != null) {
      target = target.with("url", Json.of(WebhookText.withoutTokens(url)));
    }
    String body = target.text("body");
    if (body != null) {
      target = target.with("body", Json.of(WebhookText.bodyWithoutTokens(body)));
    }
    List<Json> headers =
        target.list("header").stream()
            .map(one -> Json.of(WebhookText.plain(String.valueOf(one.asText()))))
            .toList();
    return headers.isEmpty() ? target : target.with("header", Json.array(headers));
  }

  /**
   * @param path ends with the target's type
   */
  @Override
  public ApiCall call(ApiCall.Method method, String path, String key) {
    return ofType.call(method, path, key);
  }

  /** The required parameters depend on a target's type, so all are optional here. */
  @Override
  public Map<String, ApiTable.Parameter> parameters(ApiCall.Method method, String path) {
    var all = new TreeMap<String, ApiTable.Parameter>();
    TYPES.forEach(type -> all.putAll(ofType.parameters(ApiCall.Method.PUT, path + "/" + type)));
    return all;
  }

  @Override
  public List<ApiCall> calls(ClusterCollection row, ObjectDifference change, ObjectFacts facts) {
    String path =
        row.path("") + "/" + (change.removes() ? change.before() : change.after()).get("type");
    if (change.removes()) {
      return List.of(call(ApiCall.Method.DELETE, path, change.id()));
    }
    var method = change.action() == ChangeAction.CREATE ? ApiCall.Method.POST : ApiCall.Method.PUT;
    // Proxmox can't delete the mode of an smtp target.
    var written = new TreeMap<>(change.written());
    written.replace("mode", new Setting.Unset(), Setting.of(row.field("mode").unset()));
    return List.of(withFields(call(method, path, change.id()), row, change.writing(written)));
  }
}
