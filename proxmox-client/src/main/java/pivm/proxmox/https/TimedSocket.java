package pivm.proxmox.https;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A socket that aborts reads once a deadline has passed. A read timeout isn't enough, because it
 * restarts with each byte: a server that sends one byte at a time could block a call forever.
 */
final class TimedSocket extends Socket {
  private volatile @Nullable Deadline deadline;
  private volatile int silence;

  void until(@Nullable Deadline moment) {
    deadline = moment;
  }

  @Override
  public void setSoTimeout(int millis) throws SocketException {
    silence = millis;
    super.setSoTimeout(millis);
  }

  @Override
  public InputStream getInputStream() throws IOException {
    return new FilterInputStream(super.getInputStream()) {
      @Override
      public int read() throws IOException {
        limit();
        return in.read();
      }

      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        limit();
        return in.read(bytes, offset, length);
      }
    };
  }

  private void limit() throws IOException {
    Deadline end = deadline;
    int allowed = silence;
    if (end != null) {
      int left = end.leftMillis();
      if (left <= 0) {
        throw new SocketTimeoutException("the call exceeded its time limit");
      }
      allowed = allowed == 0 ? left : Math.min(allowed, left);
    }
    super.setSoTimeout(allowed);
  }
}
