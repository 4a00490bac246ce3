/**
 * Plans, which consist of typed changes and the ordered steps that apply those changes. This
 * package does no I/O.
 */
@NullMarked
package pivm.engine.model.plan;

import org.jspecify.annotations.NullMarked;
