package pivm.engine.rails.consequence;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.access.AccessHolder;
import pivm.engine.model.access.AccessPaths;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.plan.Advice;
import pivm.engine.rails.Rail;
import pivm.proxmox.json.Json;

/** Builds a line of a plan's section on access. */
final class AccessLine {
  /**
   * The member that lists the accounts and groups whose changes can cause a line; absent for any.
   */
  static final String DEPENDS_ON = "dependsOn";

  /**
   * The member that lists those of the holders who run the plan. Only their loss needs approval.
   */
  static final String OWN = "own";

  private final String subject;
  private final Consequence.Direction direction;
  private final String finding;
  private final Json.Builder data = Json.object();

  /** A line names other people, their entries, and objects of any kind. */
  private final List<Address> involved =
      new ArrayList<>(
          List.of(Address.NONE, Address.of("permissions", ""), Address.of("users", "")));

  AccessLine(String subject, Consequence.Direction direction, String finding) {
    this.subject = subject;
    this.direction = direction;
    this.finding = finding;
  }

  static AccessLine about(
      List<AccessHolder> holders, Consequence.Direction direction, String finding) {
    return new AccessLine(AccessHolder.text(holders), direction, finding)
        .with("holders", Json.texts(holders.stream().map(AccessHolder::word).toList()));
  }

  AccessLine with(String name, Json value) {
    data.put(name, value);
    return this;
  }

  /** Counts the changes to these guests as causes. */
  AccessLine causedBy(List<String> guestPaths) {
    guestPaths.forEach(path -> involved.add(Address.guest(AccessPaths.vmid(path))));
    return this;
  }

  /**
   * @param approval null if none is needed
   */
  Consequence asking(Consequence.@Nullable Approval approval) {
    return build(approval, null);
  }

  Consequence refused(Rail rail, String effect, String advice) {
    return build(null, new Consequence.Refusal(rail, effect, Advice.of(advice)));
  }

  private Consequence build(
      Consequence.@Nullable Approval approval, Consequence.@Nullable Refusal refusal) {
    return new Consequence(
        Subject.plain(subject),
        Consequence.Topic.ACCESS,
        direction,
        finding,
        0,
        approval,
        new Consequence.Detail(List.copyOf(involved), data.build(), refusal));
  }
}
