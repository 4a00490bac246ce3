package pivm.server.service;

/** Shows a node. */
public interface NodeService {

  NodeDetails node(LoggedInUser visitor, String name);
}
