package pivm.engine.text;

import java.util.Locale;

/** A constant that JSON, metrics, addresses and Proxmox call by its name in lower case. */
public interface Worded {
  String name();

  default String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
