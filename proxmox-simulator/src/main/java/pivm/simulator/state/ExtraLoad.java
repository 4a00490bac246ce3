package pivm.simulator.state;

/**
 * Additional load on a guest. The load appears in the statistics of both the guest and its node.
 *
 * @param sinceMillis when it started
 */
public record ExtraLoad(Resource resource, long sinceMillis) {

  /** The resource that the guest is short of. */
  public enum Resource {
    DISK,
    CPU,
    MEMORY
  }

  /** Returns true if the resource is scarce at the given time, in seconds. */
  public boolean on(Resource lacking, long seconds) {
    return resource == lacking && seconds * 1000 >= sinceMillis;
  }
}
