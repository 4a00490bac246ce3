package pivm.engine.orders.assistant;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import pivm.engine.report.PrintableText;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.proxmox.config.SecretText;
import pivm.proxmox.json.Json;

/**
 * Records the calls that AI assistants make on a cluster, in chronological order. The resulting
 * changes are recorded in the run history.
 */
public record CallLog(Store store) {
  private static final String DOCUMENT = "assistant-calls";

  /**
   * Limits the log's size: if an assistant makes too many calls, the oldest entries are dropped.
   */
  private static final int MOST = 500;

  private static final int LONGEST = 200;

  /**
   * A call of a tool.
   *
   * @param client the assistant
   * @param user the user whose rights were used; empty for PIVM's own
   * @param asked the arguments as JSON, without passwords
   * @param answer the first part of the answer
   */
  public record Entry(
      Instant at, String client, String user, String tool, String asked, String answer) {
    public Entry {
      asked = cut(SecretText.masked(asked));
      answer = cut(answer.lines().findFirst().orElse(""));
    }

    private static String cut(String text) {
      String line = PrintableText.line(text);
      return line.length() <= LONGEST ? line : line.substring(0, LONGEST - 1) + "…";
    }
  }

  public List<Entry> all() {
    return RecordCodec.COMMON.list(Entry.class, store.read(DOCUMENT));
  }

  public void add(Entry entry) {
    store.change(
        DOCUMENT,
        before -> {
          var all = new ArrayList<>(before.elements());
          all.add(RecordCodec.COMMON.write(entry));
          return Json.array(all.subList(Math.max(0, all.size() - MOST), all.size()));
        });
  }
}
