/**
 * Provides the parameters and permissions of the current API call, along with code that all areas
 * of the API share.
 */
@NullMarked
package pivm.simulator.api.call;

import org.jspecify.annotations.NullMarked;
