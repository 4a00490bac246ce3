package pivm.cli.install;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandEntry;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.manifests.SafeFile;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.edit.SectionEditor;
import pivm.engine.model.manifest.schema.NearestName;
import pivm.engine.model.settings.SettingKey;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.model.settings.SettingSource;
import pivm.engine.model.settings.SettingType;
import pivm.engine.model.settings.VariablesFile;
import pivm.proxmox.json.Json;

/** {@code pivm config set}: edits {@code variables.json}, and keeps its comments. */
public final class ConfigSetCommand implements Command {
  public static CommandEntry entry() {
    return CommandEntry.of(
        "config set",
        "change a setting in variables.json",
        "",
        ConfigSetCommand::new,
        "pivm config set rails.ramBasis=used",
        "one setting; pivm config lists them",
        "pivm config set rails.ramBasis=",
        "back to its default",
        "pivm config set accepted.overcommit='mostly idle containers'",
        "accept standing advice of pivm health");
  }

  @Override
  public void declare(CommandOptions options) {
    options
        .parameters("SETTING=VALUE", 1, Integer.MAX_VALUE, "SETTING VALUE works too")
        .dryRun()
        .connection();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException {
    Actors.needPerson(call, "change settings");
    List<String> words = call.parsed().parameters();
    var values = new LinkedHashMap<SettingKey, String>();
    for (String word :
        words.size() == 2 && !words.getFirst().contains("=")
            ? List.of(String.join("=", words))
            : words) {
      String[] parts = word.split("=", 2);
      SettingKey key = key(call, parts[0]);
      String fault =
          parts.length < 2
              ? "its value is missing"
              : parts[1].isEmpty() ? null : key.value().fault(parts[1]);
      if (fault != null) {
        throw call.parsed().usage(key.path() + ": " + fault);
      }
      values.put(key, parts[1]);
    }
    return set(call, values);
  }

  /**
   * @param values an empty one removes its setting
   */
  static ExitCode set(CommandCall call, Map<SettingKey, String> values) throws IOException {
    Path file = file(call);
    String before = Files.exists(file) ? SafeFile.read(call.workspace().trusted(file)) : "";
    String after = edited(call.shell().relative(file), before.isBlank() ? "{}\n" : before, values);
    String names = values.keySet().stream().map(SettingKey::path).collect(Collectors.joining(", "));
    call.stopIfDryRun("set " + names + " in " + call.shell().relative(file));
    SafeFile.replace(file, before, after);
    if (call.output().json()) {
      call.output()
          .json(
              Json.object()
                  .put("edited", Json.array(List.of(Json.of(call.shell().relative(file)))))
                  .build());
    } else {
      call.output().line("Set " + names + " in " + call.shell().relative(file) + ".");
    }
    for (SettingKey key : values.keySet()) {
      if (call.workspace().uncheckedSettings().source(key)
          instanceof SettingSource.Environment(String variable)) {
        call.printReason("note: " + variable + " is set, and takes precedence.");
      }
      if (key.value() instanceof SettingType.Calendar && !key.equals(SettingKeys.WINDOW)) {
        call.printProgress("To give an installed timer its new schedule: pivm setup");
      }
    }
    return ExitCode.DONE;
  }

  private static SettingKey key(CommandCall call, String name) {
    List<SettingKey> found =
        SettingKeys.ALL.stream()
            .filter(one ->
                name.equalsIgnoreCase(one.path())
                    || name.equalsIgnoreCase(one.name())
                    || one.variables().contains(name))
            .toList();
    if (found.size() == 1) {
      return found.getFirst();
    }
    throw call.parsed()
        .usage(
            found.isEmpty()
                ? "there is no setting "
                    + name
                    + NearestName.hint(
                        name, SettingKeys.ALL.stream().map(SettingKey::path).toList())
                : name
                    + " could be "
                    + found.stream().map(SettingKey::path).collect(Collectors.joining(" or ")));
  }

  /**
   * A new file in a manifest folder would hide the installation's, so the one that is read is
   * edited.
   */
  private static Path file(CommandCall call) {
    Path read = call.workspace().settingsFile();
    Path tree = call.workspace().tree();
    if (read != null
        && (call.workspace().option("--variables") != null
            || !call.shell().shipped().equals(read.getParent()))) {
      return read;
    }
    if (tree == null) {
      throw new PivmException(
          ExitCode.WRONG_USAGE,
          "Settings belong to a manifest folder, and there is none here. To create one: pivm init");
    }
    return tree.resolve("variables.json");
  }

  private static String edited(String name, String before, Map<SettingKey, String> values) {
    List<Finding> faults = VariablesFile.read(name, before).findings();
    if (!faults.isEmpty()) {
      throw new PivmException(faults, "Nothing was changed.");
    }
    String text = before;
    for (var one : values.entrySet()) {
      SettingKey key = one.getKey();
      text =
          one.getValue().isEmpty()
              ? SectionEditor.remove(text, key.section(), key.name())
              : SectionEditor.set(text, key.section(), key.name(), key.json(one.getValue()));
    }
    return text;
  }
}
