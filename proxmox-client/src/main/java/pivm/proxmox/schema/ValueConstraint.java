package pivm.proxmox.schema;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The constraints on a value in Proxmox's schema.
 *
 * @param format Proxmox's name of a further check, such as {@code dns-name}
 * @param minimum smallest number, in the schema's spelling
 * @param maximum largest number, in the schema's spelling
 * @param maxLength the maximum length in characters
 * @param pattern a regular expression for the whole value, in Java's syntax
 * @param defaultText the default value
 * @param words the accepted words of an enumeration
 */
public record ValueConstraint(
    ValueKind kind,
    @Nullable String format,
    @Nullable String minimum,
    @Nullable String maximum,
    @Nullable Integer maxLength,
    @Nullable String pattern,
    @Nullable String defaultText,
    List<String> words) {}
