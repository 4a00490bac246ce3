package pivm.engine.run.workers.sdn;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import pivm.engine.run.work.WorkContext;
import pivm.engine.store.RecordCodec;
import pivm.proxmox.json.JsonText;

/** The progress of a transaction, as checkpoints in the journal. */
final class SdnProgress {
  /** Journals contain these names. */
  enum Mark {
    /** The lock's token; empty while it is being asked for. */
    TOKEN,
    /** Objects may have been written. */
    WRITING,
    /** The changes may have been applied; the value is the state to compare with. */
    APPLYING,
    /** The applied changes are being reverted; the value is the reason. */
    REVERTING,
    /** Only the lock is left to release; the value is the result. */
    ENDED
  }

  private final WorkContext context;
  private final Map<String, String> values = new HashMap<>();

  SdnProgress(WorkContext context, List<String> marks) {
    this.context = context;
    marks.stream().map(mark -> mark.split("=", 2)).forEach(mark -> values.put(mark[0], mark[1]));
  }

  void note(Mark mark, String value) {
    context.mark(mark + "=" + value);
    values.put(mark.name(), value);
  }

  void note(Mark mark, Record value) {
    note(mark, JsonText.write(RecordCodec.COMMON.write(value)));
  }

  boolean has(Mark mark) {
    return values.containsKey(mark.name());
  }

  String value(Mark mark) {
    return values.getOrDefault(mark.name(), "");
  }

  <T extends Record> T value(Mark mark, Class<T> type) {
    return RecordCodec.COMMON.read(type, JsonText.read(value(mark)).asObject());
  }
}
