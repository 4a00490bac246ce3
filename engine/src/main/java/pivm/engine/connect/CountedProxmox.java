package pivm.engine.connect;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import pivm.proxmox.ApiCall;
import pivm.proxmox.FileUpload;
import pivm.proxmox.Proxmox;

/** Counts the API calls of this process, to show users the load that PIVM causes. */
public final class CountedProxmox implements Proxmox {
  private static final Map<String, LongAdder> CALL_COUNTS = new ConcurrentHashMap<>();

  private final Proxmox proxmox;
  private final LongAdder callCount;

  /**
   * @param place the cluster's name, as returned by {@link ClusterConnection#place}
   */
  CountedProxmox(Proxmox proxmox, String place) {
    this.proxmox = proxmox;
    this.callCount = CALL_COUNTS.computeIfAbsent(place, _ -> new LongAdder());
  }

  /** Returns the number of calls since this process started. */
  public static long calls(String place) {
    LongAdder counter = CALL_COUNTS.get(place);
    return counter == null ? 0 : counter.sum();
  }

  @Override
  public Response answer(ApiCall call) {
    callCount.increment();
    return proxmox.answer(call);
  }

  @Override
  public Response answer(ApiCall call, Consumer<String> lines) {
    callCount.increment();
    return proxmox.answer(call, lines);
  }

  @Override
  public void download(ApiCall call, OutputStream to) throws IOException {
    callCount.increment();
    proxmox.download(call, to);
  }

  @Override
  public Response upload(ApiCall call, FileUpload file) {
    callCount.increment();
    return proxmox.upload(call, file);
  }

  @Override
  public void close() {
    proxmox.close();
  }
}
