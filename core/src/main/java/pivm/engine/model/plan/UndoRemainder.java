package pivm.engine.model.plan;

import org.jspecify.annotations.Nullable;

/**
 * Something that an undo can't restore.
 *
 * @param subject {@code lxc 210 proxy-01}
 * @param what {@code rootfs stays 12G: disks can't shrink}
 * @param way another way to restore it, a command if possible; may be empty
 * @param outOfService the node that has to be brought back to restore it; null if there is none
 */
public record UndoRemainder(
    String subject, String what, String way, @Nullable String outOfService) {
  public UndoRemainder(String subject, String what, String way) {
    this(subject, what, way, null);
  }
}
