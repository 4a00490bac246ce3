/**
 * Implements the kind "network". Compares a node's interfaces, DNS settings and hosts file with
 * their declaration, checks that the node would stay reachable, and plans the order of the API
 * calls. Free of side effects; {@code pivm.engine.run.workers.network} reads the nodes and applies
 * the changes.
 */
@NullMarked
package pivm.engine.kinds.network;

import org.jspecify.annotations.NullMarked;
