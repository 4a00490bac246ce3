/** Tests of users, permissions and promises about them. */
@NullMarked
package pivm.cli.access;

import org.jspecify.annotations.NullMarked;
