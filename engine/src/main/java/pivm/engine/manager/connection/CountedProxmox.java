package pivm.engine.manager.connection;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import pivm.proxmox.ApiCall;
import pivm.proxmox.FileUpload;
import pivm.proxmox.Proxmox;

/** Counts the API calls of this process, to show users the load that PIVM causes. */
public final class CountedProxmox implements Proxmox {
  private static final Map<String, LongAdder> MADE = new ConcurrentHashMap<>();

  private final Proxmox proxmox;
  private final LongAdder made;

  /**
   * @param place the cluster's name, as returned by {@link ClusterConnection#place}
   */
  CountedProxmox(Proxmox proxmox, String place) {
    this.proxmox = proxmox;
    this.made = MADE.computeIfAbsent(place, _ -> new LongAdder());
  }

  /** Returns the number of calls since this process started. */
  public static long calls(String place) {
    LongAdder made = MADE.get(place);
    return made == null ? 0 : made.sum();
  }

  @Override
  public Answer answer(ApiCall call) {
    made.increment();
    return proxmox.answer(call);
  }

  @Override
  public Answer answer(ApiCall call, Consumer<String> lines) {
    made.increment();
    return proxmox.answer(call, lines);
  }

  @Override
  public Answer upload(ApiCall call, FileUpload file) {
    made.increment();
    return proxmox.upload(call, file);
  }

  @Override
  public void close() {
    proxmox.close();
  }
}
