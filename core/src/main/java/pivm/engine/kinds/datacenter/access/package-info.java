/** Roles, realms, groups, users, API tokens and permissions. */
@NullMarked
package pivm.engine.kinds.datacenter.access;

import org.jspecify.annotations.NullMarked;
