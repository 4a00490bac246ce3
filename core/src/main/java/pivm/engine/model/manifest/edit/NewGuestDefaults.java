package pivm.engine.model.manifest.edit;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.boot.SystemImage;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.text.JsonTree;
import pivm.engine.text.JsonTreeReader;
import pivm.proxmox.GuestType;

/**
 * The values that a new guest gets if its request doesn't name them. A clone gets its source's
 * hardware instead.
 *
 * @param declared the defaults of the manifest by field, such as {@code options.onboot}; empty for
 *     lists and objects
 */
public record NewGuestDefaults(Map<String, String> declared) {

  /** Reads the defaults of a manifest. */
  public static NewGuestDefaults in(String manifest) {
    var declared = new TreeMap<String, String>();
    if (JsonTreeReader.parse(manifest) instanceof JsonTree.Obj root) {
      collect(root.find("defaults"), "", declared);
    }
    return new NewGuestDefaults(declared);
  }

  private static void collect(
      JsonTree.@Nullable Member group, String prefix, Map<String, String> declared) {
    if (group != null && group.value() instanceof JsonTree.Obj fields) {
      for (JsonTree.Member one : fields.members()) {
        declared.put(prefix + one.name(), Objects.requireNonNullElse(one.value().scalar(), ""));
        collect(one, prefix + one.name() + ".", declared);
      }
    }
  }

  /** True if the value of the field {@code template} is a guest to clone. */
  public static boolean isClone(String template) {
    return template.matches("\\d{3,9}");
  }

  /** True for a VM's image, unless it asks for its network and login itself. */
  public static boolean usesCloudInit(String template) {
    return template.contains(":import/") && !SystemImage.of(template).isAppliance();
  }

  /** A file with user data replaces the entry's user and keys. */
  public static boolean getsProxmoxUserData(String template, List<String> requested) {
    return usesCloudInit(template)
        && requested.stream()
            .noneMatch(one ->
                one.matches("cloud_init\\.(enable=false|user_data=.+)|.*cicustom=.*user=.*"));
  }

  /**
   * Returns the fields that a new guest needs and that the manifest's defaults lack.
   *
   * @param requested the fields that were asked for, as {@code memory=4096}
   */
  public SequencedMap<String, String> of(GuestType type, String template, List<String> requested) {
    return of(type, template, requested, true);
  }

  /**
   * Variant for an assistant, which only gets a user together with a key or password: a user needs
   * approval in every mode, and is of no use without them.
   */
  public SequencedMap<String, String> forAssistant(
      GuestType type, String template, List<String> requested) {
    boolean logsIn =
        requested.stream().anyMatch(one -> one.matches("(?s)[^=]*(ssh_?keys|password).*"));
    return of(type, template, requested, logsIn);
  }

  private SequencedMap<String, String> of(
      GuestType type, String template, List<String> requested, boolean withUser) {
    SequencedMap<String, String> fields = new LinkedHashMap<>();
    boolean container = type == GuestType.LXC;
    if (isClone(template)) {
      fields.put("state", "running");
    } else {
      if (container) {
        fields.put("memory", "512");
      }
      fields.put("net0", container ? "name=eth0,bridge=vmbr0,ip=dhcp" : "virtio,bridge=vmbr0");
      fields.put("state", "running");
      // Proxmox's web interface also enables nesting. Without it, systemd delays each login by 25
      // seconds. Only root may enable nesting for a privileged container.
      if (container && !declared.containsKey("options.unprivileged")) {
        fields.put("options.features", "nesting=1");
      }
      if (!container && !declared.containsKey("cloud_init") && usesCloudInit(template)) {
        fields.put("cloud_init.enable", "true");
        fields.put("cloud_init.ipconfig0", "ip=dhcp");
        if (withUser
            && getsProxmoxUserData(template, requested)
            && requested.stream().noneMatch(one -> one.matches("(options\\.)?ciuser=.*"))) {
          fields.put("cloud_init.user", SystemImage.of(template).user());
        }
      }
    }
    // Proxmox would leave it off after a power cut. HA starts its own guests.
    if (Stream.concat(declared.keySet().stream(), requested.stream())
        .noneMatch(one ->
            one.matches("(ha|profiles?)([.=].*)?|(options\\.)?onboot=.*|state=(?!running).*"))) {
      fields.put("options.onboot", "1");
    }
    fields.keySet().removeAll(declared.keySet());
    return fields;
  }

  /**
   * Returns the source's sizes and network cards, as far as the manifest's defaults would replace
   * them in a clone.
   *
   * @return fields as {@code memory=4096}
   */
  public List<String> keeping(DesiredGuest source) {
    return GuestLikeness.of(source).entrySet().stream()
        .filter(field -> field.getKey().matches("memory|swap|cores|sockets|cpu|storage|net\\d+"))
        .filter(field -> declared.containsKey(field.getKey()))
        // A storage without a size only says where new disks go.
        .filter(field ->
            !field.getKey().equals("storage") || declared.getOrDefault("storage", "").contains(":"))
        .filter(field -> !field.getValue().equals(declared.get(field.getKey())))
        .map(field -> field.getKey() + "=" + field.getValue())
        .toList();
  }

  /** Puts the root disk on the default storage if the fields only give its size. */
  public List<String> withStorage(List<String> fields) {
    String storage = declared.getOrDefault("storage", "").replaceFirst(":.*", "");
    List<String> disk =
        fields.stream()
            .filter(one -> one.matches("(storage|options\\.scsi0|profiles?)[.=].*"))
            .toList();
    return storage.isEmpty() || disk.size() != 1
        ? fields
        : fields.stream()
            .map(one ->
                one.replaceFirst(
                    "^(storage|options\\.scsi0)(\\.size)?=(?=\\d)",
                    Matcher.quoteReplacement("storage=" + storage + ":")))
            .toList();
  }
}
