package pivm.engine.orders;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.guest.adopt.GuestAdoption;
import pivm.engine.kinds.keep.ProxmoxChange;
import pivm.engine.manifests.ManifestEditLock;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.plan.Difference;
import pivm.engine.orders.keep.AdoptionEdits;
import pivm.engine.orders.keep.ChangeSurvey;
import pivm.engine.plan.edit.ManifestTexts;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Hold;
import pivm.engine.report.PrintableText;
import pivm.engine.report.SameReasons;
import pivm.engine.request.Request;
import pivm.proxmox.ProxmoxException;

/** Writes changes that were made in Proxmox to the manifests, with the edits of an import. */
public record ChangeAdoption(ClusterManager manager, Request.Reconcile request) {

  /**
   * @param problems a sentence for each object whose changes weren't written
   * @param left the plan afterwards
   */
  public record Result(List<ProxmoxChange> written, List<String> problems, PlanningResult left) {}

  /**
   * Reads both sides again, since a question may have been open for long, and writes those of the
   * chosen changes that are still the same.
   *
   * @param applied the edits that were applied since the changes were shown
   */
  Result write(List<ProxmoxChange> chosen, List<Difference> applied) throws InterruptedException {
    if (!(manager.context().actor() instanceof Actor.Human)) {
      throw new PivmException(
          ExitCode.NOT_PERMITTED, "Only a person can write changes in Proxmox to the manifests.");
    }
    PlanningResult before = plan();
    ChangeSurvey.Result now =
        ChangeSurvey.of(manager, request, before, chosen.stream().anyMatch(ProxmoxChange::isNew));
    Map<Address, String> problems = new LinkedHashMap<>();
    Map<Address, List<ProxmoxChange>> found = byObject(now.changes());
    List<ProxmoxChange> due = new ArrayList<>();
    for (ProxmoxChange one : chosen) {
      List<ProxmoxChange> later = found.getOrDefault(one.address(), List.of());
      Optional<ProxmoxChange> same =
          later.stream().filter(other -> one.isStill(other, applied)).findFirst();
      same.ifPresent(due::add);
      if (same.isEmpty()) {
        problems.put(
            one.address(),
            one.difference().about() + ": it or its entry has changed in the meantime.");
      }
    }
    // A guest's successor can't have its entry while the old one stays.
    Set<Address> removed =
        due.stream()
            .filter(ProxmoxChange::isDeleted)
            .map(ProxmoxChange::address)
            .collect(Collectors.toSet());
    due.removeIf(one ->
        one.isNew()
            && before.desired().guest(one.address().vmid()) != null
            && !removed.contains(one.address()));
    if (!due.isEmpty() && tryToWrite(due, now) != null) {
      for (List<ProxmoxChange> own : byObject(due).values()) {
        String problem = tryToWrite(own, now);
        if (problem != null) {
          problems.put(
              own.getFirst().address(), own.getFirst().difference().about() + ": " + problem);
          due.removeAll(own);
        }
      }
    }
    PlanningResult left = plan();
    for (ProxmoxChange one : List.copyOf(due)) {
      if (left.plan().spared().contains(one.difference())) {
        problems.put(
            one.address(),
            one.difference().about()
                + ": PIVM can't write its "
                + one.difference().field()
                + ", so edit the entry yourself.");
        due.remove(one);
      }
    }
    if (!request.resources().contains(ResourceKinds.NETWORK)
        && due.stream().anyMatch(one -> one.address().kind().equals(Address.NETWORK))) {
      manager.base().refresh(Request.Reconcile.of(ResourceKinds.NETWORK));
    }
    return new Result(due, List.copyOf(problems.values()), left);
  }

  private static Map<Address, List<ProxmoxChange>> byObject(List<ProxmoxChange> changes) {
    return changes.stream()
        .collect(
            Collectors.groupingBy(ProxmoxChange::address, LinkedHashMap::new, Collectors.toList()));
  }

  private PlanningResult plan() throws InterruptedException {
    manager.declared().forget();
    return manager.plan(request).planned();
  }

  /** Returns why nothing was written; null after a success. */
  private @Nullable String tryToWrite(List<ProxmoxChange> changes, ChangeSurvey.Result survey) {
    Workspace workspace = manager.workspace();
    DesiredState entries = manager.declared().guests();
    Set<Integer> replaced =
        changes.stream()
            .filter(one -> one.isNew() && entries.guest(one.address().vmid()) != null)
            .map(one -> one.address().vmid())
            .collect(Collectors.toSet());
    ManifestTexts written;
    try {
      List<ManifestChange> edits =
          new AdoptionEdits(manager, survey.inventory()).of(changes, survey.differences());
      written =
          manager
              .commits()
              .adopting(
                  replaced,
                  () ->
                      ManifestEditLock.withLock(
                          workspace,
                          () -> {
                            ManifestTexts texts =
                                new ManifestTexts(workspace, _ -> survey.inventory())
                                    .apply(edits)
                                    .requireNoNewErrors();
                            if (!new DeclaredResources(workspace).isSameAs(manager.declared())) {
                              throw new IOException("a manifest has just been edited");
                            }
                            texts.write();
                            return texts;
                          }));
    } catch (IOException | UncheckedIOException | PivmException | ProxmoxException failed) {
      return PrintableText.ended(
          String.valueOf(failed.getMessage())
              .replace("Nothing was changed.", "")
              .replaceFirst("[.\\s]+$", ""));
    }
    manager.declared().forget();
    GuestAdoption added = written.adoption();
    if (added != null) {
      manager.base().imported(added.guests());
      SameReasons.ofLines(added.notes()).forEach(note -> workspace.remark("note: " + note));
    }
    renewHolds(entries, written.updates().keySet());
    return null;
  }

  /** An edit of its entry ends a guest's hold, but a person's hold must outlast this one. */
  private void renewHolds(DesiredState before, Set<Integer> edited) {
    for (Hold hold : manager.books().holds().values()) {
      DesiredGuest was = before.guest(hold.vmid());
      DesiredGuest entry = manager.declared().guests().guest(hold.vmid());
      if (was != null
          && entry != null
          && edited.contains(hold.vmid())
          && hold.cause() == Hold.Cause.HELD
          && !hold.isForAnyEntry()
          && hold.isActive(was, manager.time().now())) {
        manager.books().hold(hold.withEntry(Hold.entry(entry)));
      }
    }
  }
}
