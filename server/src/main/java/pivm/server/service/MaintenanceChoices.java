package pivm.server.service;

import java.util.Collection;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A user's choices for the maintenance of a node. In the detail field of a {@link PageRequest},
 * they are encoded as {@code 102,507;300;new memory}.
 *
 * @param window true to wait for the maintenance window
 */
public record MaintenanceChoices(
    SortedSet<Integer> shutDown, SortedSet<Integer> stay, String reason, boolean window) {
  private static final String WINDOW = "window,";

  /** Reads a request's detail. Missing parts are empty. */
  public static MaintenanceChoices of(String detail) {
    String[] parts = (detail + ";;").split(";", 3);
    return new MaintenanceChoices(
        vmids(parts[0]),
        vmids(parts[1]),
        parts[2].replaceFirst(";{1,2}$", ""),
        detail.startsWith(WINDOW));
  }

  /** Reads VMIDs that are separated by commas or spaces, and ignores anything else. */
  public static SortedSet<Integer> vmids(String text) {
    return Stream.of(text.split("[, ]"))
        .filter(word -> word.matches("\\d{3,9}"))
        .map(Integer::valueOf)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  public static String text(Collection<Integer> vmids) {
    return vmids.stream().map(String::valueOf).collect(Collectors.joining(","));
  }

  public String detail() {
    return (window ? WINDOW : "") + text(shutDown) + ";" + text(stay) + ";" + reason;
  }
}
