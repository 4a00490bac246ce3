package pivm.engine.migration;

import java.util.List;
import java.util.function.Function;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.store.RecordCodec;
import pivm.proxmox.json.Json;

/** Converts the git agent's state, in a store or in a kit. */
public final class FormerAgent {
  private static final String DOCUMENT = "gitops";

  /** Had the commit whose plan a person had confirmed. */
  private static final String FIRST = "gitops-first";

  static final Conversion CONVERSION =
      Conversion.moving(
          DOCUMENT,
          List.of(FIRST),
          store -> {
            Json first = store.read(FIRST);
            return state -> converted(state, first);
          });

  private FormerAgent() {}

  /** Reads one of a kit's documents. */
  public static Json read(String name, Function<String, Json> kit) {
    return name.equals(DOCUMENT) ? converted(kit.apply(name), kit.apply(FIRST)) : kit.apply(name);
  }

  private static Json converted(Json stored, Json first) {
    Json.Obj state = stored.asObject();
    Json.Obj left = state.get("left").asObject();
    String applied = state.text("applied");
    if (applied == null
        && !first.isNull()
        && left.get("fields").asObject().list("commits").isEmpty()) {
      var part = RecordCodec.COMMON.read(RequestedFields.CommitPart.class, first.asObject());
      return with(state, Json.object().build(), part.fields().from(List.of(part)));
    }
    if (left.has("fields")) {
      return stored;
    }
    // Only the objects were recorded, not their fields.
    RequestedFields open =
        ResourceKinds.planned(RecordCodec.COMMON.set(String.class, left.get("resources"))).stream()
            .filter(kind -> !kind.equals(ResourceKinds.GUESTS))
            .map(kind -> RequestedFields.allOf(kind.object()))
            .reduce(
                RequestedFields.allOf(RecordCodec.COMMON.set(Integer.class, left.get("guests"))),
                RequestedFields::and);
    return open.isEmpty()
        ? stored
        : with(
            state,
            left,
            applied == null
                ? open
                : open.from(List.of(new RequestedFields.CommitPart(applied, open))));
  }

  private static Json with(Json.Obj state, Json.Obj left, RequestedFields fields) {
    return state.with("left", left.with("fields", RecordCodec.COMMON.write(fields)));
  }
}
