package pivm.engine.testing;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.ref.WeakReference;
import java.net.URI;
import java.nio.file.Path;
import java.util.Set;
import pivm.engine.connect.ConfiguredEndpoints;
import pivm.proxmox.ApiCall;
import pivm.proxmox.FileUpload;
import pivm.proxmox.Proxmox;
import pivm.proxmox.Proxmox.Response;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.command.StandIns;
import pivm.proxmox.https.CertificateFingerprint;
import pivm.proxmox.https.Credentials;
import pivm.proxmox.https.HttpsProxmox;
import pivm.proxmox.https.HttpsSettings;
import pivm.simulator.Simulation;

/**
 * Lets commands in this process call a simulation without HTTPS, which would take a third of their
 * time. Uploads, logins and failing connections still use it, so that its client handles them.
 */
public final class DirectApi implements Proxmox {
  private final Simulation simulation;
  private final SimulatedProxmox direct;
  private final HttpsSettings settings;

  private DirectApi(Simulation simulation, HttpsSettings settings, Credentials.ApiToken token) {
    this.simulation = simulation;
    this.settings = settings;
    this.direct = new SimulatedProxmox(simulation.cluster(), token.owner() + "=" + token.secret());
  }

  /** Returns the simulation's endpoint, which is called directly from now on. */
  public static String endpoint(Simulation simulation) {
    var known = new WeakReference<>(simulation);
    var trusted = Set.of(CertificateFingerprint.parse(simulation.fingerprint()));
    ConfiguredEndpoints.simulate(
        URI.create(simulation.endpoint()),
        settings -> {
          Simulation running = known.get();
          return running != null
                  && running.isUndisturbed()
                  && settings.endpoints().getFirst().trusted().equals(trusted)
                  && settings.credentials() instanceof Credentials.ApiToken token
              ? new DirectApi(running, settings, token)
              : null;
        });
    return simulation.endpoint();
  }

  /** Returns the folder of the first node's commands, which are called directly from now on. */
  public static Path nodeCommands(Simulation simulation, Path folder) throws IOException {
    Path written = simulation.nodeCommands(folder);
    StandIns.skip(written);
    return written;
  }

  @Override
  public Response answer(ApiCall call) {
    try {
      if (simulation.isUndisturbed() && !Thread.currentThread().isInterrupted()) {
        return direct.answer(call);
      }
    } catch (ProxmoxException.Unreachable
        | ProxmoxException.NodeUnreachable
        | ProxmoxException.Unauthenticated failed) {
      if (!call.isRead()) {
        throw failed;
      }
    }
    try (var https = new HttpsProxmox(settings)) {
      return https.answer(call);
    }
  }

  @Override
  public void download(ApiCall call, OutputStream to) throws IOException {
    try (var https = new HttpsProxmox(settings)) {
      https.download(call, to);
    }
  }

  @Override
  public Response upload(ApiCall call, FileUpload file) {
    try (var https = new HttpsProxmox(settings)) {
      return https.upload(call, file);
    }
  }

  @Override
  public void close() {}
}
