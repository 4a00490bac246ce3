package pivm.server.manager;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.image.ImageState;
import pivm.engine.manager.ClusterManager;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.report.GuestState;
import pivm.proxmox.ProxmoxException;
import pivm.server.service.AccessRefused;
import pivm.server.service.ImagesView;
import pivm.server.service.NetworksView;
import pivm.server.service.Overview.Fact;
import pivm.server.service.RunLine;
import pivm.server.service.ServiceUnavailable;
import pivm.server.service.UpdatesView;

/** Summarizes the pages of images, networks and updates in a line each, for the start page. */
record ManagedKinds(NetworkApi networks, UpdateApi updates) {
  /**
   * Leaves out the kinds of which nothing is declared, or visible to the user.
   *
   * @param run the last run, after which they are read again; null if there is none
   */
  List<Fact> facts(
      ClusterCache.View view, AccessRights rights, @Nullable RunLine run, SideReadings side) {
    List<Fact> facts =
        side.last(
            view,
            List.of(ManagedKinds.class, rights),
            Arrays.asList(view.commit(), run),
            manager -> read(manager, view.planned().inventory(), rights));
    return facts == null ? List.of() : facts;
  }

  private List<Fact> read(ClusterManager manager, Inventory inventory, AccessRights rights)
      throws InterruptedException {
    List<Fact> facts = new ArrayList<>();
    add(facts, "Images", "/images", () -> images(ImageApi.declared(manager, inventory, rights)));
    add(
        facts,
        "Networks",
        "/networks",
        () ->
            manager.declared().of(ResourceKinds.NETWORK).isEmpty()
                ? ""
                : networks(networks.networks(rights)));
    add(facts, "Updates", "/updates", () -> updates(updates.updates(rights)));
    return facts;
  }

  private static void add(
      List<Fact> facts, String kind, String path, CachedReading.Source<String> state)
      throws InterruptedException {
    String sentence;
    try {
      sentence = state.get();
    } catch (AccessRefused | ServiceUnavailable | ProxmoxException | PivmException unread) {
      sentence = "couldn’t be read";
    }
    if (!sentence.isEmpty()) {
      facts.add(new Fact(kind, sentence, path));
    }
  }

  private static String images(List<ImagesView.Image> images) {
    long there =
        images.stream()
            .filter(image ->
                image.spots().stream().allMatch(spot -> spot.state() == ImageState.State.PRESENT))
            .count();
    return images.isEmpty() ? "" : there + " of " + images.size() + " up to date";
  }

  private static String networks(NetworksView seen) {
    List<GuestState> states =
        seen.nodes().stream()
            .map(NetworksView.Node::state)
            .filter(state -> state != GuestState.FOREIGN)
            .toList();
    return states.isEmpty()
        ? ""
        : states.stream().filter(GuestState.SYNC::equals).count()
            + " of "
            + CountedNouns.of(states.size(), "node")
            + " in sync";
  }

  private static String updates(UpdatesView seen) {
    List<String> parts = new ArrayList<>();
    long known = seen.nodes().stream().filter(UpdatesView.Node::known).count();
    long pending = seen.nodes().stream().filter(node -> !node.packages().isEmpty()).count();
    if (known > 0) {
      parts.add(
          (pending == 0 ? "none pending on " : "pending on " + pending + " of ")
              + CountedNouns.of(known, "node"));
    }
    if (known > 0 && known < seen.nodes().size()) {
      parts.add("unknown on " + (seen.nodes().size() - known));
    }
    long failed = seen.containers().stream().filter(one -> !one.good()).count();
    if (failed > 0) {
      parts.add(CountedNouns.of(failed, "container needs", "containers need") + " attention");
    }
    return String.join("; ", parts);
  }
}
