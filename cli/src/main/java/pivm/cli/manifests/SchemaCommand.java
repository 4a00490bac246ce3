package pivm.cli.manifests;

import java.util.List;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;

/** {@code pivm schema}: prints the JSON Schema of a manifest, for editors. */
public final class SchemaCommand implements Command {
  @Override
  public void declare(CommandOptions options) {
    options.parameters("KIND", 1, 1, String.join(" or ", names()));
  }

  @Override
  public ExitCode run(CommandCall call) {
    String kind = call.parsed().parameters().getFirst();
    for (ResourceKind<?> one : ResourceKinds.ALL) {
      if (one.format().schemaName().equals(kind)) {
        call.output().text(one.format().schema().get().stripTrailing() + "\n");
        return ExitCode.DONE;
      }
    }
    throw call.parsed()
        .usage("there is no schema " + kind + "; the schemas are " + String.join(", ", names()));
  }

  private static List<String> names() {
    return ResourceKinds.ALL.stream().map(kind -> kind.format().schemaName()).sorted().toList();
  }
}
