package pivm.engine.plan.stored;

import java.util.List;

/** How far the cluster was found to have what a plan asked for, from best to worst. */
public enum Fulfilment {
  MET,
  /** Proxmox has all of it, but PIVM couldn't look whether a running guest has a value. */
  STORED,
  /** Nothing is known to be lacking, but something wasn't compared, such as a script's work. */
  UNCHECKED,
  /** Something is lacking, or couldn't be read. */
  UNMET;

  /** Returns this if there are findings, and otherwise {@link #MET}. */
  public Fulfilment ifAny(List<String> findings) {
    return findings.isEmpty() ? MET : this;
  }

  /** Returns the worse of the two. */
  public Fulfilment and(Fulfilment other) {
    return compareTo(other) >= 0 ? this : other;
  }
}
