/**
 * A local web server that imitates the usual image mirrors, including their failures. It is used to
 * test image synchronisation.
 */
@NullMarked
package pivm.simulator.mirror;

import org.jspecify.annotations.NullMarked;
