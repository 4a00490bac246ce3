package pivm.proxmox.files;

import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.Digits;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.GuestConfigFile;
import pivm.proxmox.https.CertificateFingerprint;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * Reads {@code /etc/pve} or a copy of it.
 *
 * @param root the folder that contains {@code nodes}, {@code storage.cfg} …
 */
public record ClusterFilesystem(Path root) {
  private static final Pattern CERTIFICATE =
      Pattern.compile("-----BEGIN CERTIFICATE-----([^-]+)-----END CERTIFICATE-----");
  private static final int USUAL_SIZE = 1024;
  private static final String CONFIG = ".conf";

  /** The location of a guest's config file. */
  public record GuestFile(GuestType type, int vmid, String node, Path path) {}

  /** A guest and its config. */
  public record Guest(GuestFile file, GuestConfigFile config) {}

  /**
   * The names of all nodes that have a folder. The list may include nodes that were removed from
   * the cluster.
   */
  public SortedSet<String> nodes() {
    return new TreeSet<>(entries(root.resolve("nodes")));
  }

  /**
   * The node on which this file system is mounted; null if unknown, for example when reading a
   * copy.
   */
  public @Nullable String localNode() {
    try {
      return Files.readSymbolicLink(root.resolve("local")).getFileName().toString();
    } catch (IOException | UnsupportedOperationException noLink) {
      return members().text("nodename");
    }
  }

  /** The config files of all guests in the cluster, sorted by node, type and file name. */
  public List<GuestFile> guestFiles() {
    List<GuestFile> files = new ArrayList<>();
    for (String node : nodes()) {
      for (GuestType type : GuestType.values()) {
        Path folder = folder(node, type);
        for (String name : entries(folder)) {
          String vmid =
              name.endsWith(CONFIG) ? name.substring(0, name.length() - CONFIG.length()) : "";
          if (vmid.length() >= 3 && vmid.charAt(0) != '0' && Digits.only(vmid, 9)) {
            files.add(new GuestFile(type, Integer.parseInt(vmid), node, folder.resolve(name)));
          }
        }
      }
    }
    return files;
  }

  /** Returns the config file of a guest; null if not found. */
  public @Nullable GuestFile guestFile(int vmid) {
    for (String node : nodes()) {
      for (GuestType type : GuestType.values()) {
        Path path = folder(node, type).resolve(vmid + CONFIG);
        if (Files.exists(path)) {
          return new GuestFile(type, vmid, node, path);
        }
      }
    }
    return null;
  }

  /**
   * Returns all guests with their configs, except guests that are removed while the files are being
   * read.
   */
  public List<Guest> guests() {
    return guestFiles().parallelStream()
        .map(ClusterFilesystem::guest)
        .filter(Objects::nonNull)
        .toList();
  }

  /** Like {@link #guest}, without the snapshots. */
  public static @Nullable GuestConfig config(GuestFile file) {
    byte[] content = bytes(file.path());
    return content == null ? null : GuestConfigFile.configIn(file.type(), content);
  }

  /** Reads a guest's config; returns null if the file no longer exists. */
  public static @Nullable Guest guest(GuestFile file) {
    byte[] content = bytes(file.path());
    return content == null ? null : new Guest(file, GuestConfigFile.read(file.type(), content));
  }

  private Path folder(String node, GuestType type) {
    String folder = type == GuestType.QEMU ? "qemu-server" : "lxc";
    return root.resolve("nodes").resolve(node).resolve(folder);
  }

  /** Returns the content of a file below the root; null if it doesn't exist. */
  public @Nullable String text(String name) {
    byte[] content = bytes(root.resolve(name));
    return content == null ? null : new String(content, StandardCharsets.UTF_8);
  }

  /**
   * The fingerprint of the cluster's certificate authority, as in the API; null if the file is
   * missing or unreadable.
   */
  public @Nullable CertificateFingerprint authority() {
    Path file = root.resolve("pve-root-ca.pem");
    String text = Files.isReadable(file) ? text("pve-root-ca.pem") : null;
    return authorityIn(text == null ? "" : text);
  }

  /** Variant for the text of that file. */
  public static @Nullable CertificateFingerprint authorityIn(String text) {
    Matcher certificate = CERTIFICATE.matcher(text);
    return certificate.find()
        ? CertificateFingerprint.of(Base64.getMimeDecoder().decode(certificate.group(1)))
        : null;
  }

  /**
   * Returns the sections of a config file such as {@code storage.cfg}, {@code ha/resources.cfg},
   * {@code ha/rules.cfg}, {@code replication.cfg} and {@code jobs.cfg}; empty if it doesn't exist.
   */
  public List<SectionFile> sections(String name) {
    return SectionFile.read(text(name));
  }

  /** The latest status of nodes, guests and storages ({@code .rrd}). */
  public StatusFile status() {
    return new StatusFile(text(".rrd"));
  }

  /**
   * The latest entries in the cluster log ({@code .clusterlog}); null if there is no log. Each
   * entry has a {@code msg}, and a {@code time} in seconds since 1970.
   */
  public Json.@Nullable Obj log() {
    return text(".clusterlog") == null ? null : object(".clusterlog");
  }

  /** The cluster's name, quorum and nodes ({@code .members}); empty if unknown. */
  public Json.Obj members() {
    return object(".members");
  }

  /** Users, tokens, pools and access control lists ({@code user.cfg}). */
  public UserFile users() {
    return UserFile.read(text("user.cfg"));
  }

  private Json.Obj object(String name) {
    String text = text(name);
    return (text == null ? Json.Null.NULL : JsonText.read(text)).asObject();
  }

  private static byte @Nullable [] bytes(Path file) {
    try {
      return read(file);
    } catch (NoSuchFileException absent) {
      return null;
    } catch (IOException unreadable) {
      throw new UncheckedIOException(file + " can't be read", unreadable);
    }
  }

  /** A stream reads small files in half the time, but only {@link Files} tells why it can't. */
  private static byte[] read(Path file) throws IOException {
    try (var stream = new FileInputStream(file.toFile())) {
      // Unlike readAllBytes, this doesn't ask the file system for the size and position first.
      byte[] content = new byte[USUAL_SIZE];
      int length = stream.readNBytes(content, 0, content.length);
      while (length == content.length) {
        content = Arrays.copyOf(content, Math.multiplyExact(length, 4));
        length += stream.readNBytes(content, length, content.length - length);
      }
      return Arrays.copyOf(content, length);
    } catch (FileNotFoundException unopened) {
      return Files.readAllBytes(file);
    }
  }

  /** As in {@link #read}, the faster way doesn't tell why it fails. */
  private static List<String> entries(Path folder) {
    String[] names = folder.toFile().list();
    if (names != null) {
      return Arrays.asList(names);
    }
    List<String> entries = new ArrayList<>();
    try (DirectoryStream<Path> stream = Files.newDirectoryStream(folder)) {
      stream.forEach(entry -> entries.add(entry.getFileName().toString()));
    } catch (NoSuchFileException | NotDirectoryException absent) {
      return entries;
    } catch (IOException unreadable) {
      throw new UncheckedIOException(folder + " can't be read", unreadable);
    }
    return entries;
  }
}
