package pivm.engine.run.lock;

/** A lock that keeps other managers out, but whose loss doesn't stop its holder. */
record SeizedLock(ClusterLock.Held held) implements ClusterLock.Held {
  @Override
  public boolean valid() {
    return true;
  }

  @Override
  public boolean lost() {
    return false;
  }

  @Override
  public void close() {
    held.close();
  }
}
