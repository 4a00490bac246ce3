package pivm.engine.model.operation;

/**
 * An entry's {@code update}, which runs as root in its guest after the packages.
 *
 * @param text a line for {@code /bin/sh}
 * @param ofCommit true if the entry is that of a followed repository
 */
public record AppUpdate(String text, boolean ofCommit) {}
