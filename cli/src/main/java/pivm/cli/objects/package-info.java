/** The verbs list, show, add, set and remove for storages, pools, jobs, images and networks. */
@NullMarked
package pivm.cli.objects;

import org.jspecify.annotations.NullMarked;
