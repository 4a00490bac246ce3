package pivm.engine.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;

/** Thrown for a document whose file is empty or cut off. It says what deleting the file costs. */
final class DamagedDocument extends UncheckedIOException {
  DamagedDocument(Path file, String document, Exception cause) {
    super(
        file + " is damaged. Restore it from a backup, or delete it. It holds " + holds(document),
        new IOException(cause));
  }

  private static String holds(String document) {
    return switch (document.replaceFirst("^local/", "").replaceFirst("/.*", "")) {
      case "plans", "assistant-plans" ->
          "the plans that wait or are scheduled; without it, you have to make them again";
      case "consents", "taken-approvals" ->
          "approvals and declines; without it, PIVM asks again, and may apply a declined change that needs no approval";
      case "requests" ->
          "what interrupted runs still owe; without it, PIVM doesn't resume them, or start the guests that they stopped";
      case "declared", "bases", "base" ->
          "what the manifests and the cluster last agreed on; without it, PIVM asks which side of a difference has changed";
      case "secret-key" ->
          "the key to the encrypted secrets; without it, only the offline key opens them. Each recovery kit has a copy, store/secret-key.json";
      case "backup-server-tokens" ->
          "the tokens for backup servers; without it, run pivm backup-server login again";
      case "assistant-passes" -> "the assistants' tokens; without it, they need new ones";
      case "assistant", "assistant-edits" ->
          "what assistants may do, and which edits are theirs; without it, the default mode applies, and their edits count as yours";
      case "power", "network", "updates", "rebuild", "setups" ->
          "the progress of a shutdown, a network change, an update, a setup or a rebuild; without it, PIVM can't finish or revert one that is under way";
      case "gitops", "source" ->
          "the git agent's progress; without it, the agent starts as it did with its first commit";
      case "images" ->
          "the images that PIVM has downloaded; without it, PIVM treats the stored ones as somebody else's";
      default -> "PIVM's record of " + document + "; without it, that record starts empty";
    };
  }
}
