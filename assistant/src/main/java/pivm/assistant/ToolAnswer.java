package pivm.assistant;

import java.util.List;
import pivm.engine.report.OthersText;
import pivm.proxmox.config.SecretText;
import pivm.proxmox.json.Json;

/**
 * A tool's response. The text contains all the information, because some clients ignore the
 * structured data.
 *
 * @param error true if trying again may succeed; false if a person has to act
 * @param data the same content as structured data, for programs that request it; empty if there is
 *     only text
 */
public record ToolAnswer(String text, boolean error, Json.Obj data) {

  public ToolAnswer(String text, boolean error) {
    this(text, error, Json.object().build());
  }

  static ToolAnswer of(String text) {
    return new ToolAnswer(text, false);
  }

  static ToolAnswer of(List<String> lines) {
    return of(String.join("\n", lines));
  }

  public static ToolAnswer error(String text) {
    return new ToolAnswer(text, true);
  }

  /** Masks what looks like a secret. */
  ToolAnswer masked() {
    return new ToolAnswer(SecretText.masked(text), error, OthersText.masked(data).asObject());
  }

  ToolAnswer with(Json.Obj structured) {
    return new ToolAnswer(text, error, structured);
  }

  ToolAnswer with(String name, Json value) {
    return with(data.with(name, value));
  }
}
