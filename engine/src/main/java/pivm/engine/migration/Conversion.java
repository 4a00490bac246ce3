package pivm.engine.migration;

import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.store.Documents;
import pivm.engine.store.Store;
import pivm.proxmox.json.Json;

/**
 * Brings one document up to date.
 *
 * @param sources the other documents that it gets data from
 * @param convert reads those, and returns the change to the document
 * @param retire removes the data from them, once the document is stored
 */
record Conversion(
    String document,
    List<String> sources,
    Function<Store, UnaryOperator<Json>> convert,
    Consumer<Store> retire) {

  /** Returns a conversion whose sources are emptied afterwards. */
  static Conversion moving(
      String document, List<String> sources, Function<Store, UnaryOperator<Json>> convert) {
    return new Conversion(
        document,
        sources,
        convert,
        store -> sources.forEach(name -> update(store, name, _ -> Json.Null.NULL)));
  }

  static Conversion of(String document, UnaryOperator<Json> convert) {
    return moving(document, List.of(), _ -> convert);
  }

  boolean concerns(String name) {
    return document.equals(name) || sources.contains(name);
  }

  boolean changes(Store store) {
    Json before = store.read(document);
    return !convert.apply(store).apply(before).equals(before);
  }

  void store(Store store) {
    update(store, document, convert.apply(store));
    retire.accept(store);
  }

  /** Neither locks nor writes a document that stays the same. */
  static void update(Documents store, String name, UnaryOperator<Json> change) {
    Json before = store.read(name);
    if (!change.apply(before).equals(before)) {
      store.change(name, change);
    }
  }

  /**
   * Changes each object of a list. A node's own copy may repeat an entry of the shared document in
   * the other shape, so equal results are merged.
   */
  static Json each(Json list, UnaryOperator<Json.Obj> change) {
    return list instanceof Json.Arr
        ? Json.array(
            list.elements().stream()
                .map(one -> one instanceof Json.Obj form ? change.apply(form) : one)
                .distinct()
                .toList())
        : list;
  }

  /** Adds the objects that a list doesn't have yet, as told by a key, at its start. */
  static Json adding(Json list, List<Json.Obj> more, Function<Json.Obj, ?> key) {
    Set<?> present = list.objects().stream().map(key).collect(Collectors.toSet());
    List<Json> missing =
        more.stream()
            .filter(one -> !present.contains(key.apply(one)))
            .<Json>map(one -> one)
            .toList();
    // A damaged document stays, so that its reader reports it.
    return missing.isEmpty() || !(list.isNull() || list instanceof Json.Arr)
        ? list
        : Json.array(Stream.concat(missing.stream(), list.elements().stream()).toList());
  }
}
