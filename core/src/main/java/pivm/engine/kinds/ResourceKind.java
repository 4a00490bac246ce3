package pivm.engine.kinds;

import org.jspecify.annotations.Nullable;
import pivm.engine.model.operation.RequiredPrivileges;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.ObjectKind;

/**
 * A kind of resource that manifests declare. Commands, the git agent, assistants and the web page
 * iterate over {@link ResourceKinds#ALL} and get all details of a kind from this record.
 *
 * @param <T> the declared resources
 * @param object the corresponding kind of object in plans; the kind's names are taken from it
 * @param toSee the privileges that a user needs to see these resources in Proxmox, and therefore to
 *     see them in a plan
 * @param docs the kind's page in the documentation: {@code docs/guides/images.md}
 */
public record ResourceKind<T>(
    ObjectKind object,
    ManifestLocation location,
    ManifestFormat<T> format,
    String docs,
    RequiredPrivileges toSee,
    Apply apply)
    implements Comparable<ResourceKind<?>> {

  /** Determines how {@code pivm plan} and {@code pivm apply} treat a kind. */
  public enum Apply {
    /** Compared by {@code pivm plan}, applied by {@code pivm apply}. */
    ALWAYS,
    /**
     * Compared by {@code pivm plan}, but only applied if the user names the kind, as in {@code pivm
     * apply network}.
     */
    IF_NAMED,
    /**
     * The manifest only holds the settings of a command such as {@code pivm update hosts}, so there
     * is nothing to compare.
     */
    NEVER
  }

  /**
   * Returns the word that identifies the kind on the command line, in requests and in records:
   * {@code images}.
   */
  public String word() {
    return object.word();
  }

  /**
   * Returns the kind's name in the assistant tools. The name is singular if the manifest can have
   * several entries, for example {@code image}.
   */
  public String entry() {
    return object.entry();
  }

  /** Returns the name used in sentences: {@code container updates}. */
  public String noun() {
    String words = entry().replace('_', ' ');
    return words.equalsIgnoreCase(object.noun()) ? object.noun() : words;
  }

  /** The first word of the kind's commands: {@code backup-job}. */
  public String command() {
    return entry().replace('_', '-');
  }

  /** Returns the plural used in sentences: {@code networks}. */
  public String plural() {
    return CountedNouns.plural(noun());
  }

  /** The default file in a manifest folder. */
  public String path() {
    return location.path();
  }

  /** True if the same manifest declares both kinds. */
  public boolean sharesManifest(@Nullable ResourceKind<?> other) {
    return other != null && path().equals(other.path());
  }

  /** True if plans compare it. */
  public boolean planned() {
    return apply != Apply.NEVER;
  }

  @Override
  public int compareTo(ResourceKind<?> other) {
    return word().compareTo(other.word());
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof ResourceKind<?> kind && kind.word().equals(word());
  }

  @Override
  public int hashCode() {
    return word().hashCode();
  }

  @Override
  public String toString() {
    return word();
  }
}
