@NullMarked
package pivm.gitops.reason;

import org.jspecify.annotations.NullMarked;
