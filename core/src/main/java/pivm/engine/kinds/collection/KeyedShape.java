package pivm.engine.kinds.collection;

import java.util.SortedMap;
import java.util.TreeMap;
import pivm.proxmox.ApiCall;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/** A list of objects that are created, changed and removed by their names. */
public class KeyedShape extends ObjectShape {
  /** The ways in which an API call can identify an object. */
  public enum Addressing {
    /**
     * An object is created by a call to the collection's path, and changed or removed by a call to
     * {@code COLLECTION/ID}.
     */
    PATH,
    /** All calls go to {@code COLLECTION/ID}. */
    PATH_ALWAYS,
    /** All calls go to the collection, with the id as a parameter. */
    PARAMETER
  }

  private final String keyParameter;
  private final Addressing addressing;
  private final boolean listedBriefly;

  /**
   * @param keyParameter the name of an object's key in the API
   */
  public KeyedShape(String keyParameter) {
    this(keyParameter, Addressing.PATH, false);
  }

  /**
   * @param listedBriefly true if Proxmox's list omits fields, so that each object must be read
   */
  public KeyedShape(String keyParameter, Addressing addressing, boolean listedBriefly) {
    this.keyParameter = keyParameter;
    this.addressing = addressing;
    this.listedBriefly = listedBriefly;
  }

  @Override
  public SortedMap<String, Json.Obj> list(String path, ObjectReader reader) {
    var objects = new TreeMap<String, Json.Obj>();
    reader
        .call(ApiCall.get(path))
        .objects()
        .forEach(one -> objects.put(key(one), one.without(keyParameter)));
    return objects;
  }

  public String keyParameter() {
    return keyParameter;
  }

  protected String key(Json.Obj listed) {
    return listed.text(keyParameter, "");
  }

  @Override
  public Json.Obj complete(String path, String key, Json.Obj listed, ObjectReader reader) {
    return listedBriefly
        ? reader.call(call(ApiCall.Method.GET, path, key)).asObject().without(keyParameter)
        : listed;
  }

  @Override
  public boolean seemsMissing(String path, String key, ObjectReader reader) {
    try {
      reader.call(call(ApiCall.Method.GET, path, key));
      return false;
    } catch (ProxmoxException refused) {
      return ObjectReader.reason(refused)
          .matches("(?is).*(not exist|not found|not defined|no such).*");
    }
  }

  @Override
  public ApiCall call(ApiCall.Method method, String path, String key) {
    boolean inPath =
        addressing == Addressing.PATH_ALWAYS
            || (addressing == Addressing.PATH && method != ApiCall.Method.POST);
    var call = new ApiCall(method, inPath ? path + "/" + key : path, new TreeMap<>());
    return inPath ? call : call.with(keyParameter, key);
  }

  @Override
  public boolean isListedBriefly() {
    return listedBriefly;
  }
}
