package pivm.engine.run.workers.reattach;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.operation.AttachmentCalls;
import pivm.engine.model.operation.GuestAttachment;
import pivm.engine.model.operation.GuestAttachment.Kind;
import pivm.engine.model.operation.ReattachOperation;
import pivm.engine.model.operation.ReattachOperation.Reattach;
import pivm.engine.model.operation.ReattachOperation.RenewReplica;
import pivm.engine.model.plan.Step;
import pivm.engine.observe.AttachmentReader;
import pivm.engine.run.progress.CallSettlement;
import pivm.engine.run.work.CutOff;
import pivm.engine.run.work.OperationWorker;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/** Carries out a {@link ReattachOperation}: reads what exists, and adds the rest. */
public final class ReattachWorker implements OperationWorker {

  @Override
  public WorkEnd work(Step step, WorkContext context) {
    if (!(step.operation() instanceof ReattachOperation operation)) {
      throw new IllegalArgumentException("not a reattachment: " + step.operation());
    }
    var calls = new AttachmentCalls(operation.type(), operation.vmid(), step.node());
    return switch (operation) {
      case RenewReplica renewal -> new ReplicaRenewal(renewal, calls, context).run();
      case Reattach reattach -> reattach(reattach, calls, context.proxmox());
    };
  }

  @Override
  public CallSettlement settle(CutOff cutOff, WorkContext context) {
    return new CallSettlement.NotDone("it was interrupted, and can be repeated");
  }

  private static WorkEnd reattach(Reattach operation, AttachmentCalls calls, Proxmox proxmox) {
    List<GuestAttachment> missing = new ArrayList<>(operation.attachments());
    if (operation.step().equals(Kind.FIREWALL_RULE.step())) {
      prepareFirewall(missing, calls, proxmox);
    }
    // One refusal, say of a user who has been deleted, must not cost the guest the rest.
    List<String> refusals = new ArrayList<>();
    for (GuestAttachment one : calls.inOrder(missing)) {
      try {
        ApiCall call = call(one, calls, proxmox);
        if (call != null) {
          proxmox.call(call);
        }
      } catch (ProxmoxException refused) {
        if (refused.concernsAllCalls() || refused instanceof ProxmoxException.NodeUnreachable) {
          throw refused;
        }
        refusals.add(one.description(calls.vmid()) + " was not put back: " + refused.getMessage());
      }
    }
    return refusals.isEmpty() ? WorkEnd.done("done") : WorkEnd.failed(String.join("; ", refusals));
  }

  /**
   * The new guest may have a firewall from its backup or template. Its rules and options make way;
   * so do aliases and addresses that the old guest did not have.
   *
   * @param wanted whatever exists already is removed from this list
   */
  private static void prepareFirewall(
      List<GuestAttachment> wanted, AttachmentCalls calls, Proxmox proxmox) {
    List<GuestAttachment> present = AttachmentReader.firewall(proxmox, calls);
    boolean sameRules = of(Kind.FIREWALL_RULE, present).equals(of(Kind.FIREWALL_RULE, wanted));
    var options = new TreeSet<String>();
    of(Kind.FIREWALL_OPTIONS, present).forEach(one -> options.addAll(one.fields().keySet()));
    of(Kind.FIREWALL_OPTIONS, wanted).forEach(one -> options.removeAll(one.fields().keySet()));
    String path = calls.firewall();
    if (!options.isEmpty()) {
      proxmox.call(ApiCall.put(path + "/options").with("delete", String.join(",", options)));
    }
    for (GuestAttachment one : present) {
      if (one.kind() == Kind.FIREWALL_RULE && !sameRules) {
        proxmox.call(ApiCall.delete(path + "/rules/0"));
      } else if (!wanted.remove(one)) {
        if (one.kind() == Kind.FIREWALL_ALIAS) {
          proxmox.call(ApiCall.delete(path + "/aliases/" + one.id()));
        } else if (one.kind() == Kind.FIREWALL_ADDRESS) {
          proxmox.call(ApiCall.delete(path + "/ipset/" + one.id() + "/" + one.field("cidr")));
        } else if (one.kind() == Kind.FIREWALL_SET) {
          wanted.removeIf(other -> other.kind() == one.kind() && other.id().equals(one.id()));
        }
      }
    }
  }

  private static List<GuestAttachment> of(Kind kind, List<GuestAttachment> all) {
    return all.stream().filter(one -> one.kind() == kind).toList();
  }

  /** Returns null if the guest has the attachment already. */
  private static @Nullable ApiCall call(
      GuestAttachment one, AttachmentCalls calls, Proxmox proxmox) {
    if (one.kind() == Kind.HA_RESOURCE) {
      Json.Obj present = find(proxmox, AttachmentCalls.HA_RESOURCES, "sid", calls.service());
      if (present == null) {
        return calls.create(one);
      }
      // The guest's entry has created the resource, with only the settings that it declares.
      var missing = new TreeMap<>(one.fields());
      missing.keySet().removeIf(present::has);
      return missing.isEmpty()
          ? null
          : new ApiCall(
              ApiCall.Method.PUT, AttachmentCalls.HA_RESOURCES + "/" + calls.service(), missing);
    }
    Json.Obj shared = null;
    String members = "resources";
    if (one.kind() == Kind.HA_RULE) {
      shared = find(proxmox, AttachmentCalls.HA_RULES, "rule", one.id());
    } else if (one.kind() == Kind.BACKUP_JOB) {
      shared = find(proxmox, AttachmentCalls.BACKUP_JOBS, "id", one.id());
      members = one.list(calls.vmid());
    }
    return shared == null ? calls.create(one) : calls.join(one, shared.text(members, ""));
  }

  static Json.@Nullable Obj find(Proxmox proxmox, String path, String member, String value) {
    return proxmox.call(ApiCall.get(path)).objects().stream()
        .filter(row -> value.equals(row.text(member)))
        .findFirst()
        .orElse(null);
  }
}
