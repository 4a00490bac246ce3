package pivm.engine.kinds.guest.compare;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.DiskText;
import pivm.engine.model.manifest.Size;

/** Formats a declared disk as a parameter for the Proxmox API. */
public final class DiskParameter {

  private DiskParameter() {}

  /**
   * @param format file format to use if the manifest doesn't set one; null for Proxmox's default
   * @param defaultBytes size of a new volume if none is declared
   */
  public static String text(DiskSetting disk, @Nullable String format, long defaultBytes) {
    return switch (disk) {
      case DiskSetting.Allocate(String storage, Long bytes, var options) ->
          storage
              + ":"
              + Size.gib(bytes == null ? defaultBytes : bytes)
              + withFormat(options, format);
      case DiskSetting.Import(String storage, Long _, String source, var options) ->
          storage + ":0,import-from=" + source + withFormat(options, format);
      case DiskSetting.Attach(String volume, Long _, var options) -> DiskText.join(volume, options);
      case DiskSetting.CdRom _, DiskSetting.Passthrough _, DiskSetting.BindMount _ -> disk.text();
    };
  }

  /**
   * Includes a container's new volume in backups unless it says otherwise, as Proxmox's wizard does
   * (pve-manager, www/manager6/lxc/MPEdit.js). The API's default leaves it out.
   */
  public static DiskSetting backedUp(String key, DiskSetting disk) {
    if (key.startsWith("mp") && disk instanceof DiskSetting.Allocate made) {
      var options = new LinkedHashMap<>(made.options());
      options.putIfAbsent("backup", "1");
      return new DiskSetting.Allocate(made.storage(), made.bytes(), options);
    }
    return disk;
  }

  private static String withFormat(SequencedMap<String, String> options, @Nullable String format) {
    String text = DiskText.join("", options);
    return format == null || options.containsKey("format") ? text : text + ",format=" + format;
  }
}
