package pivm.server.service;

import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Guests that are acted on together. URLs and forms list them as {@code 100,101}. */
public record GuestSelection(SortedSet<Integer> vmids) {
  /** A longer list may not fit in a URL. */
  public static final int MOST = 200;

  private static final Pattern VMID = Pattern.compile("[1-9]\\d{2,8}");

  public static GuestSelection of(Collection<Integer> vmids) {
    return new GuestSelection(new TreeSet<>(vmids));
  }

  /** Selects nothing unless the whole text is a list of VMIDs. */
  public static GuestSelection parse(String text) {
    List<String> words = List.of(text.split(",", -1));
    return of(
        words.stream().allMatch(VMID.asMatchPredicate())
            ? words.stream().map(Integer::valueOf).toList()
            : List.of());
  }

  public String text() {
    return vmids.stream().map(String::valueOf).collect(Collectors.joining(","));
  }
}
