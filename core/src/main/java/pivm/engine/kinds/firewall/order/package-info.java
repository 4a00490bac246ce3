/**
 * Orders the calls that change firewalls, so that each packet always gets its old or its new
 * verdict.
 */
@NullMarked
package pivm.engine.kinds.firewall.order;

import org.jspecify.annotations.NullMarked;
