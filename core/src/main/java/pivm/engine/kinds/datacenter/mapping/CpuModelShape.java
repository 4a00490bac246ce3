package pivm.engine.kinds.datacenter.mapping;

import pivm.engine.kinds.collection.KeyedShape;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;

/** Proxmox lists a CPU model with a prefix, but checks privileges by the name without it. */
final class CpuModelShape extends KeyedShape {
  static final String PREFIX = "custom-";

  CpuModelShape() {
    super("cputype");
  }

  @Override
  protected String key(Json.Obj listed) {
    return super.key(listed).replaceFirst("^" + PREFIX, "");
  }

  /**
   * Proxmox strips one prefix, so a name that itself begins with it would address another model.
   */
  @Override
  public ApiCall call(ApiCall.Method method, String path, String key) {
    return super.call(method, path, key.startsWith(PREFIX) ? PREFIX + key : key);
  }
}
