/** ACME accounts and plugins, and the nodes' certificates. */
@NullMarked
package pivm.engine.kinds.datacenter.acme;

import org.jspecify.annotations.NullMarked;
