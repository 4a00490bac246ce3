package pivm.cli.guests;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.cli.plan.ApplyFlow;
import pivm.cli.plan.EditFlow;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.InventoryQuery;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.Setting;
import pivm.engine.orders.Manager;
import pivm.engine.orders.ManifestHome;
import pivm.engine.request.Request;
import pivm.proxmox.GuestType;

/**
 * {@code pivm guest set}: edits the entry of a declared guest, sends one of its secrets again, or
 * makes a one-time change to a guest that isn't in a manifest.
 */
public final class GuestSetCommand implements Command {

  private static final String REFRESH = "--secret-refresh";
  private static final String DIRECT = "--direct";

  /** Maps the names of secrets in manifests to their config keys. */
  private static final Map<String, String> SECRETS =
      Map.of(
          "cloud_init.password", "cipassword",
          "password", "cipassword",
          "cipassword", "cipassword",
          "cloud_init.sshkeys", "sshkeys",
          "ssh_keys", "sshkeys",
          "sshkeys", "sshkeys");

  @Override
  public void declare(CommandOptions options) {
    EditFlow.declare(options)
        .parameters("GUEST FIELD=VALUE", 1, Integer.MAX_VALUE, GuestAddCommand.FIELDS)
        .fields(GuestAddCommand::isField)
        .value(REFRESH, "FIELD", "apply a changed secret, such as cloud_init.password")
        .flag(DIRECT, "make a one-time change to a guest that isn't in a manifest");
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    boolean fields = call.parsed().parameters().size() > 1;
    String secret = call.parsed().text(REFRESH);
    if (secret != null) {
      if (fields || call.parsed().has(DIRECT)) {
        throw call.parsed().usage(REFRESH + " stands alone");
      }
      return refresh(call, guest(call), secret);
    }
    if (!fields) {
      throw call.parsed().usage("FIELD=VALUE is missing");
    }
    return call.parsed().has(DIRECT)
        ? direct(call, guest(call))
        : new GuestAddCommand(false).run(call);
  }

  private int guest(CommandCall call) throws InterruptedException {
    try (Manager manager = call.followed().acting()) {
      return manager.guest(call.parsed().parameters().getFirst());
    }
  }

  private ExitCode refresh(CommandCall call, int vmid, String field) throws InterruptedException {
    try (Manager manager = call.followed().acting()) {
      GuestActionPlanner sending =
          sending(call, manager.declared().guests().guest(vmid), vmid, field);
      return new ApplyFlow(call, manager, new Request.Act(vmid, sending)).apply();
    }
  }

  private GuestActionPlanner sending(
      CommandCall call, @Nullable DesiredGuest guest, int vmid, String field) {
    if (guest == null) {
      throw new PivmException(
          ExitCode.FAILED,
          "Guest " + vmid + " is not in any manifest, so there is no secret to send.",
          "Import it first: " + GuestAddCommand.adopting(call.followed().proposals(), vmid));
    }
    String key = key(call, guest, field);
    if (!(guest.settings().get(key) instanceof Setting.Secret secret)) {
      throw noSecret(guest, field, guest.settings().get(key));
    }
    return new GuestActionPlanner.SendSecret(key, secret);
  }

  private static String key(CommandCall call, DesiredGuest guest, String field) {
    String key = SECRETS.get(field);
    if (key == null) {
      throw call.parsed()
          .usage(
              field
                  + " is not a secret; only a VM's cloud_init.password and cloud_init.sshkeys"
                  + " can be secrets"
                  + " here; for a container's variable, raise its version");
    }
    if (guest.type() == GuestType.LXC) {
      throw new PivmException(
          ExitCode.FAILED,
          guest.subject() + ": " + field + " was set when the container was created.",
          "Proxmox VE can't change it afterwards, so change it inside the guest: pivm guest console "
              + guest.vmid());
    }
    return key;
  }

  private static PivmException noSecret(
      DesiredGuest guest, String field, @Nullable Setting setting) {
    return new PivmException(
        ExitCode.FAILED,
        guest.subject()
            + (setting == null
                ? ": its entry has no " + field + "."
                : ": " + field + " is not a secret, so changes to it are detected automatically."),
        setting == null
            ? "Add it as a reference: \"cloud_init\": {\"password\": {\"secret\":"
                + " \"env:NAME\"}}"
            : "To see the differences: pivm plan");
  }

  private ExitCode direct(CommandCall call, int vmid) throws IOException, InterruptedException {
    ManifestHome git = call.followed().proposals();
    Path declaring =
        GuestManifests.of(git == null ? call.workspace() : git.newest()).declaring(vmid);
    if (declaring != null && git != null) {
      throw new PivmException(
          ExitCode.FAILED,
          "Guest " + vmid + " is declared in git, so a direct change would be reverted.",
          "Leave out " + DIRECT + " to propose the change in git.");
    }
    if (declaring != null) {
      throw new PivmException(
          ExitCode.FAILED,
          "Guest " + vmid + " is declared in " + call.shell().relative(declaring) + ".",
          "The next plan would revert a direct change; to edit the manifest instead, leave out "
              + DIRECT);
    }
    try (Manager manager = call.followed().acting()) {
      if (manager.ask(new InventoryQuery.Listed()).stream().anyMatch(one -> one.vmid() == vmid)) {
        call.printProgress(
            "Guest "
                + vmid
                + " is not in any manifest, so this is a one-time change. To declare it: "
                + GuestAddCommand.adopting(git, vmid));
      }
      var once = new Request.ChangeOnce(vmid, GuestAddCommand.fields(call));
      return new ApplyFlow(call, manager, once).speltOut().apply();
    }
  }
}
