package pivm.engine.observe.inside;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/** Keeps the beginning of a stream that may be endless. */
final class KeptBytes extends ByteArrayOutputStream {
  private final int most;
  private boolean cut;

  KeptBytes(int most) {
    this.most = most;
  }

  @Override
  public synchronized void write(int one) {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  public synchronized void write(byte[] bytes, int from, int length) {
    int kept = Math.min(length, most - count);
    super.write(bytes, from, kept);
    cut |= kept < length;
  }

  synchronized boolean isCut() {
    return cut;
  }

  String text() {
    return toString(StandardCharsets.UTF_8);
  }
}
