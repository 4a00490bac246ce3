/** Tests of the conversion of stored data. Each release's own data is opened in the module cli. */
@NullMarked
package pivm.engine.migration;

import org.jspecify.annotations.NullMarked;
