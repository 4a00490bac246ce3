package pivm.server.socket;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import pivm.engine.store.RecordCodec;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/** The format of calls and answers. */
public final class WireFormat {
  private static final int LONGEST = 32 << 20;
  private static final int CHUNK = 8192;

  /** Asks which services there are. */
  static final String NAMES = "names of services";

  public static final RecordCodec CODEC =
      RecordCodec.COMMON.with(new RecordCodec.Adapter<>(Json.class, json -> json, json -> json));

  /**
   * True if a method returns a sub-interface of a service. Calls to the sub-interface are sent in
   * the same way as calls to the service.
   */
  static boolean isPart(Method method) {
    Class<?> type = method.getReturnType();
    return method.getParameterCount() == 0
        && type.isInterface()
        && !type.isSealed()
        && type.getPackageName().equals(method.getDeclaringClass().getPackageName());
  }

  static ByteBuffer bytes(Json json) {
    return ByteBuffer.wrap((JsonText.write(json) + "\n").getBytes(StandardCharsets.UTF_8));
  }

  /** Reads a connection's only line, up to a maximum length. */
  static String line(SocketChannel channel) throws IOException {
    var line = new ByteArrayOutputStream();
    ByteBuffer chunk = ByteBuffer.allocate(CHUNK);
    while (channel.read(chunk.clear()) >= 0) {
      int end = 0;
      while (end < chunk.position() && chunk.get(end) != '\n') {
        end++;
      }
      line.write(chunk.array(), 0, end);
      if (line.size() > LONGEST) {
        throw new IOException("a line without end");
      }
      if (end < chunk.position()) {
        break;
      }
    }
    return line.toString(StandardCharsets.UTF_8);
  }

  private WireFormat() {}
}
