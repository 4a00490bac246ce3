package pivm.engine.kinds.datacenter.options;

import java.util.List;
import java.util.SortedMap;
import pivm.engine.kinds.collection.Base64Text;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.kinds.collection.SingleShape;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;

/** Reads and writes the options that manifests declare in another form than the API has. */
final class OptionsShape extends SingleShape {
  static final String USUAL_PREFIX = "BC:24:11";

  /** Proxmox always returns a MAC prefix, except to those who only get a part of the options. */
  @Override
  public SortedMap<String, Json.Obj> list(String path, ObjectReader reader) {
    SortedMap<String, Json.Obj> found = super.list(path, reader);
    found
        .values()
        .removeIf(options ->
            !options.has("mac_prefix")
                && !OptionRows.OPTIONS.toSee().holds(reader.inventory().rights()));
    found.replaceAll((_, options) ->
        Base64Text.decoded(
            ProxyLogin.separated(
                USUAL_PREFIX.equals(options.text("mac_prefix"))
                    ? options.without("mac_prefix")
                    : options),
            "consent-text"));
    return found;
  }

  @Override
  public List<ApiCall> calls(ClusterCollection row, ObjectDifference change, ObjectFacts facts) {
    ApiCall call = super.calls(row, change, facts).getFirst();
    String proxy = change.after().get(ProxyLogin.PROXY);
    return List.of(
        proxy != null && change.changes(ProxyLogin.FIELD)
            ? call.with(ProxyLogin.PROXY, proxy)
            : call);
  }
}
