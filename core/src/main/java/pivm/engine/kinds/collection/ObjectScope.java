package pivm.engine.kinds.collection;

/**
 * The owner of a collection's objects. Unless that is the cluster, the owner's name is the variable
 * in the collection's path, and the prefix of each id: {@code pve-1/no-subscription}.
 */
public sealed interface ObjectScope {
  /** Stands for every node in an entry's id. */
  String EVERY_NODE = "*";

  /** The cluster has one collection. */
  record WholeCluster() implements ObjectScope {}

  /** Each node has its own collection. */
  record EachNode() implements ObjectScope {}

  /** Each object of another collection has its own. */
  record Under(ClusterCollection parent) implements ObjectScope {}
}
