package pivm.server.service;

import java.util.List;

/** The clusters that pages can show. */
public interface ClusterList {

  /**
   * The names of the clusters. If there is only one cluster, its name is empty, since there is
   * nothing to choose.
   */
  List<String> names();

  ClusterService of(String name);

  /** A list with a single cluster. */
  static ClusterList one(ClusterService service) {
    return new ClusterList() {
      @Override
      public List<String> names() {
        return List.of("");
      }

      @Override
      public ClusterService of(String name) {
        return service;
      }
    };
  }
}
