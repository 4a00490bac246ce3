/** Tests of the web server process. */
@NullMarked
package pivm.server.socket;

import org.jspecify.annotations.NullMarked;
