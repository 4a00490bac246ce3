package pivm.engine.model.operation;

import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import pivm.engine.model.manifest.SecretReference;
import pivm.proxmox.command.NodeCommand;
import pivm.proxmox.schema.ProxmoxVersion;

/**
 * Converts a step to the equivalent shell commands. These commands are only displayed, never run,
 * and they contain no secrets.
 */
public final class StepCommand {
  private static final Pattern NO_NAME = Pattern.compile("[^A-Za-z0-9_]");

  /**
   * This character marks a secret's name until the command has been shell-quoted. Proxmox's values
   * never contain this character.
   */
  private static final String MARK = "\u0001";

  private static final Pattern MARKED = Pattern.compile("'" + MARK + "([^']*)" + MARK + "'");
  private static final OperationCalls NAMED = new OperationCalls(StepCommand::variable);

  /**
   * @param node the guest's node
   */
  public static String of(Operation operation, String node) {
    return of(operation, node, Map.of());
  }

  /** Also has the options that depend on the nodes' versions. */
  public static String of(Operation operation, String node, Map<String, ProxmoxVersion> versions) {
    return switch (operation) {
      case Operation.Call call -> ofCall(call, node, versions);
      case DrainOperation.OfGuest part -> part.command(versions);
      case Work work -> String.join("\n", work.commands(node));
    };
  }

  /** Returns the names of the options in a call's command. */
  static Set<String> options(Operation.Call call, String node) {
    return NAMED.of(call, node, null).parameters().keySet();
  }

  private static String ofCall(
      Operation.Call call, String node, Map<String, ProxmoxVersion> versions) {
    Operation.Call named =
        call instanceof Operation.SetDiskOptions options ? options.shown() : call;
    String command =
        NodeCommand.of(ConntrackState.along(NAMED.of(named, node, null), named, node, versions))
            .printable();
    return MARKED.matcher(command).replaceAll("\"\\$$1\"");
  }

  private static String variable(SecretReference reference) {
    String name = NO_NAME.matcher(reference.locator()).replaceAll("_").toUpperCase(Locale.ROOT);
    return MARK + name + MARK;
  }

  private StepCommand() {}
}
