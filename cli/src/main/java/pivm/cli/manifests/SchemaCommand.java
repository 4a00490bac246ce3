package pivm.cli.manifests;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.model.plan.CountedNouns;
import pivm.proxmox.json.Json;

/** {@code pivm schema}: prints the JSON Schema of a manifest, for editors. */
public final class SchemaCommand implements Command {
  @Override
  public void declare(CommandOptions options) {
    options
        .parameters("KIND", 0, 1, String.join(" or ", names()))
        .flag("--write", "replace the schemas in the manifest folder with this version's");
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException {
    if (call.parsed().has("--write") != call.parsed().parameters().isEmpty()) {
      throw call.parsed().usage("give either --write or a KIND: " + String.join(", ", names()));
    }
    if (call.parsed().has("--write")) {
      return write(call);
    }
    String kind = call.parsed().parameters().getFirst();
    for (ResourceKind<?> one : ResourceKinds.manifests()) {
      if (one.format().schemaName().equals(kind)) {
        call.output().text(EditorFiles.schema(one));
        return ExitCode.DONE;
      }
    }
    throw call.parsed()
        .usage("there is no schema " + kind + "; the schemas are " + String.join(", ", names()));
  }

  private static ExitCode write(CommandCall call) throws IOException {
    Path folder = call.shell().tree();
    if (folder == null) {
      throw call.parsed()
          .usage("--write only works in a manifest folder; to create one: pivm init infra");
    }
    int written = EditorFiles.write(call.workspace().trusted(folder));
    if (call.output().json()) {
      call.output().json(Json.object().put("written", written).build());
    } else {
      call.output()
          .line(
              written == 0
                  ? "The schemas are up to date."
                  : "Updated "
                      + CountedNouns.of(written, "file")
                      + " for editors in "
                      + folder
                      + ".");
    }
    return ExitCode.DONE;
  }

  private static List<String> names() {
    return ResourceKinds.manifests().stream()
        .map(kind -> kind.format().schemaName())
        .sorted()
        .toList();
  }
}
