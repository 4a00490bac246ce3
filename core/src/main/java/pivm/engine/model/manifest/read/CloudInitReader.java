package pivm.engine.model.manifest.read;

import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.schema.FieldShape;
import pivm.engine.model.manifest.schema.SchemaField;
import pivm.engine.model.manifest.schema.SchemaFields;
import pivm.engine.text.JsonTree;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.PercentEscapes;

/** Reads an entry's {@code cloud_init}, and the SSH keys and password of VMs and containers. */
final class CloudInitReader {
  /** Receives a field that corresponds to a Proxmox config key. */
  interface KeyReceiver {
    void keep(String key, String shown, JsonTree.Member member);
  }

  private final Findings findings;
  private final MemberCheck check;
  private final GuestType type;
  private final SettingReader settingReader;
  private final DeclaredSettings settings;
  private final KeyReceiver keys;
  private final SequencedMap<String, Setting> creation;
  private @Nullable Boolean cloudInit;
  private boolean turnedOff;

  /**
   * @param creation receives the settings that only apply when a container is created
   */
  CloudInitReader(
      Findings findings,
      GuestType type,
      SettingReader settingReader,
      DeclaredSettings settings,
      SequencedMap<String, Setting> creation,
      KeyReceiver keys) {
    this.findings = findings;
    this.check = new MemberCheck(findings);
    this.type = type;
    this.settingReader = settingReader;
    this.settings = settings;
    this.creation = creation;
    this.keys = keys;
  }

  /** Returns true if the fields read so far enable cloud-init. */
  boolean enabled() {
    return Boolean.TRUE.equals(cloudInit);
  }

  /** Returns true if {@code enable} is false, rather than left out. */
  boolean turnedOff() {
    return turnedOff;
  }

  void cloudInit(JsonTree value) {
    if (value instanceof JsonTree.Null) {
      cloudInit = cloudInit == null ? Boolean.FALSE : cloudInit;
      return;
    }
    if (!(value instanceof JsonTree.Obj object)) {
      findings.wrong(value, "cloud_init", "it must be an object");
      return;
    }
    var members = check.read(object, SchemaFields.CLOUD_INIT, "cloud_init.");
    var inner = new FieldReader(findings, SchemaFields.CLOUD_INIT, "cloud_init.");
    Boolean enabled = inner.flag(members.get("enable"));
    for (JsonTree.Member member : members.values()) {
      cloudInitField(member);
    }
    cloudInit = enabled == null || enabled;
    turnedOff = !cloudInit;
  }

  private void cloudInitField(JsonTree.Member member) {
    SchemaField field = SchemaFields.CLOUD_INIT.find(member.name());
    String shown = "cloud_init." + member.name();
    switch (field == null ? new FieldShape.Flag() : field.shape()) {
      case FieldShape.Key(String key) ->
          keys.keep(key.endsWith("[n]") ? member.name() : key, shown, member);
      case FieldShape.SshKeys _ -> sshKeys(shown, member.value());
      case FieldShape.Secret _ -> password(shown, member.value());
      default -> {}
    }
  }

  void sshKeys(String shown, JsonTree value) {
    if (value instanceof JsonTree.Null) {
      settings.put("sshkeys", shown, value, new Setting.Unset());
      return;
    }
    String lines = settingReader.sshKeys(shown, value);
    if (lines == null) {
      return;
    }
    if (type == GuestType.LXC) {
      creation.put("ssh-public-keys", Setting.of(lines));
    } else {
      settings.put("sshkeys", shown, value, Setting.of(PercentEscapes.url(lines)));
      cloudInit = cloudInit == null ? Boolean.TRUE : cloudInit;
    }
  }

  void password(String shown, JsonTree value) {
    if (value instanceof JsonTree.Null) {
      settings.put("cipassword", shown, value, new Setting.Unset());
      return;
    }
    SecretReference reference = settingReader.secret(shown, value);
    if (reference == null) {
      return;
    }
    if (type == GuestType.LXC) {
      creation.put("password", new Setting.Secret(reference));
    } else {
      settings.put("cipassword", shown, value, new Setting.Secret(reference));
      cloudInit = cloudInit == null ? Boolean.TRUE : cloudInit;
    }
  }
}
