package pivm.engine.model.plan;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Looks up what the steps of a run act on, by the text of their ids. */
public final class StepIds {
  public static final StepIds NONE = new StepIds(List.of());

  private final Map<String, StepId> known = new HashMap<>();

  /**
   * @param ids as announced at the start of the run
   */
  public StepIds(List<StepId> ids) {
    ids.forEach(id -> known.put(id.text(), id));
  }

  /**
   * A step that wasn't announced comes from a journal that was cut short, such as on another node.
   */
  public StepId of(String text) {
    StepId id = known.get(text);
    return id == null ? StepId.parse(text) : id;
  }
}
