package pivm.assistant;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.GrowthQuery;
import pivm.engine.answers.InventoryQuery;
import pivm.engine.answers.kind.FirewallAdoption;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DeclaredFirewall;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.edit.CurrentValues;
import pivm.engine.model.manifest.edit.EntryFields;
import pivm.engine.model.manifest.edit.FirewallEditor;
import pivm.engine.model.manifest.edit.RepeatedFields;
import pivm.engine.model.manifest.schema.FieldNames;
import pivm.engine.model.plan.RunOptions;
import pivm.engine.orders.edit.EditCompletion;
import pivm.engine.orders.edit.FileTexts;
import pivm.engine.orders.edit.NewGuestFields;
import pivm.engine.plan.stored.Edit;
import pivm.engine.plan.stored.Order;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * Completes an assistant's request by filling in the details of new guests and resolving guest
 * selectors and relative amounts. The completed request keeps its meaning if it is planned again
 * later.
 *
 * @param planned VMIDs that other plans use
 */
record RequestCompletion(ToolContext context, Set<Integer> planned) {
  private static final Pattern STORAGE = Pattern.compile("storage=([a-zA-Z][\\w.-]*)(:.*)?");
  private static final Pattern DISK =
      Pattern.compile("(storage|options[.](scsi|virtio|sata|ide)\\d+)=");

  /**
   * Returns the complete request.
   *
   * @param before the orders that run first in the same plan
   */
  Order changes(Order asked, List<Order> before) throws InterruptedException {
    List<Edit> edits = new ArrayList<>();
    for (Edit edit : asked.edits()) {
      if (edit.kind().equals(ResourceKinds.FIREWALL.entry()) && !edit.verb().answersDifference()) {
        edits.addAll(ofFirewall(edit));
      } else if (!edit.isOfGuests()) {
        List<Edit> earlier =
            Stream.concat(before.stream().flatMap(one -> one.edits().stream()), edits.stream())
                .toList();
        edits.add(context.manager().ask(EditCompletion.of(edit, earlier)));
      } else if (edit.createsGuest()) {
        edits.addAll(
            new ServiceGuest(context, planned, asked.edits().size() == 1 && before.isEmpty())
                .created(named(edit)));
      } else if (edit.verb() == Edit.Verb.CHANGE) {
        Edit resolved = resolveTargets(named(edit));
        keepsStorage(resolved);
        edits.addAll(adopted(resolved));
        absolute(resolved, edits).forEach(one -> edits.addAll(withPresentRules(one)));
      } else {
        edits.add(resolveTargets(edit));
      }
    }
    edits.replaceAll(context.manager().ask(FileTexts.after(before))::of);
    return asked.with(context.manager().ask(NewGuestFields.inEdits(edits)));
  }

  /**
   * Extends a completed request so that it also grows file systems, provided that the request
   * changes disks and PIVM can grow the file systems on those disks.
   */
  Order withFileSystems(Order order) throws InterruptedException {
    List<Integer> vms =
        order.edits().stream()
            .filter(one ->
                one.verb() == Edit.Verb.CHANGE
                    && one.set().stream().anyMatch(word -> DISK.matcher(word).lookingAt()))
            .flatMap(one -> one.guests().stream())
            .filter(this::isVm)
            .toList();
    return !vms.isEmpty()
            && vms.stream().allMatch(context::mayGrowFileSystems)
            && context.manager().ask(new GrowthQuery(vms))
        ? order.with(new RunOptions(order.options().oneByOne(), true))
        : order;
  }

  /**
   * Refuses a change to the storage of an existing disk, because it would only update the manifest
   * without moving the disk.
   */
  private void keepsStorage(Edit change) throws InterruptedException {
    for (String word : change.set()) {
      Matcher named = STORAGE.matcher(word);
      for (int vmid : named.matches() ? change.guests() : Set.<Integer>of()) {
        ObservedGuest guest = guest(vmid);
        List<GuestDisk> disks = guest == null ? List.of() : GuestDisk.of(guest);
        if (!disks.isEmpty()
            && disks.stream().noneMatch(disk -> named.group(1).equals(disk.storage()))) {
          throw Order.refused(
              "Guest "
                  + vmid
                  + " has no disk on "
                  + named.group(1)
                  + ". To move a disk there: plan_task move_disk. To enlarge the disk where it is: storage=+10G.");
        }
      }
    }
  }

  /** A guest's rules are fields of its entry. */
  private List<Edit> ofFirewall(Edit edit) {
    if (edit.verb() != Edit.Verb.CHANGE && edit.verb() != Edit.Verb.CREATE) {
      throw Order.refused(
          "For a firewall, use the action change, with add=RULE, remove=RULE, rules=RULE or groups.NAME=null.");
    }
    if (edit.fields().stream()
        .anyMatch(field -> field.matches("(firewall\\.)?(promises|nodes|vnets)\\b.*"))) {
      throw Order.refused(
          "Only a person can edit promises. For a node or vnet, set id to node:NAME or vnet:NAME.");
    }

    List<Edit> edits = new ArrayList<>();
    for (FirewallAdoption.RuleList list :
        context.manager().ask(FirewallAdoption.lists(edit.id()))) {
      List<String> fields =
          context
              .manager()
              .ask(
                  FirewallAdoption.completing(
                      list.owner(),
                      edit.set().stream()
                          .map(field ->
                              list.field(
                                  Objects.requireNonNullElse(FirewallEditor.ofGuest(field), field)))
                          .toList()));
      Edit one =
          list.owner().vmid() == 0
              ? new Edit(Edit.Verb.CHANGE, edit.kind(), list.owner().word(), fields)
              : new Edit(
                  Edit.Verb.CHANGE,
                  Edit.GUEST,
                  list.owner().id(),
                  fields.stream().map(DeclaredFirewall::path).toList());
      edits.addAll(adopted(one));
      edits.add(one);
    }
    return edits;
  }

