package pivm.engine.run.workers.firewall;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallDraft;
import pivm.engine.model.firewall.FirewallEdit;
import pivm.engine.model.firewall.FirewallRule;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.observe.FirewallReader;
import pivm.engine.run.work.Wait;
import pivm.engine.run.work.WorkContext;
import pivm.proxmox.ApiCall;
import pivm.proxmox.OpenConnections;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/** Sends the edits of one owner, each only if its list is as the earlier ones have left it. */
final class EditSender {
  /**
   * A list is reread before each call; a longer one once in as many calls as it is times longer.
   */
  private static final int SHORT_LIST = 50;

  private static final int TRIES = 3;
  private static final Wait RECONNECT = Wait.upTo(Duration.ofSeconds(10));

  private final WorkContext context;
  private final FirewallScope scope;
  private final String path;
  private String lastList = "";
  private int unread;
  private boolean wrote;

  /** Thrown if the remaining edits must not be sent. */
  static final class Stopped extends Exception {
    Stopped(String reason) {
      super(reason);
    }
  }

  /** Runs before each edit. */
  interface Checkpoint {
    void pass() throws Stopped, InterruptedException;
  }

  EditSender(WorkContext context, FirewallScope scope, String path) {
    this.context = context;
    this.scope = scope;
    this.path = path;
  }

  FirewallConfig read() {
    return FirewallDraft.rewritten(FirewallReader.config(context.proxmox(), scope, path).config());
  }

  FirewallReader.Read read(String list) {
    return FirewallReader.list(context.proxmox(), scope, path, list);
  }

  /** True if a call may have changed something. */
  boolean wrote() {
    return wrote;
  }

  void send(FirewallConfig from, List<FirewallEdit> edits) throws Stopped, InterruptedException {
    send(from, edits, () -> {});
  }

  void send(FirewallConfig from, List<FirewallEdit> edits, Checkpoint checkpoint)
      throws Stopped, InterruptedException {
    var draft = new FirewallDraft(from);
    lastList = "";
    for (FirewallEdit edit : edits) {
      checkpoint.pass();
      int tries = 1;
      while (!arrives(edit, draft, tries == TRIES)) {
        tries++;
      }
      draft.apply(edit);
    }
  }

  /** Returns false if the call was lost before it had an effect. */
  private boolean arrives(FirewallEdit edit, FirewallDraft draft, boolean last) throws Stopped {
    try {
      String digest = digest(edit, draft);
      ApiCall call = edit.call(path);
      wrote = true;
      OpenConnections.call(
          context.proxmox(),
          digest == null || !edit.takesDigest() ? call : call.with("digest", digest));
      return true;
    } catch (ProxmoxException.DigestMismatch changed) {
      throw changedMeanwhile();
    } catch (ProxmoxException.Unreachable | ProxmoxException.NodeUnreachable lost) {
      if (last || context.awaitDespiteErrors(RECONNECT, this::ping) != null) {
        throw lost;
      }
      lastList = "";
      // If somebody else has changed the list instead, the next reading of it shows that.
      return !draft.agrees(edit, read(edit.list()).config());
    }
  }

  private @Nullable String ping() {
    read(FirewallEdit.OPTIONS);
    return null;
  }

  private @Nullable String digest(FirewallEdit edit, FirewallDraft draft) throws Stopped {
    if (edit.list().equals(lastList) && ++unread < draft.size(edit) / SHORT_LIST) {
      switch (edit.action()) {
        case ADD_RULE, ADD_ENTRY, ADD_ALIAS, DELETE_ENTRY -> {
          return null;
        }
        case MOVE_RULE, SET_RULE, DELETE_RULE -> {
          return digestAtRule(edit, draft);
        }
        default -> {}
      }
    }
    if (edit.action() == FirewallEdit.Action.DELETE_SET) {
      reread(FirewallEdit.of(FirewallEdit.Action.DELETE_ENTRY, edit.name(), ""), draft);
    }
    return reread(edit, draft);
  }

  private @Nullable String reread(FirewallEdit edit, FirewallDraft draft) throws Stopped {
    FirewallReader.Read list = read(edit.list());
    if (!draft.agrees(edit, list.config())) {
      throw changedMeanwhile();
    }
    lastList = edit.list();
    unread = 0;
    return list.digests().get(edit.list());
  }

  /** A single rule comes with the digest of its whole list. */
  private @Nullable String digestAtRule(FirewallEdit edit, FirewallDraft draft) throws Stopped {
    Json.Obj row = context.proxmox().call(ApiCall.get(edit.call(path).path())).asObject();
    if (!FirewallRule.of(row::text).equals(draft.rule(edit))) {
      throw changedMeanwhile();
    }
    return row.text("digest");
  }

  static Stopped changedMeanwhile() {
    return new Stopped("somebody else changed it during the run");
  }
}
