package pivm.proxmox.schema;

/** Value types, which determine how values are parsed and compared. */
public enum ValueKind {
  /** 0, 1, yes, no, on, off, true or false, ignoring case. */
  BOOLEAN,
  /** A whole number. */
  INTEGER,
  /** A decimal number; {@code 1} and {@code 1.0} are equal. */
  NUMBER,
  /** One of a list of words. */
  ENUM,
  /** Text, compared exactly. */
  TEXT,
  /** Multi-line text; trailing white space is ignored (Proxmox adds and strips it). */
  PROSE,
  /** Tags: a set of lower-case words, separated by semicolons, commas or spaces. */
  TAGS,
  /** Words whose order matters, separated by semicolons, commas or spaces. */
  ORDERED_LIST,
  /** Words whose order doesn't matter, separated by semicolons. */
  NAME_SET,
  /** Hotplug features: a set of words; {@code 1} means the default, {@code 0} means none. */
  HOTPLUG,
  /** Numbers and ranges such as {@code 0-3;7}, separated by commas or semicolons. */
  NUMBER_SET,
  /** PCI addresses in order; the domain {@code 0000:} is optional. */
  PCI_ADDRESSES,
  /** A size in bytes or with a unit: {@code 8G}, {@code 2252M}. */
  SIZE,
  /** A MAC address, ignoring case. */
  MAC,
  /** A UUID, ignoring case. */
  UUID,
  /** An IP address, with or without prefix length, or a word such as {@code dhcp}. */
  ADDRESS,
  /** URL-encoded text; compared line by line after decoding. */
  URL_ENCODED,
  /** A volume ID, a path, {@code none} or {@code cdrom}. */
  VOLUME,
  /** Several values in one string: {@code virtio=MAC,bridge=vmbr0}. */
  PROPERTY_STRING
}
