package pivm.engine.model.manifest.schema;

import java.util.List;

/** The valid values of a field. */
public sealed interface FieldShape {

  /** One of several words. */
  record Choice(List<String> words) implements FieldShape {}

  /** A whole number. The ends of {@code long} stand for no limit. */
  record Whole(long least, long most) implements FieldShape {}

  /** The VMID of a guest, or a range. */
  record Vmids(long least, long most) implements FieldShape {}

  /** Overrides for individual guests in a range, keyed by VMID. */
  record Exceptions() implements FieldShape {}

  /** True or false; 1 and 0 are accepted too. */
  record Flag() implements FieldShape {}

  /**
   * Text that matches a regular expression.
   *
   * @param form the description of the format in messages
   * @param numbers true if a text that is a number may be written without quotes
   */
  record Pattern(String regex, String form, boolean numbers) implements FieldShape {
    public Pattern(String regex, String form) {
      this(regex, form, false);
    }

    /** Any text that isn't blank. */
    static Pattern any(String form) {
      return new Pattern("\\s*\\S[\\s\\S]*", form);
    }
  }

  /**
   * A list of names, or a single one.
   *
   * @param separator a regular expression for what may stand between several names in one text;
   *     empty if each text is one name
   */
  record Names(Pattern each, String separator) implements FieldShape {
    public Names(Pattern each) {
      this(each, "");
    }

    public Names() {
      this(Pattern.any("a name"));
    }

    /** Proxmox's lists have commas, semicolons or spaces between their words, and skip gaps. */
    static Names words(String regex, String form) {
      return new Names(new Pattern("(?:" + regex + ")?", form), "[\\s,;]");
    }
  }

  /** The source that a guest is created from. */
  record Template() implements FieldShape {}

  /**
   * The value of a Proxmox config key.
   *
   * @param key the key's name, with {@code [n]} if a number follows
   */
  record Key(String key) implements FieldShape {}

  /** The root disk of a container, or the first disk of a VM. */
  record RootDisk() implements FieldShape {}

  /** Any config keys. */
  record Options() implements FieldShape {}

  /** One or more SSH public keys. */
  record SshKeys() implements FieldShape {}

  /** A firewall, or the section of one that the field is named after. */
  record Firewall() implements FieldShape {}

  /** A reference to a secret. */
  record Secret() implements FieldShape {}

  /** An object with its own fields. */
  record Group(SchemaFields fields) implements FieldShape {}
}
