/**
 * Container patching: selects the containers, plans their order and upgrades them. A detached
 * script does the work inside the container; this package starts it once, follows its progress and
 * reports the result.
 */
@NullMarked
package pivm.engine.procedures.guestupdate;

import org.jspecify.annotations.NullMarked;
