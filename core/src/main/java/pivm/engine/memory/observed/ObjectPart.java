package pivm.engine.memory.observed;

/** The groups of an object's fields that a reading has either all of, or none. */
public enum ObjectPart {
  /** What every reading of the object has. Of a guest, that is only its type. */
  MAIN,
  NODE,
  POWER,
  POOL,
  HA,
  CONFIG,
  /** What takes another call: a container's raw lines, a pool's storages. */
  DETAILS
}
