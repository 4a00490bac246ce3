package pivm.engine.kinds.collection;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;

/** One object that always exists, such as the datacenter's options. Its key is empty. */
public class SingleShape extends ObjectShape {
  @Override
  public SortedMap<String, Json.Obj> list(String path, ObjectReader reader) {
    return new TreeMap<>(Map.of("", reader.call(ApiCall.get(path)).asObject()));
  }

  @Override
  public ApiCall call(ApiCall.Method method, String path, String key) {
    return method == ApiCall.Method.GET ? ApiCall.get(path) : ApiCall.put(path);
  }
}
