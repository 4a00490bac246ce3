package pivm.server.page;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.report.GuestState;
import pivm.server.service.StateCount;

/**
 * Shows the number of guests in each state. It serves both as the map's legend and as the list's
 * filter.
 */
final class GuestBalance {

  /** The states that are only listed if a guest is in them. */
  private static final Set<GuestState> RARE =
      EnumSet.of(GuestState.PENDING, GuestState.DECLINED, GuestState.HELD, GuestState.UNKNOWN);

  /**
   * @param words the search that limits the counted guests; may be empty
   * @param here the selected state; null for all
   */
  static Html of(List<StateCount> states, String words, @Nullable GuestState here) {
    List<Html> groups = new ArrayList<>();
    for (GuestState state : GuestState.values()) {
      int count =
          states.stream().filter(one -> one.state() == state).mapToInt(StateCount::number).sum();
      if (count == 0 && RARE.contains(state)) {
        continue;
      }
      Html inside =
          Html.of(
              "{}{} <b>{}</b>",
              Icons.swatch(state),
              GuestStateText.title(state),
              NumberText.of(count));
      groups.add(
          count == 0
              ? Html.of("<span>{}</span>", inside)
              : Html.of(
                  "<a href=\"/guests?q={}&amp;state={}\"{}>{}</a>",
                  GuestsPage.query(words),
                  GuestStateText.word(state),
                  Html.onlyIf(here == state, " aria-current=\"true\""),
                  inside));
    }
    int all = states.stream().mapToInt(StateCount::number).sum();
    return Html.of(
        "<nav class=\"balance\" aria-label=\"Guests by state\"><a class=\"all\""
            + " href=\"/guests?q={}\"><b>{}</b> {}</a>{}</nav>",
        GuestsPage.query(words),
        NumberText.of(all),
        all == 1 ? "guest" : "guests",
        Html.all(groups));
  }

  private GuestBalance() {}
}
