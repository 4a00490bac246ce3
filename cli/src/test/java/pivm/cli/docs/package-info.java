/** Tests that the manual says what the product does. */
@NullMarked
package pivm.cli.docs;

import org.jspecify.annotations.NullMarked;
