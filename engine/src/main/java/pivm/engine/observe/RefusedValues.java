package pivm.engine.observe;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.datacenter.mapping.MappingRows;
import pivm.engine.kinds.guest.restore.GuestCopy;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.MachineVersion;
import pivm.engine.model.inventory.NodeInterfaces;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.NetworkOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.outage.CpuTypes;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.Rail;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.rule.ImportSizeRail;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;
import pivm.proxmox.config.PropertyString;
import pivm.proxmox.json.Json;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;
import pivm.proxmox.schema.SubKey;

/**
 * Looks up what a guest's new values name, if the inventory doesn't have it: a CPU model, a machine
 * version, an image to import, a bridge's MTU and VLANs. Only such values cause calls.
 */
public final class RefusedValues {

  private final Proxmox proxmox;
  private final Plan plan;
  private final Inventory inventory;
  private final Map<ApiCall, List<Json.Obj>> answers = new HashMap<>();
  private final List<Verdict> verdicts = new ArrayList<>();

  private RefusedValues(Proxmox proxmox, Plan plan, Inventory inventory) {
    this.proxmox = proxmox;
    this.plan = plan;
    this.inventory = inventory;
  }

  /** Returns a block for each value that Proxmox would refuse, and a caveat if that is unknown. */
  public static List<Verdict> in(Plan plan, Inventory inventory, Proxmox proxmox) {
    var values = new RefusedValues(proxmox, plan, inventory);
    for (Step step : plan.steps()) {
      if (step.operation() instanceof Operation.Create create && !create.restores()) {
        values.check(step, create.type(), Setting.values(create.parameters()));
      } else if (step.operation() instanceof Operation.Configure change) {
        values.check(step, change.type(), Setting.values(change.set()));
      }
    }
    return values.verdicts;
  }

  private void check(Step step, GuestType type, Map<String, String> values) {
    cpuModel(step, CpuTypes.configured(values));
    machine(step, MachineVersion.of(values.get("machine")));
    ImportSizeRail.images(step).forEach((key, image) -> image(step, key, image));
    values.forEach((key, value) -> {
      if (GuestCopy.isCard(key) && value.contains("mtu=")) {
        mtu(step, type, key, GuestCopy.card(type, key, value));
      }
      if (type == GuestType.LXC
          && step.operation() instanceof Operation.Configure
          && GuestCopy.isCard(key)
          && value.contains("trunks=")) {
        trunks(step, key, GuestCopy.card(type, key, value));
      }
    });
  }

  /** Proxmox only lists the custom models that the caller may see. */
  private void cpuModel(Step step, String model) {
    boolean mayExist =
        model.startsWith("custom-")
            ? !inventory.rights().has("/nodes", "Sys.Audit")
                || plans(one -> one.stepId().address().kind().equals(MappingRows.CPU_MODELS.word()))
            : model.isEmpty() || isBuiltIn(model);
    if (mayExist) {
      return;
    }
    List<Json.Obj> models = read(step, "cpu", onNode(step, "/capabilities/qemu/cpu"));
    if (models != null && models.stream().noneMatch(one -> model.equals(one.text("name")))) {
      block(
          step,
          "cpu",
          "there is no CPU model " + model,
          "correct its name, or declare it as a custom model");
    }
  }

  private static boolean isBuiltIn(String model) {
    GuestKey cpu = GuestKeys.of(GuestType.QEMU).find("cpu");
    SubKey known = cpu == null ? null : cpu.parts().get("reported-model");
    return known == null
        || model.matches("x86-64-v(2|2-AES|3|4)")
        || known.constraint().words().contains(model);
  }

  private void machine(Step step, @Nullable MachineVersion wanted) {
    List<Json.Obj> types =
        wanted == null ? null : read(step, "machine", onNode(step, "/capabilities/qemu/machines"));
    if (wanted != null && types != null) {
      types.stream()
          .flatMap(one -> Stream.ofNullable(MachineVersion.of(one.text("id"))))
          .max(Comparator.naturalOrder())
          .filter(newest -> newest.isBefore(wanted))
          .ifPresent(newest ->
              block(
                  step,
                  "machine",
                  step.node() + " only has machine versions up to " + newest,
                  "choose one of those, or update the node"));
    }
  }

