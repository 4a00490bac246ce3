package pivm.engine.model.manifest.read;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.FileRole;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.GuestFile;
import pivm.engine.model.manifest.GuestFiles;
import pivm.engine.model.manifest.Size;
import pivm.engine.model.manifest.SnippetTexts;

/** Reads the cloud-init files and hookscripts that entries name, and checks them. */
public final class FileDigests {
  /** Proxmox's limits (qemu-server, src/PVE/QemuServer/Cloudinit.pm). */
  private static final long LARGEST = Size.MIB;

  private static final long LARGEST_SUM = 3 * Size.MIB;

  /** Each guest gets its own text of a file with placeholders, and all are kept in memory. */
  private static final long MOST_FILLED = 32 * Size.MIB;

  private final ManifestContext.NamedFiles folder;
  private final List<Finding> findings;
  private final Map<String, String> texts = new HashMap<>();

  /** Shared by all guests, since any of them may be a clone of another. */
  private final Map<String, SnippetTexts.Text> snippets = new HashMap<>();

  /** The files that are the same for each guest. */
  private final Map<GuestFile, GuestFile> alike = new HashMap<>();

  private long filledLength;

  private FileDigests(ManifestContext.NamedFiles folder, List<Finding> findings) {
    this.folder = folder;
    this.findings = new ArrayList<>(findings);
  }

  /** Adds the files' digests to the guests, and an error for each file that can't be used. */
  public static ReadManifest<DesiredState> add(
      ReadManifest<DesiredState> read, ManifestContext.NamedFiles folder) {
    if (read.value().guests().stream().allMatch(guest -> guest.files().all().isEmpty())) {
      return read;
    }
    var digests = new FileDigests(folder, read.findings());
    List<DesiredGuest> guests = read.value().guests().stream().map(digests::completed).toList();
    return new ReadManifest<>(new DesiredState(guests), digests.findings, read.doubts());
  }

  private DesiredGuest completed(DesiredGuest guest) {
    if (guest.power() == DesiredGuest.Power.ABSENT) {
      return guest.withFiles(GuestFiles.NONE);
    }
    List<GuestFile> files =
        guest.files().all().stream().map(file -> completed(file, guest)).toList();
    if (files.stream()
            .filter(file -> file.role() != FileRole.HOOK)
            .mapToLong(GuestFile::bytes)
            .sum()
        > LARGEST_SUM) {
      error(guest, "its cloud-init files have more than 3 MiB together, which Proxmox refuses");
    }
    return guest.withFiles(
        new GuestFiles(
            files,
            guest.files().removed(),
            new SnippetTexts(Collections.unmodifiableMap(snippets))));
  }

  private GuestFile completed(GuestFile file, DesiredGuest guest) {
    GuestFile known = alike.get(file);
    if (known != null) {
      return known;
    }
    if (filledLength > MOST_FILLED) {
      return file;
    }
    String text = texts.get(file.path());
    try {
      text = text == null ? folder.text(file.path()) : text;
    } catch (IOException unreadable) {
      error(guest, file.role().shown() + " can't be read: " + unreadable.getMessage());
      return file;
    }
    texts.put(file.path(), text);
    String filled =
        file.filled(text, guest.vmid(), Objects.requireNonNullElse(guest.hostname(), ""));
    GuestFile read = file.holding(filled);
    snippets.putIfAbsent(read.name(), new SnippetTexts.Text(file.path(), filled));
    boolean personal = file.hasPlaceholders(text);
    if (guest.hostname() == null && file.needsHostname(text)) {
      error(guest, file.path() + " uses {hostname}, but the entry has no hostname; add it");
    } else if (read.bytes() > LARGEST) {
      error(
          guest, file.path() + " is larger than 1 MiB once it is filled in, which Proxmox refuses");
    } else if (file.role() == FileRole.HOOK && !filled.matches("(?s)#![^\r\n]+(\n.*)?")) {
      error(guest, file.path() + " must begin with a line such as #!/bin/sh");
    } else if (!personal) {
      alike.put(file, read);
    }
    if (personal) {
      filledLength += Math.max(text.length(), filled.length());
      if (filledLength > MOST_FILLED) {
        error(
            guest,
            "with "
                + file.path()
                + ", the guests' files with {vmid} or {hostname} have more than 32 MiB together; move the large parts into a file without them");
      }
    }
    return read;
  }

  private void error(DesiredGuest guest, String message) {
    findings.add(guest.error(message));
  }
}
