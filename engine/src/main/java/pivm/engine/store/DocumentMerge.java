package pivm.engine.store;

import java.util.LinkedHashSet;
import pivm.proxmox.json.Json;

/** Merges two versions of a document without losing data from either. */
public final class DocumentMerge {

  /**
   * @param first takes precedence where the values conflict
   */
  public static Json of(Json first, Json second) {
    if (first instanceof Json.Obj one && second instanceof Json.Obj other) {
      Json.Builder both = one.toBuilder();
      other.members().forEach((name, value) -> both.put(name, of(one.get(name), value)));
      return both.build();
    }
    if (first instanceof Json.Arr && second instanceof Json.Arr) {
      var both = new LinkedHashSet<>(first.elements());
      both.addAll(second.elements());
      return Json.array(both.stream().toList());
    }
    return first.isNull() ? second : first;
  }

  private DocumentMerge() {}
}