  /** A disk inside an OVA file isn't listed. */
  private void image(Step step, String key, String image) {
    Storage storage =
        image.matches("[^:/]+:import/[^/]+") ? inventory.storage(image.split(":", 2)[0]) : null;
    if (storage == null
        || storage.volume(image, step.node()) != null
        || plans(one -> !one.onGuest() && one.stepId().address().kind().equals(Address.IMAGES))) {
      return;
    }
    List<Json.Obj> files =
        read(
            step,
            key,
            onNode(step, "/storage/" + storage.id() + "/content").with("content", "import"));
    if (files != null
        && storage.content().contains("import")
        && files.stream().noneMatch(one -> image.equals(one.text("volid")))) {
      block(
          step,
          key,
          image + " is missing on " + step.node(),
          "put the file there, or name another one");
    }
  }

  /**
   * Proxmox refuses such a card for a container, and doesn't start a VM with it. Only VirtIO cards
   * have an MTU of their own.
   */
  private void mtu(Step step, GuestType type, String key, PropertyString card) {
    String wanted = card.get("mtu");
    String name = card.get("bridge");
    if (wanted == null
        || name == null
        || !wanted.matches("\\d{1,5}")
        || Integer.parseInt(wanted) <= NodeInterfaces.USUAL_MTU
        || (type == GuestType.QEMU && !"virtio".equals(card.get("model")))
        || runsWith(step, key, card, "mtu")
        || plans(one -> one.operation() instanceof NetworkOperation)
        // A VM may only start with this card on its next node.
        || (type == GuestType.QEMU
            && plans(one ->
                one.operation() instanceof Operation.Migrate move
                    && move.vmid() == step.vmid()
                    && !move.target().equals(step.node())))) {
      return;
    }
    List<Json.Obj> all = read(step, key, onNode(step, "/network"));
    Long most = all == null ? null : new NodeInterfaces(all).mtu(name);
    if (most != null && most < Integer.parseInt(wanted)) {
      block(
          step,
          key,
          "its MTU of %s is above the %d of %s on %s".formatted(wanted, most, name, step.node()),
          "lower it, or raise the bridge's first");
    }
  }

  /**
   * Proxmox stores such a card even for a running container, which then doesn't start again
   * (pve-common, src/PVE/Network.pm {@code tap_plug}).
   */
  private void trunks(Step step, String key, PropertyString card) {
    String name = String.valueOf(card.get("bridge"));
    if (runsWith(step, key, card, "trunks")
        || plans(one ->
            one.operation() instanceof NetworkOperation
                || one.operation() instanceof Operation.Migrate)) {
      return;
    }
    List<Json.Obj> all = read(step, key, onNode(step, "/network"));
    if (all != null && new NodeInterfaces(all).refusesTrunks(name)) {
      block(
          step,
          key,
          "it has trunks, but %s on %s isn't VLAN-aware".formatted(name, step.node()),
          "remove them, or make the bridge VLAN-aware first");
    }
  }

  /** A running guest has shown that this part of its card fits the bridge. */
  private boolean runsWith(Step step, String key, PropertyString card, String fitting) {
    ObservedGuest guest = inventory.guest(step.vmid());
    String now = guest != null && guest.running() ? guest.value(key) : null;
    return guest != null
        && now != null
        && Stream.of(fitting, "bridge")
            .allMatch(part ->
                Objects.equals(card.get(part), GuestCopy.card(guest.type(), key, now).get(part)));
  }

  /** True if the plan has a step that may provide what is missing. */
  private boolean plans(Predicate<Step> provides) {
    return plan.hasStep(provides);
  }

  private static ApiCall onNode(Step step, String path) {
    return ApiCall.get("/nodes/" + step.node() + path);
  }

  private @Nullable List<Json.Obj> read(Step step, String key, ApiCall call) {
    List<UnreadPart> unread = new ArrayList<>();
    List<Json.Obj> rows =
        answers.computeIfAbsent(
            call, _ -> ClusterAnswers.tolerate(proxmox, call, key, unread, Json::objects));
    unread.forEach(part ->
        verdicts.add(
            Rail.PLAN.warns(
                step,
                subject(step),
                "may not get its " + key + ", which can't be checked: " + part.reason())));
    return rows;
  }

  private void block(Step step, String key, String reason, String advice) {
    verdicts.add(
        Rail.PLAN
            .blocks(step, subject(step), "can't get its " + key + ": " + reason)
            .advising(advice));
  }

  private String subject(Step step) {
    return plan.changes().stream()
        .filter(change -> change.about().address().equals(step.stepId().address()))
        .map(Change::subject)
        .findFirst()
        .orElse("guest " + step.vmid());
  }
}
