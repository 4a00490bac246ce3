package pivm.benchmarks;

import java.time.Duration;
import java.time.Instant;
import java.util.TreeMap;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxErrors;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.api.call.SimResponse;

/**
 * An in-process simulated cluster with a clock that runs faster than real time.
 *
 * @param speed simulated seconds per second
 */
record InProcess(SimulatedCluster cluster, int speed) implements Proxmox, TimeSource {

  @Override
  public Response answer(ApiCall call) {
    SimResponse response =
        cluster.handle(
            SimRequest.of(call.method().name(), call.path()).with(call.parameters()).root());
    Json.Obj body =
        (response.bodyText().isEmpty() ? Json.Null.NULL : JsonText.read(response.bodyText()))
            .asObject();
    if (response.status() != 200) {
      throw ProxmoxErrors.of(call, response.status(), response.reason(), new TreeMap<>());
    }
    return new Response(body);
  }

  @Override
  public Instant now() {
    return cluster.now();
  }

  @Override
  public void sleep(Duration duration) throws InterruptedException {
    Thread.sleep(duration.dividedBy(speed));
  }

  @Override
  public void close() {}
}
