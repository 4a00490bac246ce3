package pivm.engine.model.manifest;

import org.jspecify.annotations.Nullable;
import pivm.proxmox.config.SecretText;

/** The free text that people attach to guests and other objects in Proxmox. */
public final class Notes {
  /** The key of the notes of a guest, a node or the datacenter. */
  public static final String KEY = "description";

  private Notes() {}

  /** True for a field with free text that is likely to hold a password. */
  public static boolean seemToHoldPassword(String field, @Nullable String text) {
    return text != null && (field.equals(KEY) || field.equals("comment")) && SecretText.isIn(text);
  }
}
