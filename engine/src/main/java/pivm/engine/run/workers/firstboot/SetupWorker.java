package pivm.engine.run.workers.firstboot;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.model.inventory.SetupSnippet;
import pivm.engine.model.manifest.read.ScriptDigests;
import pivm.engine.model.operation.SetupHandOver;
import pivm.engine.model.operation.SetupOperation;
import pivm.engine.model.operation.SetupSeal;
import pivm.engine.model.operation.SetupTakeBack;
import pivm.engine.model.plan.Step;
import pivm.engine.observe.GuestLocation;
import pivm.engine.run.progress.CallSettlement;
import pivm.engine.run.work.CutOff;
import pivm.engine.run.work.OperationWorker;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.engine.run.workers.script.GuestScript;
import pivm.engine.run.workers.script.GuestSession;
import pivm.engine.run.workers.script.ScriptAnswer;
import pivm.engine.text.UserText;
import pivm.proxmox.GuestType;
import pivm.proxmox.command.NodeShell;

/**
 * Sets up new guests. The work inside a guest continues even if this process ends. The setup's
 * folder in the guest is recorded beforehand, so that a later run can check whether the setup has
 * started and finished.
 */
public final class SetupWorker implements OperationWorker {
  /** Prefix of the journal entry that records the name of the setup's folder. */
  private static final String MARK = "setup ";

  /**
   * Prefix of the journal entry for a setup that was passed to cloud-init and may not have started
   * yet.
   */
  private static final String FIRST = "cloud-init ";

  static final Duration LONGEST = Duration.ofHours(1);

  /** Maximum time to wait for a locked package manager, in seconds. */
  static final String LOCK_WAIT = "300";

  private final NodeShell shell;
  private final CloudInit cloudInit;
  private final Sealing sealing;
  private final DueSetups due;
  private final Scripts scripts;

  /** Reads the scripts named in manifest entries. */
  @FunctionalInterface
  public interface Scripts {
    String text(String path) throws IOException;
  }

  public SetupWorker(NodeShell shell, DueSetups due, Scripts scripts) {
    this.shell = shell;
    this.cloudInit = new CloudInit(shell);
    this.sealing = new Sealing(shell);
    this.due = due;
    this.scripts = scripts;
  }

  @Override
  public WorkEnd work(Step step, WorkContext context) throws InterruptedException {
    return switch (step.operation()) {
      case SetupHandOver setup -> handOver(setup, step.node(), context);
      case SetupTakeBack back -> {
        cloudInit.takeBack(back.vmid(), step.node(), context);
        yield WorkEnd.done("the setup script has been removed from its configuration");
      }
      case SetupOperation setup -> setUp(setup, step.node(), context);
      case SetupSeal seal -> sealing.run(seal, step.node(), context);
      default -> WorkEnd.failed("not a guest setup");
    };
  }

  /** Reads the script and checks that it hasn't changed since the plan was made. */
  private String text(@Nullable String path, String digest) throws ScriptChangedException {
    if (path == null) {
      return "";
    }
    try {
      String text = UserText.forUnix(scripts.text(path));
      if (!ScriptDigests.of(text).equals(digest)) {
        throw new ScriptChangedException(path + " has changed since the plan was made; plan again");
      }
      return text;
    } catch (IOException | PivmException unreadable) {
      throw new ScriptChangedException("its script can't be read: " + unreadable.getMessage());
    }
  }

  /** Thrown if the script has changed since the plan was made. */
  private static final class ScriptChangedException extends Exception {
    private static final long serialVersionUID = 1L;

    ScriptChangedException(String message) {
      super(message);
    }
  }

  private WorkEnd handOver(SetupHandOver setup, String node, WorkContext context)
      throws InterruptedException {
    try {
      String text = text(setup.script(), setup.digest());
      cloudInit.give(setup, name(setup.vmid(), context), text, node, context);
      return WorkEnd.done("passed to cloud-init, which runs it at the first start");
    } catch (ScriptChangedException changed) {
      return WorkEnd.refused(String.valueOf(changed.getMessage()));
    } catch (IOException failed) {
      return WorkEnd.failed(
          "its setup could not be passed to cloud-init through "
              + setup.storage()
              + ": "
              + failed.getMessage());
    }
  }

  private static String name(int vmid, WorkContext context) {
    return vmid + "-" + context.now().getEpochSecond();
  }

  private WorkEnd setUp(SetupOperation setup, String node, WorkContext context)
      throws InterruptedException {
    if (setup.type() == GuestType.QEMU) {
      SetupSnippet given = cloudInit.given(setup.vmid(), node, context);
      if (given != null) {
        context.mark(FIRST + given.volume());
        due.begun(setup.vmid());
        CloudInit.Result result = cloudInit.follow(setup.vmid(), given, node, context);
        String failure = SetupEnd.failure(result, given.id(), setup);
        return failure == null
            ? WorkEnd.done(SetupEnd.done(result, setup))
            : WorkEnd.failed(failure);
      }
      if (!cloudInit.answers(setup.vmid(), node, context)) {
        due.begun(setup.vmid());
        return WorkEnd.failed(
            "the VM started before cloud-init was given its setup, and the guest agent is off"
                + SetupEnd.again(setup));
      }
    }
    try {
      return run(
          setup, text(setup.script(), setup.digest()), inside(setup, node, context), context);
    } catch (ScriptChangedException changed) {
      return WorkEnd.refused(String.valueOf(changed.getMessage()));
    }
  }

