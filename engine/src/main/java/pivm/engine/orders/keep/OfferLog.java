package pivm.engine.orders.keep;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.keep.ProxmoxChange;
import pivm.engine.manifests.FolderTexts;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.manifest.GuestSelector;
import pivm.engine.model.settings.FolderKeys;
import pivm.engine.plan.ClusterSession;
import pivm.engine.store.Document;
import pivm.engine.store.RecordCodec;
import pivm.proxmox.json.Json;

/**
 * Remembers which objects a folder has declared or was offered, so that each is offered once, and
 * which fields it has adopted lately. Without it, they are only offered again.
 */
public final class OfferLog {
  /** Stands beside the kinds, for the guests that were there before the log began. */
  static final String OLDER_GUESTS = "older-guests";

  private static final Duration LATELY = Duration.ofDays(7);

  /**
   * @param known the ids by kind. A guest's also has its name, since the next guest may get its
   *     VMID
   */
  record Content(Map<String, List<String>> known, List<Adopted> adopted) {
    boolean knows(Subject guest) {
      List<String> ids = known.getOrDefault(Address.GUESTS, List.of());
      // An entry needn't have a name.
      return ids.contains(guest.text()) || ids.contains(guest.type() + " " + guest.address().id());
    }

    /** False until a first import or apply has noted what exists. */
    boolean hasBegun() {
      return known.keySet().stream().anyMatch(kind -> !kind.equals(Address.GUESTS));
    }

    /** True if a person may have turned the guest down: in another clone, or by an earlier name. */
    boolean mayKnow(Subject guest) {
      String start = guest.type() + " " + guest.address().id() + " ";
      return !hasBegun()
          || Stream.of(Address.GUESTS, OLDER_GUESTS)
              .flatMap(kind -> known.getOrDefault(kind, List.of()).stream())
              .anyMatch(one -> one.startsWith(start));
    }

    int times(ProxmoxChange change, Instant now) {
      return (int)
          adopted.stream()
              .filter(
                  one -> one.field().equals(field(change)) && one.at().plus(LATELY).isAfter(now))
              .count();
    }
  }

  record Adopted(String field, Instant at) {}

  private final ClusterSession manager;
  private final Document document;

  public OfferLog(ClusterSession manager) {
    this.manager = manager;
    Workspace workspace = manager.workspace();
    FolderTexts folder = FolderTexts.of(workspace);
    Path root = folder == null ? workspace.selectedManifests() : folder.root();
    this.document =
        new Document(
            manager.context().store(), "local/offered-" + TextDigest.of(root.toString(), 12));
  }

  private static String field(ProxmoxChange change) {
    return change.name() + " " + change.key();
  }

  Content read() {
    return parsed(document.read());
  }

  private Content parsed(Json form) {
    try {
      return RecordCodec.COMMON.read(Content.class, form.asObject());
    } catch (IllegalArgumentException | DateTimeException damaged) {
      throw new PivmException(
          ExitCode.FAILED,
          damaged,
          document.store().place(document.name())
              + " is damaged. If you delete it, undeclared guests are offered again.");
    }
  }

  /** Notes the declared guests, so that one whose entry is removed doesn't count as new. */
  public static void noteDeclared(ClusterSession manager) {
    if (FolderKeys.keeps(manager.workspace().settings())
        && FolderTexts.of(manager.workspace()) != null) {
      new OfferLog(manager)
          .add(
              Map.of(
                  Address.GUESTS,
                  manager.declared().guests().guests().stream()
                      .map(one -> one.asSubject().text())
                      .toList()),
              List.of(),
              _ -> false);
    }
  }

  /** Notes what a person was shown, and what of that was written. */
  public void note(
      ChangeSurvey.Result survey, List<ProxmoxChange> offered, List<ProxmoxChange> written) {
    Map<String, List<String>> ids = new HashMap<>();
    survey.familiar().forEach((kind, own) -> ids.put(kind, new ArrayList<>(own)));
    offered.stream()
        .filter(ProxmoxChange::isNew)
        .forEach(one ->
            ids.computeIfAbsent(one.address().kind(), _ -> new ArrayList<>())
                .add(one.address().isGuest() ? one.difference().about().text() : one.id()));
    // A renamed guest is known by its new name.
    written.stream()
        .filter(one -> one.address().isGuest() && !one.isDeleted())
        .forEach(one ->
            ids.computeIfAbsent(Address.GUESTS, _ -> new ArrayList<>())
                .add(one.difference().about().text()));
    Inventory seen = survey.inventory();
    add(
        ids,
        written.stream()
            .filter(one -> one.address().isGuest() && !one.isNew() && !one.isDeleted())
            .map(OfferLog::field)
            .distinct()
            .toList(),
        guest ->
            Stream.of(guest.split(" "))
                .skip(1)
                .limit(1)
                .filter(GuestSelector.VMID.asMatchPredicate())
                .map(Integer::valueOf)
                .anyMatch(vmid ->
                    seen.guest(vmid) == null
                        && seen.wouldShow(vmid)
                        && manager.declared().guests().guest(vmid) == null));
  }

  private void add(
      Map<String, List<String>> ids, List<String> fields, Predicate<String> goneGuest) {
    Instant now = manager.time().now();
    try {
      document.change(form -> {
        Content before = parsed(form);
        var known = new TreeMap<>(before.known());
        ids.forEach((kind, more) ->
            known.merge(
                kind,
                more,
                (old, _) ->
                    kind.startsWith(AddedFields.PREFIX)
                        ? more
                        : Stream.concat(old.stream(), more.stream()).distinct().toList()));
        for (String kind : List.of(Address.GUESTS, OLDER_GUESTS)) {
          known.computeIfPresent(
              kind, (_, all) -> all.stream().filter(goneGuest.negate()).toList());
        }
        return RecordCodec.COMMON.write(
            new Content(
                known,
                Stream.concat(
                        before.adopted().stream().filter(one -> one.at().plus(LATELY).isAfter(now)),
                        fields.stream().map(one -> new Adopted(one, now)))
                    .toList()));
      });
    } catch (UncheckedIOException | PivmException unwritable) {
      manager.workspace().remark("warning: " + unwritable.getMessage());
    }
  }
}
