package pivm.cli.laws;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.UnaryOperator;
import pivm.cli.terminal.Terminal;
import pivm.simulator.Simulation;

/** Sits at a terminal, and answers questions. */
final class Person extends InputStream {
  static final Terminal TERMINAL = new Terminal(true, true, true, 120, false, true, false);

  /** Ends the input of a program that keeps asking. */
  private static final int MOST_ANSWERS = 20;

  final ByteArrayOutputStream screen = new ByteArrayOutputStream();
  private final UnaryOperator<String> answer;
  private ByteArrayInputStream typed = new ByteArrayInputStream(new byte[0]);
  private int answers;

  /**
   * @param answer gets all that is on the screen
   */
  Person(UnaryOperator<String> answer) {
    this.answer = answer;
  }

  /** Agrees to the plan, but to no restart, backup or clean-up beyond it. */
  static Person agreeingTo(ShownPlan plan) {
    return new Person(shown -> answer(plan, shown));
  }

  /** Gives each question the answer that it suggests for a yes. */
  static Person agreeing() {
    return new Person(shown -> suggested(shown.substring(shown.lastIndexOf('\n') + 1)));
  }

  /** Agrees to a plan that needs no approval, and declines any other. */
  static Person takingNoRisk() {
    return new Person(shown ->
        shown.matches("(?is).*(needs? (your )?approval|to approve, or press).*")
                || !shown.endsWith("] ")
            ? "no"
            : "y");
  }

  int questions() {
    return answers;
  }

  private static String answer(ShownPlan plan, String shown) {
    String question = shown.substring(shown.lastIndexOf('\n') + 1);
    if (shown.contains("safety copies have expired")) {
      return "n";
    }
    List<String> networks = Words.all("to keep it: type (\\S+) here", shown);
    if (question.isEmpty() && !networks.isEmpty()) {
      return networks.getLast();
    }
    if (question.startsWith("Password")) {
      return Simulation.PASSWORD;
    }
    if (question.startsWith("Log in as")) {
      return "root@pam";
    }
    if (question.startsWith("Type now") && plan.toString().contains("\"effect\":\"pending\"")) {
      return "later";
    }
    String unsaved = "answer \"([^\"\\n]+ without backup)\"\\.\\n[^\\n]*\\z";
    if (!Words.all(unsaved, shown).isEmpty()) {
      return Words.all(unsaved, shown).getFirst();
    }
    return suggested(question);
  }

  private static String suggested(String question) {
    return Words.all("Type (.+?)(?::|,| to | or )", question).stream().findFirst().orElse("y");
  }

  @Override
  public int read() {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0];
  }

  /** Returns at most one line, like a terminal. */
  @Override
  public int read(byte[] into, int from, int length) {
    if (typed.available() == 0 && answers++ < MOST_ANSWERS) {
      String shown = screen.toString(StandardCharsets.UTF_8);
      byte[] line = (answer.apply(shown) + "\n").getBytes(StandardCharsets.UTF_8);
      screen.writeBytes(line);
      typed = new ByteArrayInputStream(line);
    }
    return typed.read(into, from, length);
  }
}