  private List<Edit> withPresentRules(Edit change) {
    if (change.set().stream().noneMatch(field -> field.startsWith(DeclaredFirewall.FIELD + "."))) {
      return List.of(change);
    }
    List<String> own =
        change.set().stream()
            .flatMap(field -> Stream.ofNullable(FirewallEditor.ofGuest(field)))
            .toList();
    return change.guests().stream()
        .map(vmid ->
            change
                .on(List.of(vmid))
                .with(
                    Stream.concat(
                            change.set().stream()
                                .filter(field -> FirewallEditor.ofGuest(field) == null),
                            context
                                .manager()
                                .ask(FirewallAdoption.completing(FirewallScope.guest(vmid), own))
                                .stream()
                                .map(DeclaredFirewall::path))
                        .toList()))
        .toList();
  }

  private @Nullable ObservedGuest guest(int vmid) throws InterruptedException {
    return context.manager().ask(new InventoryQuery.One(vmid)).orElse(null);
  }

  private boolean isVm(int vmid) {
    ObservedGuest guest = context.seen().guest(vmid);
    return guest != null && guest.type() == GuestType.QEMU;
  }

  /**
   * Uses the fields' names in entries. For a new guest, name and image have meanings of their own.
   */
  private static Edit named(Edit change) {
    return change.with(
        RepeatedFields.ofGuest(
            change.set().stream()
                .map(word ->
                    change.createsGuest() && word.matches("(?s)(image|(options[.])?name)=.*")
                        ? word.replaceFirst("^name=", "options.name=")
                        : FieldNames.assignment(word))
                .toList()));
  }

  /**
   * Converts relative amounts to absolute values, keeps a disk's other options, and creates one
   * change for each group of guests that end up with the same values.
   */
  private List<Edit> absolute(Edit change, List<Edit> earlier) throws InterruptedException {
    List<String> words = change.set();
    if (words.stream().noneMatch(CurrentValues::isPartial)) {
      return List.of(change);
    }
    SequencedMap<List<String>, List<Integer>> alike = new LinkedHashMap<>();
    for (int vmid : change.guests()) {
      DesiredGuest entry = context.manager().declared().guests().guest(vmid);
      List<String> all =
          Stream.concat(
                  earlier.stream()
                      .filter(one -> one.guests().contains(vmid))
                      .flatMap(one -> one.set().stream()),
                  words.stream())
              .toList();
      boolean diskOption = entry != null && CurrentValues.setsFirstDiskOption(entry, all);
      ObservedGuest seen =
          diskOption || words.stream().anyMatch(EntryFields::isRelative) ? guest(vmid) : null;
      if (diskOption && seen != null && seen.config() == null) {
        throw Order.refused(
            "the options of the disk of "
                + seen.subject()
                + " can't be read, so this would remove the others.");
      }
      // This would overwrite the earlier change. If it stays relative, it is refused with the sum
      // of both.
      boolean second =
          earlier.stream()
              .anyMatch(one ->
                  one.guests().contains(vmid)
                      && !Collections.disjoint(one.fields(), change.fields()));
      GuestConfig config = seen == null ? null : seen.config();
      try {
        List<String> own =
            new ArrayList<>(
                entry == null || second ? words : EntryFields.toAbsolute(entry, config, words));
        if (entry != null) {
          own.addAll(CurrentValues.otherDiskOptions(entry, config, all));
        }
        alike.computeIfAbsent(own, _ -> new ArrayList<>()).add(vmid);
      } catch (IllegalArgumentException wrong) {
        throw Order.refused(wrong.getMessage() + ".");
      }
    }
    return alike.entrySet().stream()
        .map(one -> change.with(one.getKey()).on(one.getValue()))
        .toList();
  }

  /**
   * Guests without a manifest entry are imported with their current settings before they are
   * changed.
   */
  private List<Edit> adopted(Edit change) {
    List<Integer> foreign =
        change.guests().stream()
            .filter(vmid -> context.manager().declared().guests().guest(vmid) == null)
            .toList();
    return foreign.isEmpty()
        ? List.of()
        : List.of(change.with(Edit.Verb.UPDATE_GIT).with(List.of()).on(foreign));
  }

  /**
   * Resolves guest names and selectors to VMIDs, and fills in which differences are to be ignored.
   */
  private Edit resolveTargets(Edit change) throws InterruptedException {
    String id = change.id();
    if (id.isEmpty()) {
      throw Order.refused("No guest was specified: set id to its VMID.");
    }
    var vmids = context.manager().guests(List.of(id));
    Edit resolved = change.on(vmids);
    if (change.verb() == Edit.Verb.CHANGE && change.fields().contains("node")) {
      throw Order.refused(
          "node= only applies when a guest is created. To move it: plan_task move.");
    }
    if (change.verb() == Edit.Verb.RESET_TO_GIT && !change.set().isEmpty()) {
      throw Order.refused("reset_to_git resets the whole guest; leave out set.");
    }
    if (change.verb() != Edit.Verb.IGNORE || !change.set().isEmpty()) {
      return resolved;
    }
    var fields = new TreeSet<String>();
    context.guests(vmids).report().changes().stream()
        .filter(one -> one.vmid() != null && vmids.contains(one.vmid()))
        .flatMap(one -> one.fields().stream())
        .forEach(field -> fields.add(field.path()));
    return resolved.with(List.copyOf(fields));
  }
}
