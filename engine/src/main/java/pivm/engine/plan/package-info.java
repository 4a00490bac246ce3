/**
 * Turns a request into a reviewed plan. A {@code ClusterSession} holds what one request needs.
 *
 * <p>Each {@code Action} is declared once, with its targets, parameters and rights, and {@code
 * ActionRequests} turns it into a request. Its command ({@code ActionCommand}), its form ({@code
 * ActionForms}) and its task ({@code TaskSchema}) follow from that; only a new kind of {@code
 * Parameter} needs its choices in {@code ActionForms}.
 */
@NullMarked
package pivm.engine.plan;

import org.jspecify.annotations.NullMarked;
