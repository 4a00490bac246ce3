package pivm.cli.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import pivm.cli.InProcess;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.proxmox.ApiCall;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.api.call.SimResponse;

/** PIVM's own token may do everything but manage access. Maria has no permissions yet. */
abstract class GrantingFixture extends AccessFixture {
  static final String PASSWORD = "correct-horse";
  static final String AS_EVA = "eva@pve\n" + PASSWORD + "\n";
  static final String MARIA = "{'path': '/pool/shop', 'user': 'maria@pve', 'roles': ['PVEVMUser']}";

  /** The writes below /access, each after the login under which it arrived. */
  final List<String> writes = new CopyOnWriteArrayList<>();

  volatile BiConsumer<SimRequest, Function<SimRequest, SimResponse>> afterWrite = (_, _) -> {};
  private Map<String, String> service;

  @BeforeEach
  void accounts() {
    for (String user : List.of("eva@pve", "maria@pve", "otto@pve", "pivm@pve")) {
      api(ApiCall.post("/access/users").with("userid", user).with("password", PASSWORD));
    }
    grant("eva@pve", "Administrator", "/");
    grant("otto@pve", "PVEAuditor", "/");
    grant("pivm@pve", "PVEAuditor,PVEVMAdmin,PVEPoolAdmin,PVEDatastoreAdmin", "/");
    service = new HashMap<>(as("pivm@pve").environment());
    service.put("PATH", System.getenv("PATH"));
    simulation
        .cluster()
        .intercept((request, answer) -> {
          SimResponse response = answer.apply(request);
          if (request.isWrite() && !request.path().equals("/access/ticket")) {
            if (request.path().startsWith("/access/")) {
              writes.add(sender(request) + " " + request.method() + " " + request.path());
            }
            afterWrite.accept(request, answer);
          }
          return response;
        });
  }

  private static String sender(SimRequest request) {
    String header =
        request
            .headers()
            .getOrDefault("authorization", request.headers().getOrDefault("cookie", "root"));
    return URLDecoder.decode(header, StandardCharsets.UTF_8)
        .replaceFirst("^\\w+=(?:PVE:)?([^=:]+).*", "$1");
  }

  /** Connects with PIVM's own token. */
  InProcess service(String actor) {
    var variables = new HashMap<>(service);
    variables.put("PIVM_ACTOR", actor);
    return InProcess.in(folder).with(variables);
  }

  InProcess.Result typing(InProcess connection, String typed, String... words) {
    return new InProcess(
            folder, connection.environment(), new Terminal(true, true, true, 200, false), typed)
        .run(words);
  }

  static String ended(ExitCode exit, InProcess.Result result) {
    assertThat(result.exit()).as(result.toString()).isEqualTo(exit);
    return text(result);
  }

  Set<String> privileges(String user, String path) {
    return api(ApiCall.get("/access/permissions").with("userid", user).with("path", path))
        .asObject()
        .get(path)
        .asObject()
        .members()
        .keySet();
  }

  /** Makes somebody else's change in the middle of a run. */
  static void byRoot(Function<SimRequest, SimResponse> proxmox, SimRequest request) {
    var _ = proxmox.apply(request.root());
  }
}
