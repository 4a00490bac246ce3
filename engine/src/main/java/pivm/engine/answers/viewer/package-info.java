/**
 * Decides what a person may see. PIVM reads the cluster with its own account, so {@code Visibility}
 * decides by address. Whatever has no address is only shown to those who may see everything. {@code
 * OtherGuestsTest} looks for leaks on every route in {@code PageViews.PAGES}.
 */
@NullMarked
package pivm.engine.answers.viewer;

import org.jspecify.annotations.NullMarked;