  private GuestSession inside(SetupOperation setup, String node, WorkContext context) {
    return setup.type() == GuestType.QEMU
        ? cloudInit.inside(setup.vmid(), node, context)
        : new GuestSession(
            GuestScript.SETUP,
            shell,
            context,
            new GuestLocation(GuestType.LXC, setup.vmid(), node));
  }

  private WorkEnd run(SetupOperation setup, String text, GuestSession guest, WorkContext context)
      throws InterruptedException {
    Instant began = context.now();
    String id = name(setup.vmid(), context);
    context.mark(MARK + id);
    try {
      String output = begin(id, setup, text, guest);
      if (output.startsWith("busy ")) {
        return WorkEnd.skipped("another setup is running in this guest; try again later");
      }
      due.begun(setup.vmid());
      String failure = SetupEnd.failure(guest.follow(id, began.plus(LONGEST)), id, setup);
      return failure == null ? WorkEnd.done(SetupEnd.done(setup)) : WorkEnd.failed(failure);
    } catch (GuestSession.DiskFullException full) {
      return WorkEnd.failed(full.getMessage() + "; free some space" + SetupEnd.again(setup));
    } catch (GuestSession.NoResponseException silent) {
      if (guest.running()) {
        return WorkEnd.unsettled(
            silent.getMessage() + "; its setup may still be running: check with `pivm resume`");
      }
      due.begun(setup.vmid());
      return WorkEnd.failed("it was interrupted" + SetupEnd.again(setup));
    }
  }

  private String begin(String id, SetupOperation setup, String text, GuestSession guest)
      throws GuestSession.NoResponseException, InterruptedException {
    String bytes = Integer.toString(text.getBytes(StandardCharsets.UTF_8).length);
    String packages = String.join(" ", setup.packages());
    // Passes the script on standard input, because other users can see a command's arguments.
    return guest
        .askWith(text, "begin", id, LOCK_WAIT, GuestScript.SETUP.text(), packages, bytes)
        .strip();
  }

  @Override
  public CallSettlement settle(CutOff cutOff, WorkContext context) throws InterruptedException {
    return switch (cutOff.work()) {
      case SetupHandOver setup -> {
        cloudInit.takeBack(setup.vmid(), cutOff.node(), context);
        yield new CallSettlement.NotDone("its setup was not passed to cloud-init");
      }
      case SetupTakeBack back -> {
        cloudInit.takeBack(back.vmid(), cutOff.node(), context);
        yield new CallSettlement.Done(
            "the setup script has been removed from its configuration", List.of());
      }
      case SetupOperation setup -> settle(setup, cutOff, context);
      case SetupSeal _ ->
          new CallSettlement.NotDone("the next run removes its machine id and host keys");
      default -> new CallSettlement.Unclear("not a guest setup");
    };
  }

  private CallSettlement settle(SetupOperation setup, CutOff cutOff, WorkContext context)
      throws InterruptedException {
    for (String mark : cutOff.marks().reversed()) {
      if (mark.startsWith(MARK)) {
        String id = mark.substring(MARK.length());
        return settled(id, setup, inside(setup, cutOff.node(), context), context);
      }
      SetupSnippet given =
          mark.startsWith(FIRST)
              ? SetupSnippet.ofVolume(setup.vmid(), mark.substring(FIRST.length()))
              : null;
      if (given != null) {
        due.begun(setup.vmid());
        CloudInit.Result result = cloudInit.follow(setup.vmid(), given, cutOff.node(), context);
        String failure = SetupEnd.failure(result, given.id(), setup);
        return failure == null
            ? new CallSettlement.Done(SetupEnd.done(result, setup), context.logged())
            : new CallSettlement.Failed(failure, failure, context.logged());
      }
    }
    return new CallSettlement.NotDone("its setup was not started");
  }

  private CallSettlement settled(
      String id, SetupOperation setup, GuestSession guest, WorkContext context)
      throws InterruptedException {
    try {
      if (!guest.running()) {
        due.begun(setup.vmid());
        return failed("it was interrupted" + SetupEnd.again(setup), guest);
      }
      ScriptAnswer answer = guest.follow(id, context.now().plus(LONGEST));
      switch (answer.state()) {
        case UNSTARTED, ABSENT -> {
          return new CallSettlement.NotDone("its setup was not started");
        }
        case RUNNING -> {
          due.begun(setup.vmid());
          return new CallSettlement.OutOfReach("its setup is still running");
        }
        case ENDED, DIED -> due.begun(setup.vmid());
      }
      String failure = SetupEnd.failure(answer, id, setup);
      return failure == null
          ? new CallSettlement.Done(SetupEnd.done(setup), guest.log())
          : failed(failure, guest);
    } catch (GuestSession.NoResponseException silent) {
      return new CallSettlement.OutOfReach(String.valueOf(silent.getMessage()));
    }
  }

  private static CallSettlement failed(String why, GuestSession guest) {
    return new CallSettlement.Failed(why, why, guest.log());
  }
}
