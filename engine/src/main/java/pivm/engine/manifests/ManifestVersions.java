package pivm.engine.manifests;

import static pivm.engine.manifests.VersionFolder.textsOf;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.memory.FieldSet;
import pivm.engine.memory.HiddenPasswords;
import pivm.engine.memory.ManifestVersion;
import pivm.engine.memory.ManifestVersion.Cause;
import pivm.engine.memory.ManifestVersion.Event;
import pivm.engine.store.OwnerOnly;
import pivm.engine.store.RecordCodec;
import pivm.proxmox.json.JsonText;

/**
 * The recent versions of a manifest folder, from which an undo takes the entries' earlier text.
 * They stay on this machine, where only their owner can read them. Without them, an undo still
 * reverts fields, so no command fails because they can't be written.
 */
public final class ManifestVersions {
  private static final String FOLDER = "manifest-versions";

  private record StoredTexts(String checksum, SortedMap<String, String> files) {}

  private final Workspace workspace;
  private final @Nullable FolderTexts folder;

  public ManifestVersions(Workspace workspace) {
    this.workspace = workspace;
    this.folder = FolderTexts.of(workspace);
  }

  /** Writes an edit, and records the versions before and after it. */
  public FileEdits writing(Event event, ManifestEditLock.Edit<FileEdits> edit) throws IOException {
    add(Event.of(Cause.FOUND));
    FileEdits written = edit.run();
    if (!written.files().isEmpty()) {
      add(event);
    }
    return written;
  }

  /** Records the present texts, and returns the version's id; empty if that isn't possible. */
  public String add(Event event) {
    return begin(event).end(event.differing());
  }

  /** A version whose texts have been read, but that isn't recorded yet. */
  public interface Pending {
    /** Returns the version's id; empty if it can't be recorded. */
    String end(FieldSet differing);
  }

  /** Does most of the work of {@link #add} before it is known which fields differ. */
  public Pending begin(Event event) {
    try {
      Path parent = parent();
      VersionFolder place = folder == null ? null : place(parent, folder);
      if (place != null) {
        place.markUsed();
      }
      VersionFolder.expireAllIfDue(parent);
      if (folder != null && place != null) {
        List<String> before = place.ids();
        Map<String, String> texts = folder.readIfCurrent();
        if (texts != null && !texts.isEmpty()) {
          return new ReadVersion(place, before, texts, checksum(texts), event, form(event));
        }
      }
    } catch (IOException | UncheckedIOException | PivmException unusable) {
      // An undo then only reverts fields.
    }
    return _ -> "";
  }

  private static String form(Event event) {
    return JsonText.write(RecordCodec.COMMON.write(event));
  }

  /**
   * @param before the versions that were there when the texts were read
   */
  private record ReadVersion(
      VersionFolder place,
      List<String> before,
      Map<String, String> texts,
      String sum,
      Event event,
      String eventForm)
      implements Pending {
    @Override
    public String end(FieldSet differing) {
      try {
        return add(
            differing.fields().equals(event.differing().fields())
                ? eventForm
                : form(new Event(event.cause(), event.fields(), differing, event.undone())));
      } catch (IOException | UncheckedIOException | PivmException unusable) {
        return "";
      }
    }

    /** After another command's edit, the older texts would look as if somebody had reverted it. */
    private boolean isOutdated(List<String> ids) {
      return !ids.equals(before) && (ids.isEmpty() || !textsOf(ids.getLast()).equals(sum));
    }

    private String add(String form) throws IOException {
      String end = String.join("-", "", event.cause().name(), sum, checksum(Map.of("", form)));
      List<String> ids = place.ids();
      if (event.cause() == Cause.COMPARISON && isOutdated(ids)) {
        return "";
      }
      // Timers compare, and fail to apply, the same texts again and again.
      for (String id : ids.reversed()) {
        if (!textsOf(id).equals(sum)) {
          break;
        }
        if (event.cause() == Cause.FOUND || (id.endsWith(end) && event.cause() != Cause.ACTION)) {
          return id;
        }
        if (event.cause() != Cause.COMPARISON) {
          break;
        }
      }
      // All numbers have the same length, so the names sort by age.
      String id =
          (ids.isEmpty() ? 1_000_000_000L : Long.parseLong(ids.getLast(), 0, 10, 10) + 1) + end;
      if (!Files.exists(place.texts(id))) {
        SortedMap<String, String> hidden = new HiddenPasswords().hide(texts);
        OwnerOnly.replace(
            place.texts(id),
            JsonText.write(RecordCodec.COMMON.write(new StoredTexts(checksum(hidden), hidden))));
      }
      OwnerOnly.replace(place.event(id), form);
      place.trim();
      return id;
    }
  }

