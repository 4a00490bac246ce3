/**
 * A plan as text, JSON, Markdown and HTML.
 *
 * <p>Only {@code PlanReport.inSync()} may report "no differences". {@code Coverage} lists what
 * couldn't be compared.
 */
@NullMarked
package pivm.engine.report.plan;

import org.jspecify.annotations.NullMarked;
