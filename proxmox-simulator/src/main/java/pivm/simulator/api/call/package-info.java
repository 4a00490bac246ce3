/**
 * The parameters and permissions of the API call being processed, and code that is shared by all
 * areas of the API.
 */
@NullMarked
package pivm.simulator.api.call;

import org.jspecify.annotations.NullMarked;
