package pivm.server.manager;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.orders.Manager;
import pivm.engine.report.NameList;
import pivm.proxmox.ProxmoxException;
import pivm.server.manager.cache.BackgroundReadings;
import pivm.server.manager.cache.ClusterCache;
import pivm.server.service.AccessRefused;
import pivm.server.service.Overview.Fact;
import pivm.server.service.RunLine;
import pivm.server.service.ServiceUnavailable;

/** Creates a one-line summary of each kind of resource, except guests, for the start page. */
record ManagedKinds(List<Source> sources) {
  static final String UNREAD = "couldn’t be read";

  private static final int MOST_FINE = 2;

  /** A summary that counts all its objects as fine: {@code 3 of 3 in sync}. */
  private static final Pattern ALL_FINE = Pattern.compile("(\\d+) of \\1 .*");

  /** The page of a kind of resource. */
  interface Source {
    /** True if the page shows this kind. */
    boolean shows(ResourceKind<?> kind);

    /** Returns the page's title and path, with a summary. */
    Fact fact(String summary);

    /** Returns an empty string if nothing is declared or the user can't see any of it. */
    String summary(Manager manager, Inventory inventory, AccessRights rights)
        throws InterruptedException;

    /** True if a summary reports no fault. */
    default boolean isFine(String summary) {
      return ALL_FINE.matcher(summary).matches();
    }
  }

  /**
   * @param fine true if all were read, and none reports a fault
   */
  record Summaries(List<Fact> facts, boolean fine) {}

  /**
   * Finds the source for each of {@link ResourceKinds#ALL}.
   *
   * @param datacenter summarizes the collections
   * @param pages the sources of the kinds that have their own page
   */
  static ManagedKinds of(DatacenterApi datacenter, Source... pages) {
    List<Source> all = new ArrayList<>(List.of(pages));
    ClusterCollections.ALL.forEach(row -> all.add(new CollectionSummary(datacenter, row)));
    return new ManagedKinds(
        Stream.<ResourceKind<?>>concat(
                ResourceKinds.ALL.stream()
                    .filter(kind -> ClusterCollections.find(kind.word()) == null),
                ClusterCollections.shown().stream().map(ResourceKinds::of))
            .flatMap(kind -> all.stream().filter(source -> source.shows(kind)))
            .distinct()
            .toList());
  }

  /**
   * Omits the kinds of resource for which nothing is declared or visible to the user.
   *
   * @param run the last run, or null if there is none; the summaries are reread after each new run
   */
  Summaries summaries(
      ClusterCache.View view, AccessRights rights, @Nullable RunLine run, BackgroundReadings side) {
    Summaries read =
        side.last(
            view,
            List.of(ManagedKinds.class, rights),
            Arrays.asList(view.commit(), run),
            manager -> read(manager, view.planned().inventory(), rights));
    return read == null ? new Summaries(List.of(), false) : read;
  }

  private Summaries read(Manager manager, Inventory inventory, AccessRights rights)
      throws InterruptedException {
    List<Fact> facts = new ArrayList<>();
    boolean faultless = true;
    for (Source source : sources) {
      String summary;
      try {
        summary = source.summary(manager, inventory, rights);
      } catch (AccessRefused | ServiceUnavailable | ProxmoxException | PivmException unread) {
        summary = UNREAD;
      }
      if (!summary.isEmpty()) {
        facts.add(source.fact(summary));
        faultless &= !summary.equals(UNREAD) && source.isFine(summary);
      }
    }
    List<Fact> fine =
        facts.stream().filter(one -> ALL_FINE.matcher(one.sentence()).matches()).toList();
    if (fine.size() > MOST_FINE) {
      facts.removeAll(fine);
      facts.add(
          new Fact(
              NameList.some(fine.stream().map(Fact::subject).toList(), MOST_FINE),
              "all in sync",
              "/datacenter"));
    }
    return new Summaries(facts, faultless);
  }
}
