package pivm.assistant.mcp;

import io.modelcontextprotocol.server.McpServer.StatelessSyncSpecification;

/**
 * The features of a server. The SDK has one server for clients that use a handshake and another for
 * clients that don't. This class gives both servers the same features.
 */
interface ServerFeatures {

  StatelessSyncSpecification withHandshake(StatelessSyncSpecification server);

  io.modelcontextprotocol.modern.server.McpServer.Builder withoutHandshake(
      io.modelcontextprotocol.modern.server.McpServer.Builder server);

  /** PIVM's tools, prompts and resources. */
  record Tools(ProtocolForms forms) implements ServerFeatures {
    @Override
    public StatelessSyncSpecification withHandshake(StatelessSyncSpecification server) {
      return new HandshakeServer(forms).offer(server);
    }

    @Override
    public io.modelcontextprotocol.modern.server.McpServer.Builder withoutHandshake(
        io.modelcontextprotocol.modern.server.McpServer.Builder server) {
      return new StatelessServer(forms).offer(server);
    }
  }
}
