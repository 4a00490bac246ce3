package pivm.server.manager;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Subject;
import pivm.server.manager.cache.ClusterCache;
import pivm.server.service.ActionForm.Choice;
import pivm.server.service.FormField;

/** The objects that a user can choose from in a form. */
record FormChoices(ClusterCache cache, AccessRights rights) {
  static final Choice NOT_SET = new Choice("", "not set");

  Inventory inventory() {
    return cache.view().planned().inventory();
  }

  /**
   * @param kind as in a {@link pivm.engine.model.reference.Link}
   * @return null if such objects can't be listed
   */
  @Nullable List<Choice> of(String kind) {
    var reader = new Visibility(rights);
    return switch (kind) {
      case Address.GUESTS ->
          inventory().guests().values().stream()
              .filter(one -> reader.seesGuest(one.vmid()))
              .map(one -> new Choice(Integer.toString(one.vmid()), one.vmid() + " " + one.name()))
              .toList();
      case Address.NODES ->
          FormField.words(
              inventory().nodes().keySet().stream()
                  .filter(node -> reader.sees(Subject.node(node).address()))
                  .toList());
      default -> {
        ClusterCollection row = ClusterCollections.find(kind);
        yield row == null ? null : FormField.words(new DatacenterApi(cache).ids(row, rights));
      }
    };
  }

  List<Choice> orNone(String kind) {
    return Objects.requireNonNullElse(of(kind), List.of());
  }

  /** Returns the storages that take a type of content. */
  List<Choice> storages(String content) {
    return orNone("storages").stream()
        .filter(one ->
            Stream.ofNullable(inventory().storages().get(one.value()))
                .anyMatch(storage -> storage.allows(content)))
        .toList();
  }

  static List<Choice> optional(List<Choice> choices) {
    return Stream.concat(Stream.of(NOT_SET), choices.stream()).toList();
  }

  static List<Choice> yesOrNo(String yes, String no) {
    return List.of(NOT_SET, new Choice(yes, "yes"), new Choice(no, "no"));
  }
}
