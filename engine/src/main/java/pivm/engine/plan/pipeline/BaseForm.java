package pivm.engine.plan.pipeline;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import pivm.engine.model.plan.Base;
import pivm.engine.model.plan.Base.SharedGuest;
import pivm.engine.store.RecordCodec;
import pivm.proxmox.json.Json;

/**
 * The stored form of a {@link Base}. Every plan reads it, and the codec's reflection takes several
 * times as long.
 */
final class BaseForm {
  static final String COMMIT = "commit";
  static final String FOLDER = "folder";

  private BaseForm() {}

  static boolean isValid(Json document) {
    return document.asObject().get("objects") instanceof Json.Obj;
  }

  static Base read(Json.Obj own, Map<Integer, SharedGuest> shared) {
    return new Base(
        texts(own.get("objects")), words(own.list("kinds")), texts(own.get("identities")), shared);
  }

  static Json write(Base base, String folder, String commit, List<String> left) {
    return Json.object()
        .put(FOLDER, folder)
        .put(COMMIT, commit)
        .put("left", RecordCodec.COMMON.json(left))
        .put("kinds", array(base.kinds()))
        .put("objects", object(base.objects()))
        .put("identities", object(base.identities()))
        .build();
  }

  /** Returns the commits of the branches that the base was last moved away from. */
  static List<String> left(Json own) {
    return own.asObject().list("left").stream().map(one -> String.valueOf(one.asText())).toList();
  }

  static Map<Integer, SharedGuest> readShared(Json document) {
    var guests = new HashMap<Integer, SharedGuest>();
    for (Json.Obj line : document.objects()) {
      guests.put(
          Integer.valueOf(line.text("vmid", "0")),
          new SharedGuest(
              line.text("name"),
              line.text("identity"),
              line.flag("whole"),
              words(line.list("parts"))));
    }
    return guests;
  }

  static Json writeShared(Map<Integer, SharedGuest> guests) {
    List<Json> lines = new ArrayList<>();
    new TreeMap<>(guests)
        .forEach((vmid, guest) -> {
          Json.Builder line =
              Json.object()
                  .put("vmid", vmid)
                  .putIfPresent("name", guest.name())
                  .putIfPresent("identity", guest.identity());
          lines.add(
              (guest.whole() ? line.put("whole", true) : line.put("parts", array(guest.parts())))
                  .build());
        });
    return Json.array(lines);
  }

  private static Map<String, String> texts(Json object) {
    var texts = new HashMap<String, String>();
    for (Map.Entry<String, Json> member : object.asObject().members().entrySet()) {
      texts.put(member.getKey(), Objects.toString(member.getValue().asText(), ""));
    }
    return texts;
  }

  private static Set<String> words(List<Json> items) {
    if (items.isEmpty()) {
      return Set.of();
    }
    var words = new HashSet<String>();
    for (Json item : items) {
      words.add(String.valueOf(item.asText()));
    }
    return Collections.unmodifiableSet(words);
  }

  private static Json array(Set<String> words) {
    return RecordCodec.COMMON.json(new TreeSet<>(words));
  }

  private static Json object(Map<String, String> texts) {
    Json.Builder object = Json.object();
    new TreeMap<>(texts).forEach(object::put);
    return object.build();
  }
}
