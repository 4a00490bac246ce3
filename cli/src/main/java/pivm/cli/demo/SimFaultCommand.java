package pivm.cli.demo;

import java.io.IOException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.CommandOutput;
import pivm.cli.terminal.ParsedArguments;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.connect.ClusterConnection;
import pivm.proxmox.https.Credentials;
import pivm.proxmox.https.Endpoint;
import pivm.proxmox.https.HttpsSettings;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.simulator.fault.FaultClient;
import pivm.simulator.fault.FaultKind;

/** {@code pivm sim fault}: injects a fault into a running simulated cluster. */
public final class SimFaultCommand implements Command {
  private static final String END = "end";

  @Override
  public void declare(CommandOptions options) {
    options
        .parameters("FAULT", 0, 2, faults())
        .value(
            "--for",
            "SECONDS",
            "how long the fault lasts, in simulated time (default: until you end it)")
        .connection();
  }

  private static String faults() {
    return Arrays.stream(FaultKind.values())
            .map(kind -> (kind.word() + " " + kind.on()).strip() + ": " + kind.meaning())
            .collect(
                Collectors.joining("\n", "one of these (default: list current faults)\n", "\n"))
        + END
        + " [NUMBER]: end one fault, or all";
  }

  @Override
  public ExitCode run(CommandCall call) {
    List<String> words = call.parsed().parameters();
    Json answer;
    if (words.isEmpty()) {
      answer = send(call, "GET", "", Map.of());
    } else if (words.getFirst().equals(END)) {
      answer = send(call, "DELETE", words.size() > 1 ? words.get(1) : "", Map.of());
    } else {
      answer = send(call, "POST", "", order(call.parsed(), words));
    }
    show(call.output(), words, answer);
    return ExitCode.DONE;
  }

  private static Map<String, String> order(ParsedArguments parsed, List<String> words) {
    Map<String, String> order = new LinkedHashMap<>();
    order.put("fault", words.getFirst());
    if (words.size() > 1) {
      order.put("on", words.get(1));
    }
    if (parsed.has("--for")) {
      order.put("seconds", Integer.toString(parsed.number("--for", 0, 1, 999_999)));
    }
    return order;
  }

  private static void show(CommandOutput output, List<String> words, Json answer) {
    if (output.json()) {
      output.json(answer);
    } else if (!words.isEmpty() && words.getFirst().equals(END)) {
      output.line(
          words.size() > 1 ? "Fault " + words.get(1) + " has ended." : "All faults have ended.");
    } else if (words.isEmpty()) {
      List<Json> faults = answer.elements();
      faults.forEach(fault -> output.line(line(fault)));
      if (faults.isEmpty()) {
        output.line("No fault is active. To list all faults: pivm sim fault --help");
      }
    } else {
      output.line(line(answer) + ". To end it: pivm sim fault end " + number(answer));
    }
  }

  private static String number(Json fault) {
    return String.valueOf(fault.asObject().text("id"));
  }

  private static String line(Json fault) {
    String on = fault.asObject().text("on");
    return number(fault) + "  " + fault.asObject().text("fault") + (on == null ? "" : " " + on);
  }

  private static Json send(
      CommandCall call, String method, String below, Map<String, String> form) {
    HttpsSettings settings = ClusterConnection.settings(call.workspace());
    Endpoint endpoint = settings.endpoints().getFirst();
    if (!(settings.credentials() instanceof Credentials.ApiToken token)
        || endpoint.trusted().size() != 1) {
      throw call.parsed()
          .usage("endpoint, token and fingerprint must be the ones printed by pivm sim");
    }
    var client =
        new FaultClient(
            endpoint.address(),
            token.id() + "=" + token.secret(),
            endpoint.trusted().iterator().next().text());
    try {
      FaultClient.Reply reply = client.send(method, below, form);
      Json.Obj body = body(reply);
      if (reply.status() == 200 && body != null) {
        return body.get("data");
      }
      String refusal = body == null ? null : refusal(body);
      throw refusal == null
          ? silent(
              endpoint + " returned " + reply.status() + ", so it is not a simulated cluster.",
              null)
          : failed(refusal);
    } catch (IOException unreachable) {
      throw silent(
          "No simulated cluster responds at " + endpoint + ": " + unreachable.getMessage() + ".",
          unreachable);
    }
  }

  private static Json.@Nullable Obj body(FaultClient.Reply reply) {
    return JsonText.readLeniently(reply.text()) instanceof Json.Obj body ? body : null;
  }

  /**
   * Returns the reason why the simulated cluster refused a request; null if the answer has none.
   */
  private static @Nullable String refusal(Json.Obj body) {
    String message = body.text("message");
    return body.has("errors")
        ? body.get("errors").asObject().members().entrySet().stream()
            .map(error -> error.getKey() + ": " + error.getValue().asText())
            .collect(Collectors.joining("; "))
        : message == null || message.isBlank() ? null : message.strip();
  }

  private static PivmException failed(String sentence) {
    return new PivmException(
        ExitCode.FAILED, sentence, "To list all faults: pivm sim fault --help");
  }

  private static PivmException silent(String sentence, @Nullable Throwable why) {
    return new PivmException(
        ExitCode.UNREACHABLE,
        why,
        sentence,
        "Set the address, token and fingerprint that pivm sim printed.");
  }
}
