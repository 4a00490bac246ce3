package pivm.engine.run.notice;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.report.TroubleText;
import pivm.engine.report.plan.ServicesText;
import pivm.engine.text.Worded;
import pivm.proxmox.config.SecretText;

/**
 * A notification.
 *
 * @param title the result, in one line
 * @param details one line each
 * @param next the next command; may be empty
 * @param link a link to the page with details; empty if no page is served
 */
public record Notice(Event event, String title, List<String> details, String next, String link) {
  private static final int DIGITS = 8;

  /** The type of event. The settings determine which types of notification are sent. */
  public enum Event implements Worded {
    /** Changes need a person's approval. */
    APPROVAL,
    /** A safety rail blocks a change. */
    BLOCKED,
    FAILED,
    /** A guest was changed manually. */
    DRIFT,
    /** Some guests aren't in any backup job, or their backups are too old or untested. */
    BACKUP,
    DONE
  }

  public Notice {
    title = SecretText.masked(title);
    details = details.stream().map(SecretText::masked).toList();
  }

  /** Creates a notification without a link. */
  public Notice(Event event, String title, List<String> details, String next) {
    this(event, title, details, next, "");
  }

  /**
   * Returns a copy with a link to the plan.
   *
   * @param pages base address of the cluster's pages; empty if none are served
   */
  public Notice on(String pages) {
    return new Notice(
        event,
        title,
        details,
        next,
        pages.isEmpty() ? "" : pages + (event == Event.BACKUP ? "/backups" : "/plan"));
  }

  /** Returns an id that depends only on the notification's content, apart from uptimes. */
  String id() {
    return TextDigest.of(
        String.join(
            "\n",
            event.name(),
            title,
            ServicesText.withoutUptimes(
                String.join("\n", details.stream().map(Notice::withoutChange).toList()))),
        DIGITS);
  }

  /** A trouble isn't a new one when the change before it is found, or is no longer recent. */
  private static String withoutChange(String detail) {
    return detail.split(Pattern.quote(TroubleText.BEFORE), 2)[0];
  }

  /** True if only one of the two would be sent. */
  public boolean isSame(Notice other) {
    return id().equals(other.id());
  }

  /** Returns the complete notification as plain text. */
  public String text() {
    return text(title, details);
  }

  /**
   * Returns the text, shortened to fit the given number of bytes. The shortened text says how many
   * lines were left out, and still includes the suggested command and the link.
   */
  public String text(int bytes) {
    if (size(text()) <= bytes) {
      return text();
    }
    String shorter = title;
    while (!shorter.isEmpty() && size(text(shorter, List.of(more(details.size())))) > bytes) {
      int end = shorter.offsetByCodePoints(shorter.length(), -1);
      shorter = shorter.substring(0, end);
    }
    var included = new ArrayList<String>();
    for (String line : details) {
      included.add(line);
      var all = new ArrayList<>(included);
      all.add(more(details.size() - included.size()));
      if (size(text(shorter, all)) > bytes) {
        included.removeLast();
        break;
      }
    }
    included.add(more(details.size() - included.size()));
    return text(shorter, included);
  }

  private String more(int lines) {
    String where = next.isEmpty() && link.isEmpty() ? ": pivm status" : "";
    return "… and " + CountedNouns.of(lines, "more line") + where;
  }

  private static int size(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }

  private String text(String title, List<String> lines) {
    var text = new StringBuilder(title).append('\n');
    if (!lines.isEmpty()) {
      text.append('\n');
      lines.forEach(line -> text.append(line).append('\n'));
    }
    if (!next.isEmpty()) {
      text.append("\nNext: ").append(next).append('\n');
    }
    return link.isEmpty()
        ? text.toString()
        : text + (event == Event.BACKUP ? "\nBackups: " : "\nPlan: ") + link + "\n";
  }
}
