package pivm.engine.model.manifest.schema;

import java.util.Set;
import pivm.proxmox.GuestType;

/**
 * A field of an entry.
 *
 * @param name the field's name, with {@code [n]} at the end if a number follows
 * @param types the types of guests that can have it
 * @param nullable true if null is valid and means that the field must not be set
 * @param description an explanation for users who edit a manifest
 */
public record SchemaField(
    String name, FieldShape shape, Set<GuestType> types, boolean nullable, String description) {}
