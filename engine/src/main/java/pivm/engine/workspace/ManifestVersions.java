package pivm.engine.workspace;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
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
 *
 * <p>A version is a file {@code NUMBER-CAUSE-TEXTS-EVENT}, where the last two are checksums. Its
 * texts are in the file {@code TEXTS.texts}. The names alone tell whether anything is new.
 */
public final class ManifestVersions {
  private static final String FOLDER = "manifest-versions";
  private static final String TEXTS = ".texts";
  private static final Pattern ID = Pattern.compile("\\d{10}-\\w+-\\w+-\\w+");
  private static final int MOST = 500;
  private static final long MOST_BYTES = 16 << 20;
  private static final Duration LONGEST = Duration.ofDays(30);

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
    try {
      Map<String, String> texts = folder == null ? null : folder.readIfCurrent();
      return folder == null || texts == null || texts.isEmpty()
          ? ""
          : add(place(folder), event, texts);
    } catch (IOException | UncheckedIOException | PivmException unusable) {
      return "";
    }
  }

  private static String add(Path place, Event event, Map<String, String> texts) throws IOException {
    String sum = checksum(texts);
    String form = JsonText.write(RecordCodec.COMMON.write(event));
    String end = String.join("-", "", event.cause().name(), sum, checksum(Map.of("", form)));
    List<String> ids = ids(place);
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
    if (!Files.exists(place.resolve(sum + TEXTS))) {
      SortedMap<String, String> hidden = new HiddenPasswords().hide(texts);
      OwnerOnly.replace(
          place.resolve(sum + TEXTS),
          JsonText.write(RecordCodec.COMMON.write(new StoredTexts(checksum(hidden), hidden))));
    }
    // All numbers have the same length, so the names sort by age.
    String id =
        (ids.isEmpty() ? 1_000_000_000L : Long.parseLong(ids.getLast(), 0, 10, 10) + 1) + end;
    OwnerOnly.replace(place.resolve(id), form);
    expire(place);
    return id;
  }

  /**
   * True if the last edit was written in order to be applied at once, and no request has followed.
   */
  public boolean endsWithDraft() {
    try {
      return folder != null
          && ids(place(folder)).reversed().stream()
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
    if (folder == null || !ids(place(folder)).contains(wanted)) {
      return List.of();
    }
    Path place = place(folder);
    List<ManifestVersion> versions = new ArrayList<>();
    versions.add(new ManifestVersion("", Event.of(Cause.FOUND), folder.read()));
    Map<String, Map<String, String>> known = new HashMap<>();
    var passwords = new HiddenPasswords();
    passwords.hide(versions.getFirst().texts());
    boolean found = false;
    for (String id : ids(place).reversed()) {
      try {
        versions.add(read(place, id, known, passwords));
        found |= id.equals(wanted);
      } catch (IOException | JsonText.Malformed | IllegalArgumentException damaged) {
        workspace.remark(
            "warning: "
                + place.resolve(id)
                + " or its text is damaged, so entries may only get their"
                + " fields back, not their earlier text. That folder can be deleted.");
        break;
      }
    }
    return found ? versions.reversed() : List.of();
  }

  private static ManifestVersion read(
      Path place, String id, Map<String, Map<String, String>> known, HiddenPasswords passwords)
      throws IOException {
    String form = Files.readString(place.resolve(id));
    Map<String, String> texts = known.get(textsOf(id));
    if (texts == null) {
      StoredTexts stored =
          RecordCodec.COMMON.read(
              StoredTexts.class,
              JsonText.read(Files.readString(place.resolve(textsOf(id) + TEXTS))).asObject());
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
      for (Path place : List.of(place(folder), undone())) {
        for (String name : names(place)) {
          Files.deleteIfExists(place.resolve(name));
        }
      }
    }
  }

  /** Returns the folder for the edits that an undo removed before they took effect. */
  public Path undone() {
    return StateFolder.of(workspace).resolve("undone");
  }

  /** A version's age counts from when the next one replaced it. */
  private static void expire(Path place) throws IOException {
    Instant oldest = Instant.now().minus(LONGEST);
    Set<String> kept = new HashSet<>();
    List<String> ids = ids(place).reversed();
    long bytes = 0;
    boolean full = false;
    for (int i = 0; i < ids.size(); i++) {
      Path version = place.resolve(ids.get(i));
      Path texts = place.resolve(textsOf(ids.get(i)) + TEXTS);
      if (full) {
        if (!kept.contains(textsOf(ids.get(i)))) {
          Files.deleteIfExists(texts);
        }
        Files.deleteIfExists(version);
      } else {
        bytes +=
            Files.size(version) + (kept.add(textsOf(ids.get(i))) ? texts.toFile().length() : 0);
        full =
            i + 1 == MOST
                || bytes > MOST_BYTES
                || Files.getLastModifiedTime(version).toInstant().isBefore(oldest);
      }
    }
  }

  private Path place(FolderTexts texts) {
    return StateFolder.of(workspace)
        .resolve(FOLDER)
        .resolve(checksum(Map.of("", texts.root().toString())));
  }

  private static List<String> ids(Path place) throws IOException {
    return names(place).stream().filter(ID.asMatchPredicate()).toList();
  }

  private static List<String> names(Path place) throws IOException {
    if (!Files.isDirectory(place)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(place)) {
      return files.map(file -> String.valueOf(file.getFileName())).sorted().toList();
    }
  }

  private static String textsOf(String id) {
    return id.split("-", -1)[2];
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
