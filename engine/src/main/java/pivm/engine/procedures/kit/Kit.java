package pivm.engine.procedures.kit;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.manifests.SafeFile;
import pivm.engine.migration.FormerAgent;
import pivm.engine.rails.Hold;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.secret.AgeFile;
import pivm.engine.store.secret.AgeKey;
import pivm.engine.store.secret.ClusterKey;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/** The contents of a recovery kit: a tar archive, encrypted with age for the offline key. */
public record Kit(KitSummary summary, KitFiles files) {
  static final String GUESTS = "guests.json";
  static final String MEMORY = "memory.json";
  private static final String OLDER = "Try another copy, or an older kit.";

  /**
   * A guest that the cluster had.
   *
   * @param status {@code running}, {@code stopped}, or {@code unknown} if its node was offline
   */
  public record KeptGuest(
      int vmid,
      GuestType type,
      String name,
      String node,
      String status,
      boolean template,
      @Nullable String pool) {
    public boolean running() {
      return status.equals("running");
    }

    String configPath() {
      return "/nodes/" + node + (type == GuestType.LXC ? "/lxc/" : "/qemu/") + vmid + "/config";
    }

    String configFile() {
      return KitFiles.PVE
          + "nodes/"
          + node
          + (type == GuestType.LXC ? "/lxc/" : "/qemu-server/")
          + vmid
          + ".conf";
    }
  }

  /**
   * Decrypts a kit in memory, which also checks every byte of it.
   *
   * @param keys the result of {@link OfflineKey#parse}
   * @throws PivmException if no key fits, or the kit is damaged or too new
   */
  public static Kit open(Path file, List<AgeKey> keys) {
    try (InputStream stream = Files.newInputStream(file)) {
      return open(file.toString(), stream.readNBytes(KitFiles.MOST_BYTES + 1), keys);
    } catch (IOException unreadable) {
      throw refused(
          file + " can't be read: " + SafeFile.why(unreadable) + ".",
          "Name a file that pivm kit has written.");
    }
  }

  static Kit open(String name, byte[] encrypted, List<AgeKey> keys) {
    byte[] archive = decrypt(name, encrypted, keys);
    try {
      KitFiles files = TarFile.read(archive);
      Json.Obj summary = files.json(KitFiles.SUMMARY).asObject();
      int format = Integer.parseInt(summary.text("format", "0"));
      if (format > KitSummary.FORMAT) {
        throw refused(
            name + " has the newer format " + format + ".",
            "Install PIVM " + summary.text("version", "of that time") + " or later.");
      } else if (format < 1) {
        throw new IllegalArgumentException("it has no valid " + KitFiles.SUMMARY);
      }
      return new Kit(RecordCodec.COMMON.read(KitSummary.class, summary), files);
    } catch (IllegalArgumentException | JsonText.Malformed other) {
      throw refused(name + " is not a kit: " + other.getMessage() + ".", OLDER);
    }
  }

  private static byte[] decrypt(String name, byte[] encrypted, List<AgeKey> keys) {
    String start =
        new String(encrypted, 0, Math.min(encrypted.length, 18), StandardCharsets.US_ASCII);
    if (!"age-encryption.org".startsWith(start) || encrypted.length > KitFiles.MOST_BYTES) {
      throw refused(name + " is not a kit.", "Name a file that pivm kit has written.");
    }
    for (AgeKey key : keys) {
      try {
        return AgeFile.decrypt(encrypted, key);
      } catch (AgeFile.OtherKeys other) {
        // The next key may fit.
      } catch (IllegalArgumentException damaged) {
        throw refused(name + " is damaged or incomplete.", OLDER);
      }
    }
    throw refused(
        "This key doesn't open "
            + name
            + ". Its public key is "
            + keys.getFirst().recipient()
            + ".",
        "Use the key that the sheet names; a kit from before a rotation needs the former key. If this is that key, the kit's first lines are damaged.");
  }

  private static PivmException refused(String problem, String next) {
    return new PivmException(ExitCode.FAILED, problem, next + " Nothing was changed.");
  }

  byte[] encrypt() {
    files.put(KitFiles.SUMMARY, RecordCodec.COMMON.write(summary));
    byte[] encrypted =
        AgeFile.encrypt(TarFile.write(files, summary.written()), List.of(summary.recipient()));
    if (encrypted.length > KitFiles.MOST_BYTES) {
      throw refused(
          "The kit would be larger than 128 MiB.",
          "Remove large files from /etc/pve and the manifest folder.");
    }
    return encrypted;
  }

  /** Returns the guests, declared or not, by VMID. */
  public List<KeptGuest> guests() {
    return RecordCodec.COMMON.list(KeptGuest.class, files.json(GUESTS));
  }

