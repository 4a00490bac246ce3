package pivm.engine.kinds.datacenter.sdn;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.Setting;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/**
 * Route maps and prefix lists. No manifest declares them, but fabrics and controllers name them,
 * and applying SDN activates their edits.
 */
enum RouteFilter {
  ROUTE_MAP("SDN route map", "/sdn/route-maps", "/entries", "route-map-id"),
  PREFIX_LIST("SDN prefix list", "/sdn/prefix-lists", "", "id");

  private final String noun;
  private final String path;
  private final String listing;
  private final String key;

  RouteFilter(String noun, String path, String listing, String key) {
    this.noun = noun;
    this.path = path;
    this.listing = listing;
    this.key = key;
  }

  /** Names those that have been edited, but not applied. */
  static Stream<String> pending(ObjectReader reader) {
    return subjects(reader, one -> one.has("state"));
  }

  static List<UnreadPart> leftAlone(ObjectReader reader) {
    return subjects(reader, _ -> true)
        .map(subject ->
            new UnreadPart(
                subject, "PIVM doesn't manage these; on a new cluster, create it in Proxmox first"))
        .toList();
  }

  /** Blocks a change that names one that doesn't exist. */
  static void checkReferences(ObjectDifference change, ObjectReader reader, ObjectReview review) {
    Setting.values(change.written())
        .forEach((field, value) -> {
          if (field.equals("route_filter")) {
            PREFIX_LIST.require(value, reader, review);
          } else if (field.matches("route.map.(in|out)")) {
            ROUTE_MAP.require(value, reader, review);
          } else if (field.equals("redistribute")) {
            value
                .lines()
                .flatMap(line -> Stream.ofNullable(CollectionField.parts(line).get("route-map")))
                .forEach(name -> ROUTE_MAP.require(name, reader, review));
          }
        });
  }

  private void require(String name, ObjectReader reader, ObjectReview review) {
    if (reader.inventory().rights().has(path + "/" + name, "SDN.Audit")
        && names(reader, _ -> true).noneMatch(name::equals)) {
      review.block(
          "there is no "
              + noun
              + " "
              + name
              + "; create and apply it in Proxmox (Datacenter > SDN, since 9.2)");
    }
  }

  private static Stream<String> subjects(ObjectReader reader, Predicate<Json.Obj> wanted) {
    return Stream.of(values())
        .flatMap(kind -> kind.names(reader, wanted).map(name -> kind.noun + " " + name));
  }

  private Stream<String> names(ObjectReader reader, Predicate<Json.Obj> wanted) {
    try {
      return reader.call(SdnState.withPending("/cluster" + path + listing)).objects().stream()
          .filter(wanted)
          .map(one -> SdnState.key(one, key))
          .distinct();
    } catch (ProxmoxException.Refused refused) {
      if (refused.status() != 501) {
        throw refused;
      }
      // Older versions have none.
      return Stream.empty();
    }
  }
}
