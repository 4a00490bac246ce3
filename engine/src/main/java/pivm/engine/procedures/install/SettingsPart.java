package pivm.engine.procedures.install;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import pivm.engine.manifests.SafeFile;
import pivm.engine.model.manifest.edit.SectionEditor;
import pivm.engine.model.settings.VariablesFile;
import pivm.proxmox.json.Json;

/**
 * Settings in {@code variables.json}. Settings that the operator changed are kept, except for those
 * that must match this machine, such as its certificate fingerprint.
 *
 * @param wanted the value of each setting as text, keyed by {@code section.name}
 * @param following settings that are corrected if they differ
 */
public record SettingsPart(
    Path place, String path, SequencedMap<String, Json> wanted, List<String> following)
    implements InstallPart {

  @Override
  public String type() {
    return "settings";
  }

  @Override
  public String name() {
    return path;
  }

  @Override
  public boolean kept() {
    return true;
  }

  @Override
  public Inspection inspect() throws IOException {
    if (!Files.exists(place)) {
      return Inspection.of(State.MISSING);
    }
    Map<String, Json> missing = missing();
    return missing.isEmpty()
        ? Inspection.of(State.THERE)
        : new Inspection(State.MISSING, String.join(", ", missing.keySet()));
  }

  private SequencedMap<String, Json> missing() throws IOException {
    VariablesFile now = VariablesFile.read(path, SafeFile.read(place));
    if (!now.findings().isEmpty()) {
      throw new IOException(now.findings().getFirst().toString());
    }
    var missing = new LinkedHashMap<String, Json>();
    wanted.forEach((key, value) -> {
      VariablesFile.Entry entry = now.entries().get(key);
      boolean other = entry != null && !entry.text().equals(text(value));
      if (entry == null || (other && following.contains(key))) {
        missing.put(key, value);
      }
    });
    return missing;
  }

  private static String text(Json value) {
    return value instanceof Json.Obj reference
        ? reference.text("secret", "")
        : String.valueOf(value.asText());
  }

  @Override
  public void make() throws IOException {
    String text = SafeFile.read(place);
    for (var setting : missing().entrySet()) {
      List<String> steps = new ArrayList<>(List.of(setting.getKey().split("\\.", 2)));
      text = SectionEditor.set(text, steps.getFirst(), steps.getLast(), setting.getValue());
    }
    new FilePart(place, path, text, "rw-r--r--", "", true).make();
  }

  /**
   * The settings are removed when their file is removed. If the file belongs to the operator, the
   * settings stay in it but have no effect.
   */
  @Override
  public String remove() {
    return "";
  }
}
