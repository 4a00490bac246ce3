package pivm.engine.procedures.kit;

import java.io.IOException;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.Step;
import pivm.engine.run.progress.CallSettlement;
import pivm.engine.run.work.CutOff;
import pivm.engine.run.work.OperationWorker;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.proxmox.ApiCall;
import pivm.proxmox.NodeEntry;
import pivm.proxmox.command.NodeShell;

/**
 * Copies a storage's backup key before a step replaces or removes it, if PIVM has a root shell.
 * Proxmox keeps no copy (pve-storage, PBSPlugin.pm). This one lies beside the key, so every later
 * kit has it.
 */
public record FormerKeys(OperationWorker storages, NodeShell shell) implements OperationWorker {
  @Override
  public WorkEnd work(Step step, WorkContext context) throws InterruptedException {
    var write = (ObjectOperation) step.operation();
    try {
      if (write.action() == ChangeAction.DESTROY || write.values().containsKey("encryption-key")) {
        keep(write.id(), context);
      }
    } catch (IOException failed) {
      return WorkEnd.refused(
          write.subject() + " was left unchanged: its key can't be copied: " + failed.getMessage());
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
      return WorkEnd.refused(write.subject() + " was left unchanged: the run is ending");
    }
    return storages.work(step, context);
  }

  private void keep(String storage, WorkContext context) throws IOException, InterruptedException {
    if (context.proxmox().call(ApiCall.get("/storage")).objects().stream()
        .noneMatch(one -> storage.equals(one.text("storage")) && one.has("encryption-key"))) {
      return;
    }
    String node =
        NodeEntry.read(context.proxmox()).stream()
            .filter(NodeEntry::online)
            .map(NodeEntry::name)
            .filter(shell::reaches)
            .findFirst()
            .orElse(null);
    if (node == null) {
      return;
    }
    var script = new KitScript(shell, node);
    KitFiles files = script.read("cluster");
    String key = "priv/storage/" + storage + ".enc";
    String copy = key + "." + TextDigest.of(files.bytes(key), 4);
    if (files.has(key) && !files.has(copy)) {
      script.replace(copy, new byte[0], files.bytes(key));
    }
  }

  @Override
  public CallSettlement settle(CutOff cutOff, WorkContext context) throws InterruptedException {
    return storages.settle(cutOff, context);
  }
}
