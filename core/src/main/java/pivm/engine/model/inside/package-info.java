/**
 * What PIVM has seen inside a guest, and what follows from it. Every text here is the guest's own,
 * so it may be crafted: it is cut and made printable when it is read, and never run.
 */
@NullMarked
package pivm.engine.model.inside;

import org.jspecify.annotations.NullMarked;
