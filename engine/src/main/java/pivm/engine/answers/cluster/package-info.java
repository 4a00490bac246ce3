/** The questions about the cluster itself: its health, nodes, storages, tasks and images. */
@NullMarked
package pivm.engine.answers.cluster;

import org.jspecify.annotations.NullMarked;
