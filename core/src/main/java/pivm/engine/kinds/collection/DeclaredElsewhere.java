package pivm.engine.kinds.collection;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import pivm.engine.model.manifest.DesiredNetwork;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.Place;

/**
 * The objects of a collection that the network manifest declares. They are neither imported nor
 * undeclared.
 *
 * @param places by id
 */
public record DeclaredElsewhere(ClusterCollection row, Map<String, Place> places) {
  /**
   * @param network only asked if it can declare such objects
   */
  public static DeclaredElsewhere of(ClusterCollection row, Supplier<DesiredNetwork> network) {
    return new DeclaredElsewhere(row, row.rules().inNetwork(network));
  }

  /** Returns an error for each entry that declares one of them again. */
  public List<Finding> contradictions(DesiredObjects declared) {
    List<Finding> errors = new ArrayList<>();
    places.forEach((other, place) ->
        declared
            .objects()
            .forEach((id, entry) -> {
              if (id.equals(other)
                  || id.equals(row.forEveryNode(other))
                  || other.equals(row.forEveryNode(id))) {
                errors.add(
                    Finding.error(
                        entry.place(),
                        row.subject(id),
                        "it is also declared in " + place + "; keep only one of the two"));
              }
            }));
    return errors;
  }
}
