package pivm.server.manager;

import java.util.ArrayList;
import java.util.List;
import pivm.engine.PivmException;
import pivm.engine.memory.Run;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.orders.Manager;
import pivm.gitops.reason.GuestReasons;
import pivm.gitops.reason.GuestReasons.Declared;
import pivm.gitops.reason.GuestReasons.ManualEdit;
import pivm.gitops.reason.GuestReasons.Reason;
import pivm.gitops.reason.GuestReasons.SetByRun;
import pivm.gitops.reason.ReasonFinder;
import pivm.proxmox.ProxmoxException;
import pivm.server.manager.cache.ClusterCache;
import pivm.server.manager.cache.CommitIndex;
import pivm.server.manager.plan.PlanFilter;
import pivm.server.service.GuestLine;
import pivm.server.service.GuestView.Field;
import pivm.server.service.ReasonsView;

/**
 * Looks up why each of a guest's fields has its current value. The guest's page isn't delayed if
 * searching the history takes a long time.
 */
final class FieldReasons {

  /** The cached reasons stay valid until a value or the commit changes. */
  private record Lookup(int vmid, List<Field> fields, String commit) {}

  static ReasonsView of(
      ClusterCache cache,
      CommitIndex commits,
      ClusterCache.View view,
      GuestLine guest,
      List<Field> fields,
      AccessRights rights) {
    if (guest.unseen() != null || fields.isEmpty()) {
      return new ReasonsView(List.of(), List.of(), false);
    }
    List<String> names = fields.stream().map(Field::name).toList();
    GuestReasons found =
        cache.shortly(
            new Lookup(guest.vmid(), fields, view.commit()),
            ClusterCache.SLOWLY,
            manager -> find(manager, guest, names));
    if (found == null) {
      return new ReasonsView(List.of(), List.of(), true);
    }
    var filter = new PlanFilter(view.planned(), rights);
    List<ReasonsView.FieldReason> all = new ArrayList<>();
    for (int i = 0; i < found.fields().size(); i++) {
      all.add(why(names.get(i), found.fields().get(i), commits, filter));
    }
    return new ReasonsView(
        all,
        filter.seesAll() || found.unknown().isEmpty()
            ? found.unknown()
            : List.of("a part of the history"),
        false);
  }

  private static GuestReasons find(Manager manager, GuestLine guest, List<String> names)
      throws InterruptedException {
    try {
      return ReasonFinder.of(manager, guest.vmid(), names);
    } catch (PivmException | ProxmoxException failed) {
      return new GuestReasons(
          guest.vmid(),
          guest.name(),
          List.of(),
          List.of("the reasons: " + failed.getMessage()),
          true);
    }
  }

  private static ReasonsView.FieldReason why(
      String name, Reason reason, CommitIndex commits, PlanFilter filter) {
    Declared declared = reason.declared();
    SetByRun run = reason.run();
    ManualEdit edit = reason.manual();
    return new ReasonsView.FieldReason(
        name,
        declared == null
            ? ""
            : declared.file() + ", line " + declared.line() + " (" + declared.part() + ")",
        declared == null || declared.commit() == null
            ? null
            : commits.line(declared.commit(), filter),
        run == null
            ? null
            : new ReasonsView.SettingRun(
                run.run(), Run.shortId(run.run()), run.at(), run.by(), run.approvedBy()),
        edit == null ? null : new ReasonsView.ManualChange(edit.at(), edit.by()));
  }

  private FieldReasons() {}
}