  /** Returns the memory that a node had, in bytes; null if it is unknown, as in earlier kits. */
  public @Nullable Long memory(String node) {
    return files.json(MEMORY).asObject().integer(node);
  }

  /**
   * Returns a guest's configuration, without snapshots and pending changes; empty if it is unknown.
   */
  public SortedMap<String, String> config(KeptGuest guest) {
    SortedMap<String, String> config = texts(answer(guest.configPath()).asObject());
    files
        .text(guest.configFile())
        .lines()
        .takeWhile(line -> !line.startsWith("["))
        .filter(line -> !line.startsWith("#"))
        .map(line -> line.split(":", 2))
        .filter(pair -> pair.length == 2)
        .forEach(pair -> config.put(pair[0], pair[1].strip()));
    return config;
  }

  /**
   * Returns what Proxmox answered for one of {@link ClusterCopy#LISTS}, such as {@code /storage};
   * JSON's null if it is unknown.
   */
  public Json answer(String path) {
    return files.json(KitFiles.API + path + ".json");
  }

  /**
   * Returns a file of {@code /etc/pve}, such as {@code firewall/cluster.fw}; null if the kit
   * doesn't have it.
   */
  public @Nullable String clusterFile(String path) {
    return files.has(KitFiles.PVE + path) ? files.text(KitFiles.PVE + path) : null;
  }

  /** Returns a storage's secrets as the parameters of {@code POST /storage}. */
  public SortedMap<String, String> storageSecrets(String id) {
    return storageSecrets(files, id);
  }

  /**
   * The files are those of pve-storage's PBSPlugin.pm, CIFSPlugin.pm, ESXiPlugin.pm and
   * CephConfig.pm.
   */
  static SortedMap<String, String> storageSecrets(KitFiles files, String id) {
    Json.Obj storage = storage(files, id);
    String own = KitFiles.PVE + "priv/storage/" + id;
    String ceph = KitFiles.PVE + "priv/ceph/" + id;
    String password = files.text(own + ".pw").lines().findFirst().orElse("");
    var secrets = new TreeMap<String, String>();
    switch (storage.text("type", "")) {
      case "pbs" -> {
        secrets.put("password", password);
        secrets.put("encryption-key", files.text(own + ".enc").strip());
        secrets.put(
            "master-pubkey", Base64.getEncoder().encodeToString(files.bytes(own + ".master.pem")));
      }
      case "cifs" -> secrets.put("password", password.replaceFirst("^password=", ""));
      case "esxi" -> secrets.put("password", password);
      // Without monhost, it is the cluster's own Ceph, which hands out its keys itself.
      case "rbd", "cephfs" ->
          secrets.put(
              "keyring",
              storage.text("monhost") == null
                  ? ""
                  : files.text(ceph + ".keyring") + files.text(ceph + ".secret"));
      default -> {}
    }
    secrets.values().removeIf(String::isEmpty);
    return secrets;
  }

  static Json.Obj storage(KitFiles files, String id) {
    return files.json(KitFiles.API + "/storage.json").objects().stream()
        .filter(one -> id.equals(one.text("storage")))
        .findFirst()
        .orElse(Json.object().build());
  }

  /** Returns the members that have a plain value. */
  static SortedMap<String, String> texts(Json.Obj object) {
    var texts = new TreeMap<String, String>();
    object
        .members()
        .forEach((name, value) ->
            Optional.ofNullable(value.asText()).ifPresent(text -> texts.put(name, text)));
    return texts;
  }

  /** Returns PIVM's key, which decrypts the manifests' secrets. */
  public @Nullable ClusterKey key() {
    return ClusterKey.read(document(ClusterKey.DOCUMENT).asObject());
  }

  Json document(String name) {
    return FormerAgent.read(name, one -> files.json(KitFiles.STORE + one + ".json"));
  }

  public List<Hold> holds() {
    return RecordCodec.COMMON.list(Hold.class, files.json(KitFiles.HOLDS));
  }

  /** Returns the number of runs in its history. */
  public int runs() {
    return files.below(KitFiles.RUNS).size();
  }

  public boolean hasManifests() {
    return !files.below(KitFiles.MANIFESTS).isEmpty();
  }

  /**
   * Returns those of a list's objects that a cluster lacks.
   *
   * @param keys the members that identify an object
   */
  List<Json.Obj> missingIn(Proxmox proxmox, String path, String... keys) {
    List<Json.Obj> former = answer(path).objects();
    if (former.isEmpty()) {
      return former;
    }
    Function<Json.Obj, List<String>> id =
        one -> Stream.of(keys).map(key -> one.text(key, "")).toList();
    Set<List<String>> present =
        proxmox.call(ApiCall.get(path)).objects().stream().map(id).collect(Collectors.toSet());
    return former.stream().filter(one -> !present.contains(id.apply(one))).toList();
  }
}
