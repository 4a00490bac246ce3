package pivm.comparison;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import pivm.proxmox.ApiCall;

/** Sends the calls of one sequence to a cluster and records them. All choices come from a seed. */
final class Sequence {

  /** Failures that other users of the cluster, or its load, can cause at any time. */
  private static final Pattern DISTURBED =
      Pattern.compile(
          "^(Node)?Unreachable: |got timeout|got lock request timeout|got lock timeout|no quorum|^NoQuorum");

  /** Ends a sequence whose last call says nothing about Proxmox's rules. */
  static final class Disturbed extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  private final Side side;
  private final Random random;
  private final List<Exchange> exchanges = new ArrayList<>();

  Sequence(Side side, long seed) {
    this.side = side;
    this.random = new Random(new SplittableRandom(seed).nextLong());
  }

  /**
   * @param reads the paths that show the call's effect
   */
  Exchange send(ApiCall call, String... reads) throws InterruptedException {
    Exchange exchange = side.perform(call, List.of(reads));
    if (DISTURBED.matcher(exchange.reply()).find()
        || exchange.state().values().stream().anyMatch(value -> DISTURBED.matcher(value).find())) {
      throw new Disturbed();
    }
    exchanges.add(exchange);
    return exchange;
  }

  List<Exchange> exchanges() {
    return List.copyOf(exchanges);
  }

  int below(int bound) {
    return random.nextInt(bound);
  }

  boolean chance(int percent) {
    return below(100) < percent;
  }

  <T> T pick(List<T> all) {
    return all.get(below(all.size()));
  }

  String pick(String... all) {
    return pick(List.of(all));
  }

  /** Returns the usual value, or now and then one of the others. */
  String mostly(String usual, String... others) {
    return chance(85) ? usual : pick(others);
  }

  /**
   * Adds a parameter from a section of {@code values.txt}. One value in three is slightly wrong.
   *
   * @param names the replacements for {@code $NAME} in values
   */
  ApiCall with(ApiCall call, String section, Map<String, String> names) {
    Values.Row row = pick(Values.of(section));
    boolean valid = row.wrong().isEmpty() || (!row.valid().isEmpty() && chance(67));

    String value = pick(valid ? row.valid() : row.wrong());
    for (var name : names.entrySet()) {
      value = value.replace("$" + name.getKey(), name.getValue());
    }
    return call.with(row.key(), value);
  }
}
