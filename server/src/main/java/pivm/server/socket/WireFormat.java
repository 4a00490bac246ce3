package pivm.server.socket;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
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

  static void send(Json json, SocketChannel channel) throws IOException {
    var line = new ByteArrayOutputStream();
    JsonText.write(json, line);
    line.write('\n');
    ByteBuffer bytes = ByteBuffer.wrap(line.toByteArray());
    while (bytes.hasRemaining()) {
      channel.write(bytes);
    }
  }

  /**
   * Reads a call or an answer, up to a maximum length. Nothing follows it until it has been
   * answered.
   *
   * @throws EOFException if the other side has closed the connection
   */
  static byte[] line(SocketChannel channel) throws IOException {
    var line = new ByteArrayOutputStream();
    ByteBuffer chunk = ByteBuffer.allocate(CHUNK);
    do {
      if (channel.read(chunk.clear()) < 0) {
        throw new EOFException();
      }
      line.write(chunk.array(), 0, chunk.position());
      if (line.size() > LONGEST) {
        throw new IOException("a line without end");
      }
    } while (chunk.get(chunk.position() - 1) != '\n');
    return line.toByteArray();
  }

  private WireFormat() {}
}
