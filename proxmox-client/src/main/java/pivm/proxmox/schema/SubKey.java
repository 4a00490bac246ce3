package pivm.proxmox.schema;

import org.jspecify.annotations.Nullable;

/**
 * A part of a property string.
 *
 * @param required true if the property string is invalid without it
 * @param defaultKey true if it can be written without its name
 * @param alias the part for which this name is an alternative spelling
 * @param keyAlias the part whose value is this name: in {@code virtio=MAC} the name {@code virtio}
 *     is the value of {@code model}, and MAC is the value of the alias {@code macaddr}
 * @param requires another part that must be present as well
 * @param createOnly accepted in calls but never stored in the config ({@code import-from})
 */
public record SubKey(
    String name,
    ValueConstraint constraint,
    boolean required,
    boolean defaultKey,
    @Nullable String alias,
    @Nullable String keyAlias,
    @Nullable String requires,
    boolean createOnly) {}
