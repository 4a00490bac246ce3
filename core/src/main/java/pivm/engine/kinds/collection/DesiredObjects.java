package pivm.engine.kinds.collection;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import pivm.engine.model.manifest.DesiredGuest;

/**
 * The manifest of a collection.
 *
 * @param objects the objects, by id
 * @param others what to do with objects that the manifest doesn't declare
 */
public record DesiredObjects(SortedMap<String, DesiredObject> objects, DesiredGuest.Others others) {
  public static final DesiredObjects NONE =
      new DesiredObjects(new TreeMap<>(), DesiredGuest.Others.IGNORE);

  public DesiredObjects {
    objects = Collections.unmodifiableSortedMap(new TreeMap<>(objects));
  }

  /** True if there is nothing to compare. */
  public boolean isEmpty() {
    return objects.isEmpty() && others == NONE.others;
  }
}
