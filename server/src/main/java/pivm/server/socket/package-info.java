/** Forwards calls on a Java interface to another process over a Unix socket. */
@NullMarked
package pivm.server.socket;

import org.jspecify.annotations.NullMarked;
