/** Tests of installation and removal. */
@NullMarked
package pivm.engine.procedures.install;

import org.jspecify.annotations.NullMarked;
