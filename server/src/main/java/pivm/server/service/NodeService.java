package pivm.server.service;

/** Shows a node. */
public interface NodeService {

  NodeSheet node(LoggedInUser visitor, String name);
}
