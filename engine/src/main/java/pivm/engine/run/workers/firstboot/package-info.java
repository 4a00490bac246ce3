/**
 * Sets up new guests at their first start. This package starts each setup once, follows its
 * progress, and finds it again after an interrupted run.
 */
@NullMarked
package pivm.engine.run.workers.firstboot;

import org.jspecify.annotations.NullMarked;
