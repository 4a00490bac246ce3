package pivm.engine.report;

/**
 * The destination to which text output is written.
 *
 * @param width number of columns. Text for users is wrapped, except ids and commands
 * @param terminal true for a user at a terminal; false for programs and files, which get one item
 *     per line
 */
public record OutputMedium(int width, ScreenStyle style, boolean terminal, DateText dates) {}
