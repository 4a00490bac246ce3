package pivm.engine.model.access;

import java.util.BitSet;
import java.util.List;

/**
 * Privileges that a holder has on some objects, for one reason.
 *
 * @param objects numbered by {@link AccessObjects}
 * @param indirect true if the holder lacks the privileges, but can give them to itself
 */
public record AccessGrant(
    BitSet objects,
    List<String> privileges,
    String reason,
    List<AccessEntry> entries,
    boolean indirect) {}
