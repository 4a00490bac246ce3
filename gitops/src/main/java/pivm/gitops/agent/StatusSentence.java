package pivm.gitops.agent;

/**
 * The agent's status message in two versions: with and without commands.
 *
 * @param sentence the text with commands, for a terminal or a message
 * @param plain the text without commands, for a page with buttons
 */
record StatusSentence(String sentence, String plain) {

  static StatusSentence of(String sentence) {
    return new StatusSentence(sentence, sentence);
  }

  StatusSentence and(String more) {
    return new StatusSentence(sentence + more, plain + more);
  }

  /** Adds text that is useful only in a terminal. */
  StatusSentence typed(String more) {
    return new StatusSentence(sentence + more, plain);
  }
}
