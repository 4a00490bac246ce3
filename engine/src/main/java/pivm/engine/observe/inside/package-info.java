/**
 * The inside of guests. {@link pivm.engine.observe.inside.GuestShell} is the only way in, and
 * installs nothing there. What a guest answers is untrusted: it may be huge, endless or crafted.
 */
@NullMarked
package pivm.engine.observe.inside;

import org.jspecify.annotations.NullMarked;
