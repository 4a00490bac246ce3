package pivm.engine.run.workers.image;

/** Receives progress updates of a transfer. */
@FunctionalInterface
public interface TransferProgress {

  /**
   * @param done transferred bytes
   * @param total total bytes; negative if not known
   */
  void at(long done, long total);
}