  /**
   * True if the last edit was written in order to be applied at once, and no request has followed.
   */
  public boolean endsWithDraft() {
    try {
      return folder != null
          && place(parent(), folder).ids().reversed().stream()
              .filter(id -> !id.contains("-" + Cause.COMPARISON + "-"))
              .limit(1)
              .anyMatch(id -> id.contains("-" + Cause.DRAFT + "-"));
    } catch (IOException unreadable) {
      return false;
    }
  }

  /**
   * Returns the versions, oldest first, followed by the present texts. Returns none unless the
   * given one is among them. A damaged version is named, and ends the list of older ones.
   */
  public List<ManifestVersion> including(String wanted) throws IOException {
    if (folder == null || !place(parent(), folder).ids().contains(wanted)) {
      return List.of();
    }
    VersionFolder place = place(parent(), folder);
    List<ManifestVersion> versions = new ArrayList<>();
    versions.add(new ManifestVersion("", Event.of(Cause.FOUND), folder.read()));
    Map<String, Map<String, String>> known = new HashMap<>();
    var passwords = HiddenPasswords.knowing(versions.getFirst().texts());
    boolean found = false;
    for (String id : place.ids().reversed()) {
      try {
        versions.add(read(place, id, known, passwords));
        found |= id.equals(wanted);
      } catch (IOException | JsonText.Malformed | IllegalArgumentException damaged) {
        workspace.remark(
            "warning: "
                + place.event(id)
                + " or its text is damaged, so entries may only get their"
                + " fields back, not their earlier text. That folder can be deleted.");
        break;
      }
    }
    return found ? versions.reversed() : List.of();
  }

  private static ManifestVersion read(
      VersionFolder place,
      String id,
      Map<String, Map<String, String>> known,
      HiddenPasswords passwords)
      throws IOException {
    String form = Files.readString(place.event(id));
    Map<String, String> texts = known.get(textsOf(id));
    if (texts == null) {
      StoredTexts stored =
          RecordCodec.COMMON.read(
              StoredTexts.class, JsonText.read(Files.readString(place.texts(id))).asObject());
      requireChecksum(stored.checksum(), stored.files());
      texts = passwords.reveal(stored.files());
      known.put(textsOf(id), texts);
    }
    requireChecksum(id.split("-", -1)[3], Map.of("", form));
    return new ManifestVersion(
        id, RecordCodec.COMMON.read(Event.class, JsonText.read(form).asObject()), texts);
  }

  private static void requireChecksum(String expected, Map<String, String> texts)
      throws IOException {
    if (!checksum(texts).equals(expected)) {
      throw new IOException("wrong checksum");
    }
  }

  /** Deletes all versions, since they may hold a secret that the manifests no longer show. */
  public void forget() throws IOException {
    if (folder != null) {
      VersionFolder.empty(place(parent(), folder).path());
      VersionFolder.empty(undone());
    }
  }

  /** Returns the folder for the edits that an undo removed before they took effect. */
  public Path undone() {
    return StateFolder.of(workspace).resolve("undone");
  }

  private Path parent() {
    return StateFolder.of(workspace).resolve(FOLDER);
  }

  private static VersionFolder place(Path parent, FolderTexts texts) {
    return new VersionFolder(parent.resolve(checksum(Map.of("", texts.root().toString()))));
  }

  /** A cryptographic hash takes much longer in a process that has just started. */
  private static String checksum(Map<String, String> texts) {
    var first = new CRC32();
    var second = new CRC32C();
    for (var file : texts.entrySet()) {
      for (String text : List.of(file.getKey(), "\0", file.getValue(), "\0")) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        first.update(bytes);
        second.update(bytes);
      }
    }
    return Long.toHexString((first.getValue() << 32) | second.getValue());
  }
}
