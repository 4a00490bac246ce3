/**
 * Searches for exceptions to the {@linkplain pivm.cli.laws.Law laws} that hold for every command.
 *
 * <p>A {@link pivm.cli.laws.Walk} makes a cluster odd with some traits ({@code traits.txt}), and
 * then sends requests ({@code requests.txt}) through the command line's entry point. The judges
 * only see what PIVM prints, the manifests, and dumps of the cluster that they read from the API
 * themselves. They must not use the planner's model: what it forgets, they would forget too.
 */
@NullMarked
package pivm.cli.laws;

import org.jspecify.annotations.NullMarked;
