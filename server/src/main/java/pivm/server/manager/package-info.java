/**
 * Serves the web pages of a cluster: reads its state, checks the user's permissions and applies
 * plans.
 */
@NullMarked
package pivm.server.manager;

import org.jspecify.annotations.NullMarked;
