package pivm.engine.model.reach;

import java.util.ArrayList;
import java.util.List;

/** The way of some packets from one endpoint to another, with the rules that decide. */
public record Trace(Side leaving, Side entering) {
  /**
   * What the firewall does at one end.
   *
   * @param deciding one match for each chain if the answer is plain; otherwise all that may decide
   */
  public record Side(Endpoint endpoint, Reach reach, List<Match> deciding) {
    static Side of(Endpoint endpoint, List<Chain> chains, Packets packets) {
      Reach all = Reach.OPEN;
      List<Match> deciding = new ArrayList<>();
      for (Chain chain : chains) {
        List<Match> its = chain.deciding(packets);
        if (its.stream().noneMatch(Match::accepts)) {
          return new Side(endpoint, Reach.CLOSED, its);
        }
        all = all.and(its.stream().allMatch(Match::accepts) ? Reach.OPEN : Reach.UNKNOWN);
        deciding.addAll(its);
      }
      return new Side(endpoint, all, deciding);
    }

    public List<String> reasons() {
      return deciding.stream().map(Match::reason).distinct().toList();
    }
  }

  public Reach reach() {
    return leaving.reach().and(entering.reach());
  }
}
