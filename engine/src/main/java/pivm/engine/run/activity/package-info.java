/**
 * Changes to the cluster, whether or not PIVM made them. They are read from the tasks of its nodes,
 * the cluster log and the API log of each node.
 */
@NullMarked
package pivm.engine.run.activity;

import org.jspecify.annotations.NullMarked;
