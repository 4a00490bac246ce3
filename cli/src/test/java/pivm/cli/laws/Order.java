package pivm.cli.laws;

import java.util.List;

/**
 * A {@code run} line of a request, and the lines below it that tell the judges more.
 *
 * @param command PIVM's arguments
 */
record Order(String command, List<String> remarks) {
  static final String REMARK = "(expect|together|same|ask) .*";

  static Order of(String command) {
    return new Order(command, List.of());
  }

  List<String> all(String word) {
    return new Block(command, remarks).all(word);
  }

  boolean isApply() {
    return command.equals("apply") || command.startsWith("apply ");
  }
}
