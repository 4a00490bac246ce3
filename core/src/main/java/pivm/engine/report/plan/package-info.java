/** A plan as text, JSON, Markdown and HTML. */
@NullMarked
package pivm.engine.report.plan;

import org.jspecify.annotations.NullMarked;
