package pivm.engine.kinds.datacenter;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.CollectionSchema;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.reference.Link;
import pivm.engine.model.reference.Reference;
import pivm.proxmox.config.WordList;

/** Every field that names an object has a link, or a stated exception. */
class LinksTest {
  /** What the name or format of such a field looks like. */
  private static final String NAMES_AN_OBJECT =
      ".*(node|storage-id|storage |pool|vmid|resource-id|userid|groupid|roleid|volume-id|iface|interface|bridge|zone |vnet|fabric|controller|ipam|dns |account|plugin|target |realm |route.map|prefix-list|configid).*";

  private static final Map<String, String> EXCEPTIONS =
      Map.of(
          "storages (thinpool|target|fs-name)", "LVM, iSCSI and CephFS aren't in manifests",
          "sdn-\\w+ (route_filter|(redistribute.)?route.map.*)",
              "route maps and prefix lists aren't in manifests",
          ".* (ballooning-target|location|timezone|dnszone|dnodesize|peer-group-name)",
              "it only looks like one");

  static List<ClusterCollection> rows() {
    return ClusterCollections.ALL;
  }

  @ParameterizedTest
  @MethodSource("rows")
  void aFieldThatNamesAnObjectHasALink(ClusterCollection row) {
    var suspects = new TreeMap<String, String>();
    for (CollectionField field : row.fields().values()) {
      if (field.form() != CollectionField.Form.FLAG && field.constraint().words().isEmpty()) {
        if (field.knownParts().isEmpty()) {
          suspects.put(field.name(), field.name() + " " + field.constraint().format());
        }
        field
            .knownParts()
            .keySet()
            .forEach(part -> suspects.put(field.name() + "." + part, part + " "));
      }
    }
    suspects.values().removeIf(words -> !words.matches(NAMES_AN_OBJECT));
    suspects
        .keySet()
        .removeIf(
            name -> EXCEPTIONS.keySet().stream().anyMatch((row.word() + " " + name)::matches));

    assertThat(suspects.keySet())
        .as("fields that need ClusterCollection.links, or an exception here")
        .isSubsetOf(row.links().stream().map(Link::field).toList());
  }

  @ParameterizedTest
  @MethodSource("rows")
  void aLinkLeadsFromAFieldToAKindThatIsPlannedFirst(ClusterCollection row) {
    for (Link link : row.links()) {
      assertThat(link.field().split("\\.", 2)[0]).isIn(CollectionSchema.fields(row).names());
      if (!List.of(Address.GUESTS, Address.NODES, Address.NETWORK, Address.PATHS, Address.SERVERS)
          .contains(link.kind())) {
        assertThat(
                ClusterCollections.ALL.subList(
                    0, link.orders() ? rows().indexOf(row) + 1 : rows().size()))
            .extracting(ClusterCollection::word)
            .contains(link.kind());
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "permissions, ci@pve!deploy:/pool/shop, pools=shop tokens=ci@pve!deploy users=ci@pve",
    "permissions, a@b.org@ldap:db-1, guests=db-1 users=a@b.org@ldap",
    "permissions, ops:/vms/100, groups=ops guests=100",
    "permissions, ops:/vms, groups=ops",
    "permissions, ops:/sdn/zones/lab/shop/20, groups=ops sdn-vnets=shop sdn-zones=lab",
    "users, a@b.org@ldap, realms=ldap",
    "users, anna@pve, ''",
    "pools, a/b/c, pools=a/b",
    "replication-jobs, 100-2, guests=100",
    "sdn-subnets, shop/10.0.0.0/24, sdn-vnets=shop"
  })
  void anIdNamesOtherObjects(String kind, String id, String named) {
    assertThat(
            Reference.in(Address.of(kind, id), "", ClusterCollections.get(kind).links(), Map.of())
                .map(one -> one.link().kind() + "=" + one.name()))
        .containsExactlyInAnyOrderElementsOf(WordList.split(named));
  }
}
