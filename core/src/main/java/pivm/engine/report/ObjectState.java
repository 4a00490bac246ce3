package pivm.engine.report;

/** The result of comparing an object of the datacenter with its entry. */
public enum ObjectState {
  IN_SYNC,
  DIFFERS,
  TO_CREATE,
  TO_REMOVE,
  UNDECLARED,
  /** The plan couldn't read the object. */
  UNCHECKED
}
