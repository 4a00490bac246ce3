package pivm.engine.manager;

import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.kinds.guest.restore.RestoreOptions;
import pivm.engine.kinds.network.NetworkOptions;
import pivm.engine.rails.move.StayingGuests;

/**
 * The actions that can be requested by name. This enum translates input from the web page and from
 * assistants into a {@link Request}, so that names, limits and defaults are the same for both.
 */
public enum RequestAction {
  START,
  SHUTDOWN,
  RESTART,
  POWER_OFF,
  SNAPSHOT,
  ROLL_BACK,
  MOVE,
  BACK_UP,
  RESTORE,
  RESTORE_COPY,
  REHEARSE,
  TRY,
  FETCH_IMAGES,
  APPLY_NETWORK,
  REVERT_NETWORK,
  UPDATE_NODES,
  UPDATE_CONTAINERS,
  /** Takes a node out of service. */
  EMPTY_NODE,
  BRING_BACK_NODE;

  /**
   * The details of a request.
   *
   * @param guests the guests to act on: at least one for actions on guests; for container updates,
   *     empty means all
   * @param nodes the nodes to act on; for updates, empty means all
   * @param name the name of a snapshot, or of the node to move to
   * @param description the description of a new snapshot, or the reason for emptying a node
   * @param network how a change of a network is confirmed
   * @param restore the choices for a restore; a backup only uses the storage
   * @param staying the guests that don't move when a node is emptied, updated or brought back
   */
  public record Details(
      SortedSet<Integer> guests,
      List<String> nodes,
      String name,
      String description,
      NetworkOptions network,
      RestoreOptions restore,
      StayingGuests staying) {

    /** An empty set of details, used for actions that apply to everything that is declared. */
    public static final Details NONE =
        new Details(new TreeSet<>(), List.of(), "", "", NetworkOptions.DEFAULT);

    public Details {
      guests = Collections.unmodifiableSortedSet(new TreeSet<>(guests));
      nodes = List.copyOf(nodes);
    }

    public Details(
        SortedSet<Integer> guests,
        List<String> nodes,
        String name,
        String description,
        NetworkOptions network) {
      this(guests, nodes, name, description, network, RestoreOptions.LATEST);
    }

    public Details(
        SortedSet<Integer> guests,
        List<String> nodes,
        String name,
        String description,
        NetworkOptions network,
        RestoreOptions restore) {
      this(guests, nodes, name, description, network, restore, StayingGuests.NONE);
    }

    public Details with(StayingGuests choices) {
      return new Details(guests, nodes, name, description, network, restore, choices);
    }
  }

  /**
   * Finds an action by its name. Case, dashes and underscores don't matter: {@code shut_down},
   * {@code SHUTDOWN}.
   *
   * @throws IllegalArgumentException if there is no such action
   */
  public static RequestAction of(String name) {
    for (RequestAction one : values()) {
      if (plain(one.name()).equals(plain(name))) {
        return one;
      }
    }
    throw new IllegalArgumentException("there is no action " + name);
  }

  private static String plain(String name) {
    return name.toLowerCase(Locale.ROOT).replaceAll("[_-]", "");
  }

  /** True if the action applies to guests, which the request must name. */
  public boolean isOnGuests() {
    return switch (this) {
      case START,
          SHUTDOWN,
          RESTART,
          POWER_OFF,
          SNAPSHOT,
          ROLL_BACK,
          MOVE,
          BACK_UP,
          RESTORE,
          RESTORE_COPY,
          REHEARSE ->
          true;
      case TRY,
          FETCH_IMAGES,
          APPLY_NETWORK,
          REVERT_NETWORK,
          UPDATE_NODES,
          UPDATE_CONTAINERS,
          EMPTY_NODE,
          BRING_BACK_NODE ->
          false;
    };
  }

  /**
   * Translates the action into a request.
   *
   * @throws IllegalArgumentException if a detail is missing or wrong
   */
  public Request request(Details details) {
    return switch (this) {
      case START -> act(details, new GuestActionPlanner.Start());
      case SHUTDOWN ->
          act(details, new GuestActionPlanner.Shutdown(GuestActionPlanner.SHUTDOWN_SECONDS));
      case RESTART ->
          act(details, new GuestActionPlanner.Reboot(GuestActionPlanner.SHUTDOWN_SECONDS));
      case POWER_OFF -> act(details, new GuestActionPlanner.Stop());
      case SNAPSHOT ->
          act(
              details,
              new GuestActionPlanner.Snapshot(snapshot(details.name()), details.description()));
      case ROLL_BACK -> act(details, new GuestActionPlanner.Rollback(snapshot(details.name())));
      case MOVE -> act(details, new GuestActionPlanner.Migrate(node(details.name())));
      case BACK_UP -> new Request.BackUp(guests(details), details.restore().storage());
      case REHEARSE -> new Request.Rehearse(guests(details), 100, details.restore().storage());
      case TRY -> new Request.TryOut(details.guests(), false);
      case RESTORE -> new Request.Restore(guest(details), details.restore());
      case RESTORE_COPY -> new Request.Restore(guest(details), details.restore().asCopy());
      case FETCH_IMAGES -> Request.Reconcile.of(ResourceKinds.IMAGES);
      case APPLY_NETWORK -> Request.Reconcile.of(ResourceKinds.NETWORK);
      case REVERT_NETWORK -> new Request.RevertNetwork(oneNode(details), details.network());
      case EMPTY_NODE, BRING_BACK_NODE ->
          new Request.Maintenance(
              oneNode(details),
              this == BRING_BACK_NODE,
              details.description(),
              details.staying(),
              false);
      case UPDATE_NODES -> new Request.UpdateHosts(details.nodes(), false, details.staying());
      case UPDATE_CONTAINERS -> new Request.UpdateContainers(details.guests());
    };
  }

  private static String oneNode(Details details) {
    if (details.nodes().size() != 1) {
      throw new IllegalArgumentException("this only works on one node at a time");
    }
    return details.nodes().getFirst();
  }

  private static Request act(Details details, GuestActionPlanner action) {
    return new Request.Act(guests(details), action);
  }

  private static int guest(Details details) {
    if (guests(details).size() > 1) {
      throw new IllegalArgumentException("this only works on one guest at a time");
    }
    return details.guests().first();
  }

  private static SortedSet<Integer> guests(Details details) {
    if (details.guests().isEmpty()) {
      throw new IllegalArgumentException("there is no such guest");
    }
    return details.guests();
  }

  private static String snapshot(String name) {
    if (!GuestActionPlanner.isSnapshotName(name)) {
      throw new IllegalArgumentException(
          "a snapshot name must have 2 to 40 letters, digits, - or _, and start with a"
              + " letter");
    }
    return name;
  }

  private static String node(String name) {
    if (name.isEmpty()) {
      throw new IllegalArgumentException("the target node is missing");
    }
    return name;
  }
}
