package pivm.server.socket;

import java.io.IOException;
import java.io.Reader;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import pivm.engine.store.RecordCodec;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/** The format of calls and answers. */
final class WireFormat {
  private static final int LONGEST = 32 << 20;

  /** Asks which services there are. */
  static final String NAMES = "names of services";

  static final RecordCodec CODEC = RecordCodec.COMMON;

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

  /** Reads a line, up to a maximum length. */
  static String line(Reader reader) throws IOException {
    var line = new StringBuilder();
    for (int one = reader.read(); one >= 0 && one != '\n'; one = reader.read()) {
      if (line.length() == LONGEST) {
        throw new IOException("a line without end");
      }
      line.append((char) one);
    }
    return line.toString();
  }

  private WireFormat() {}
}
