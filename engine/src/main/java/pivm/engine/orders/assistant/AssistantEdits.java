package pivm.engine.orders.assistant;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.guest.compare.GuestValues;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.plan.books.ClusterBooks;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Hold;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.proxmox.json.Json;

/**
 * The guest entries that assistants have edited with PIVM's commands, and that haven't been applied
 * since. An edit stops counting when somebody gives its fields other values.
 */
public record AssistantEdits(Store store) {

  private static final String DOCUMENT = "assistant-edits";
  private static final int MOST_EARLIER = 100;

  /**
   * @param entry see {@link Hold#entry}
   * @param fields the hashes of the values that the assistant has set
   * @param earlier the entry after each of its earlier edits, which a timer may have read
   * @param original the entry before the first edit; null for a new entry
   */
  private record Edited(
      String by,
      String entry,
      Map<String, String> fields,
      List<String> earlier,
      @Nullable String original) {}

  /**
   * Records the entries that differ between two versions of the manifests.
   *
   * @throws PivmException if the edit would end a hold
   */
  public void note(Actor by, DesiredState before, DesiredState after) {
    requireHoldsKept(before, after);
    for (DesiredGuest guest : after.guests()) {
      DesiredGuest was = before.guest(guest.vmid());
      if (was == null || !Hold.entry(was).equals(Hold.entry(guest))) {
        Map<String, String> fields = values(guest);
        fields.entrySet().removeAll(was == null ? Set.of() : values(was).entrySet());
        if (was != null) {
          values(was).keySet().stream()
              .filter(path -> !values(guest).containsKey(path))
              .forEach(path -> fields.put(path, ""));
        }
        change(
            guest.vmid(),
            last -> {
              var earlier = new ArrayList<String>();
              if (last != null) {
                last.fields().forEach(fields::putIfAbsent);
                earlier.add(last.entry());
                last.earlier().stream().limit(MOST_EARLIER - 1).forEach(earlier::add);
              }
              String original =
                  was == null
                      ? null
                      : last != null && stands(last, was) ? last.original() : Hold.entry(was);
              return Hold.entry(guest).equals(original)
                  ? new Edited(by.label(), "", Map.of(), earlier, original)
                  : new Edited(by.label(), Hold.entry(guest), fields, earlier, original);
            });
      }
    }
  }

  private void requireHoldsKept(DesiredState before, DesiredState after) {
    for (Hold hold : ClusterBooks.offline(store).holds().values()) {
      DesiredGuest was = before.guest(hold.vmid());
      DesiredGuest now = after.guest(hold.vmid());
      if (was != null
          && now != null
          && hold.isActive(was, hold.since())
          && !hold.isActive(now, hold.since())) {
        throw new PivmException(
            ExitCode.BLOCKED,
            "Nothing was changed: "
                + was.subject()
                + " is on hold. A person can release it: pivm guest release "
                + hold.vmid());
      }
    }
  }

  /** True if a change is to an assistant's new entry, or takes all of its edits back. */
  public boolean concernsOnlyOwn(EntryChange change) {
    Edited last = read().get(Integer.toString(change.before().vmid()));
    return last != null
        && stands(last, change.before())
        && (last.original() == null
            ? !last.fields().isEmpty()
            : last.original().equals(Hold.entry(change.after())));
  }

  /** True if an assistant has edited a field's config key, and that hasn't been applied. */
  public boolean hasEdited(DesiredGuest entry, String path) {
    Edited last = read().get(Integer.toString(entry.vmid()));
    return last != null
        && stands(last, entry)
        && last.fields().keySet().stream()
            .anyMatch(own -> FieldSelection.key(own).equals(FieldSelection.key(path)));
  }

  private Map<String, Edited> read() {
    return RecordCodec.COMMON.map(Edited.class, store.read(DOCUMENT));
  }

  private void change(int vmid, Function<@Nullable Edited, @Nullable Edited> change) {
    String id = Integer.toString(vmid);
    store.change(
        DOCUMENT,
        all -> {
          Edited edited = change.apply(RecordCodec.COMMON.map(Edited.class, all).get(id));
          return edited == null ? all : all.asObject().with(id, RecordCodec.COMMON.write(edited));
        });
  }

  private static Map<String, String> values(DesiredGuest guest) {
    var values = new TreeMap<>(GuestValues.declared(guest));
    values.replaceAll((_, value) -> TextDigest.of(value, 6));
    return values;
  }

  private static boolean stands(Edited edited, DesiredGuest guest) {
    Map<String, String> now = values(guest);
    return Hold.entry(guest).equals(edited.entry())
        || edited.earlier().contains(Hold.entry(guest))
        || edited.fields().entrySet().stream()
            .anyMatch(field -> field.getValue().equals(now.getOrDefault(field.getKey(), "")));
  }

  /** Returns the assistant behind each entry that still has one of its edits. */
  public SortedMap<Integer, Actor> open(DesiredState declared) {
    var open = new TreeMap<Integer, Actor>();
    read()
        .forEach((vmid, edited) -> {
          DesiredGuest guest = declared.guest(Integer.parseInt(vmid));
          if (guest != null && stands(edited, guest)) {
            open.put(guest.vmid(), Actor.parse(edited.by()));
          }
        });
    return open;
  }

  /**
   * Names a field of an existing guest that a plan changes although no assistant has edited it;
   * null if there is none.
   */
  @Nullable String firstOtherField(PlanningResult planned) {
    Map<String, Edited> all = read();
    for (Change change : planned.plan().changes()) {
      if (change.vmid() == null
          || change.action() == ChangeAction.CREATE
          || change.action() == ChangeAction.PENDING) {
        continue;
      }
      Edited edited = all.get(String.valueOf(change.vmid()));
      FieldSelection own =
          edited == null ? FieldSelection.NONE : FieldSelection.of(edited.fields().keySet());
      for (FieldChange field : change.fields()) {
        if (field.effect() != ChangeEffect.REPORTED && !GuestValues.covers(own, field.path())) {
          return field.path() + " of guest " + change.vmid();
        }
      }
    }
    return null;
  }

  /** Forgets the edits that a run has applied, but not those made after it read the manifests. */
  void forget(Collection<Integer> vmids, DesiredState applied) {
    Json.Obj known = store.read(DOCUMENT).asObject();
    for (int vmid : vmids) {
      String id = Integer.toString(vmid);
      if (known.has(id)) {
        store.change(
            DOCUMENT,
            all -> {
              Edited rest =
                  unapplied(RecordCodec.COMMON.map(Edited.class, all).get(id), applied.guest(vmid));
              return rest == null
                  ? all.asObject().without(id)
                  : all.asObject().with(id, RecordCodec.COMMON.write(rest));
            });
      }
    }
  }

  /** Keeps the fields that the run found with other values; they only count while they stand. */
  private static @Nullable Edited unapplied(
      @Nullable Edited edited, @Nullable DesiredGuest applied) {
    if (edited == null
        || applied == null
        || edited.entry().isEmpty()
        || edited.entry().equals(Hold.entry(applied))) {
      return null;
    }
    Map<String, String> values = values(applied);
    var rest = new TreeMap<>(edited.fields());
    rest.entrySet()
        .removeIf(field -> field.getValue().equals(values.getOrDefault(field.getKey(), "")));
    return Hold.entry(applied).equals(edited.original())
            || edited.earlier().contains(Hold.entry(applied))
        ? edited
        : rest.isEmpty()
            ? null
            : new Edited(edited.by(), edited.entry(), rest, List.of(), edited.original());
  }
}
