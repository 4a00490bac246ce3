package pivm.engine.run.workers.firstboot;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestAgent;
import pivm.engine.model.inventory.SetupSnippet;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.SetupHandOver;
import pivm.engine.observe.GuestLocation;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.work.Wait;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.workers.script.GuestScript;
import pivm.engine.run.workers.script.GuestSession;
import pivm.engine.run.workers.script.ScriptAnswer;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.HotplugFeatures;

/**
 * Runs the setup of a new VM through cloud-init, and handles the work needed before, during and
 * after the VM's first start.
 */
final class CloudInit {
  /** The guest's operating system may install updates before it installs the guest agent. */
  private static final Duration TIMEOUT = Duration.ofMinutes(20);

  private static final Duration PAUSE = Duration.ofSeconds(5);

  /**
   * Without a guest agent, the system is assumed to have read its cloud-init drive after this time.
   */
  private static final Duration READING = Duration.ofMinutes(3);

  private final NodeShell shell;
  private final Snippets snippets;

  CloudInit(NodeShell shell) {
    this.shell = shell;
    this.snippets = new Snippets(shell);
  }

  /**
   * The result of a setup by cloud-init.
   *
   * @param answer null if not known
   * @param reason why the result is not known or why the setup didn't start; part of a sentence
   */
  record Result(@Nullable ScriptAnswer answer, boolean agent, String reason) {}

  GuestSession inside(int vmid, String node, WorkContext context) {
    return new GuestSession(
        GuestScript.SETUP, shell, context, new GuestLocation(GuestType.QEMU, vmid, node));
  }

  /**
   * Passes the setup to cloud-init.
   *
   * @param own the manifest's script; may be empty
   * @throws IOException if that fails; the message is part of a sentence
   */
  void give(SetupHandOver setup, String id, String own, String node, WorkContext context)
      throws IOException, InterruptedException {
    GuestConfig config = config(setup.vmid(), node, context);
    String text =
        VendorData.text(id, setup.packages(), own, GuestAgent.on(config), config.next("citype"));
    if (text.length() > VendorData.LARGEST) {
      throw new IOException(setup.script() + " is too large for cloud-init, whose limit is 1 MiB");
    }
    snippets.give(new SetupSnippet(setup.storage(), id), setup.vmid(), node, text, context);
  }

  /** Returns the setup file that a VM's configuration refers to; null if PIVM didn't set one. */
  @Nullable SetupSnippet given(int vmid, String node, WorkContext context) {
    return SetupSnippet.of(vmid, config(vmid, node, context).next("cicustom"));
  }

  /** True if commands can also be run in the VM after its first start. */
  boolean answers(int vmid, String node, WorkContext context) {
    return GuestAgent.on(config(vmid, node, context));
  }

  /** Removes the leftovers of an interrupted run. */
  void takeBack(int vmid, String node, WorkContext context) throws InterruptedException {
    SetupSnippet left = given(vmid, node, context);
    if (left != null) {
      snippets.takeBack(left, vmid, node, context);
    }
  }

  /**
   * Waits for the setup to finish in a newly started VM, then removes all temporary files that are
   * stored outside the VM.
   */
  Result follow(int vmid, SetupSnippet given, String node, WorkContext context)
      throws InterruptedException {
    GuestConfig config = config(vmid, node, context);
    boolean agent = GuestAgent.on(config);
    // The system has read its cloud-init drive by now, so the file can be removed. The exception is
    // a VM whose drive is regenerated on every change.
    boolean later = HotplugFeatures.parse(config.value("hotplug")).contains("cloudinit");
    if (!later) {
      snippets.takeBack(given, vmid, node, context);
    } else if (!agent) {
      context.waiting("for the guest to read its cloud-init drive");
      context.await(Wait.upTo(READING).every(PAUSE), () -> "");
    }
    Result result =
        agent ? end(inside(vmid, node, context), given.id(), context) : new Result(null, false, "");
    if (later) {
      snippets.takeBack(given, vmid, node, context);
    }
    if (result.answer() != null) {
      renewDrive(vmid, node, context);
    }
    return result;
  }

  private static Result end(GuestSession vm, String id, WorkContext context)
      throws InterruptedException {
    Instant until = context.now().plus(TIMEOUT);
    while (true) {
      String reason = "cloud-init has not run it yet";
      try {
        ScriptAnswer answer = vm.follow(id, context.now().plus(SetupWorker.LONGEST));
        if (answer.state() != ScriptAnswer.State.ABSENT) {
          return new Result(answer, true, "");
        }
        String missed = vm.ask("missed", id).strip();
        if (!missed.isEmpty()) {
          return new Result(answer, true, missed);
        }
      } catch (GuestSession.NoResponseException silent) {
        reason = String.valueOf(silent.getMessage());
        if (!vm.running()) {
          return new Result(
              new ScriptAnswer(ScriptAnswer.State.DIED, List.of(), List.of()), true, "");
        }
      }
      // Some operating systems don't allow the guest agent to run commands.
      if (reason.contains("has been disabled") || !context.now().isBefore(until)) {
        return new Result(null, true, reason);
      }
      context.waiting(GuestSession.waitingText(reason));
      context.pause(PAUSE);
    }
  }

  /**
   * Regenerates the cloud-init drive, because it still contains the manifest's script and every
   * user in the VM can read it.
   */
  private static void renewDrive(int vmid, String node, WorkContext context) {
    String problem;
    try {
      TaskEnd end = context.run(new Operation.RegenerateCloudInit(GuestType.QEMU, vmid), node);
      problem = end.ok() ? null : end.exitStatus();
    } catch (ProxmoxException refused) {
      problem = refused.getMessage();
    }
    if (problem != null) {
      context.remark(
          "the setup script stays on its cloud-init drive until the next start: " + problem);
    }
  }

  private static GuestConfig config(int vmid, String node, WorkContext context) {
    return GuestConfig.ofPending(
        GuestType.QEMU,
        context.proxmox().call(ApiCall.get("/nodes/" + node + "/qemu/" + vmid + "/pending")));
  }
}
