package pivm.engine.kinds.datacenter.node;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;

/**
 * A node's package sources (proxmox-rs, {@code proxmox-apt/src/repositories}). Those of Proxmox are
 * known by their handles, and count as disabled while no file has them. All others are known by
 * their position, as is each entry of a source that the files have more than once.
 */
record PackageSources(Json.Obj answer) {
  /** Marks a source of Proxmox that is in a file. */
  static final String CONFIGURED = "configured";

  private static final String HOSTS = ".proxmox.com/";

  /** A line of a .list file, or a paragraph of a .sources file. */
  record Entry(String path, int index, Json.Obj fields) {
    String position() {
      return path.substring(path.lastIndexOf('/') + 1) + ":" + index;
    }

    boolean isEnabled() {
      return fields.flag("Enabled");
    }

    List<String> words(String field) {
      return fields.list(field).stream().map(one -> String.valueOf(one.asText())).toList();
    }

    /** Returns the addresses without their credentials. */
    String uri() {
      return String.join(" ", words("URIs")).replaceAll("//\\S*@", "//");
    }

    /**
     * False for a mirror or an old spelling, which only some releases count as Proxmox's source.
     */
    boolean isUsual() {
      return uri().contains(HOSTS) && !words("Components").contains("pvetest");
    }

    boolean provides(String handle) {
      String product = product(handle);
      List<String> components = words("Components");
      return words("Types").contains("deb")
          && (product.equals("pve")
              ? components.contains("pve-" + handle) || components.contains("pve" + handle)
              : uri().contains(product)
                  && components.contains(handle.substring(product.length() + 1)));
    }
  }

  static PackageSources read(String path, ObjectReader reader) {
    return new PackageSources(reader.call(ApiCall.get(path)).asObject());
  }

  /** Returns {@code pve} or a release such as {@code ceph-squid}; empty for a position. */
  static String product(String key) {
    return key.contains(":")
        ? ""
        : key.startsWith("ceph-") ? key.replaceFirst("(ceph-[a-z]+).*", "$1") : "pve";
  }

  SortedMap<String, Json.Obj> objects() {
    var objects = new TreeMap<String, Json.Obj>();
    List<Entry> others = entries();
    for (Json.Obj standard : answer.get("standard-repos").objects()) {
      String handle = standard.text("handle", "");

      objects.put(
          handle, object(standard.flag("status")).put(CONFIGURED, isConfigured(handle)).build());
      List<Entry> own = entries(handle);
      if (own.size() == 1) {
        others.removeAll(own);
      }
    }
    others.forEach(one ->
        objects.put(
            one.position(),
            object(one.isEnabled())
                .put("uri", one.uri())
                .put("suites", String.join(" ", one.words("Suites")))
                .build()));
    return objects;
  }

  private Json.Builder object(boolean enabled) {
    return Json.object().put("enabled", enabled).putIfPresent("digest", answer.text("digest"));
  }

  /** Like {@link #product}, but also recognizes a mirror at a position. */
  String offeredBy(String key) {
    List<Entry> own = entries(key);
    return !product(key).isEmpty()
        ? product(key)
        : answer.get("standard-repos").objects().stream()
            .map(one -> one.text("handle", ""))
            .filter(handle ->
                own.stream()
                    .anyMatch(one ->
                        one.provides(handle)
                            && !one.uri().contains(HOSTS)
                            && !isForOtherRelease(one)
                            && !entries(handle).contains(one)))
            .map(PackageSources::product)
            .findFirst()
            .orElse("");
  }

  boolean isConfigured(String handle) {
    return answer.get("standard-repos").objects().stream()
        .anyMatch(one -> handle.equals(one.text("handle")) && !one.get("status").isNull());
  }

  /** Returns the entries of a source, which may be in the files more than once. */
  List<Entry> entries(String key) {
    if (!isConfigured(key)) {
      return entries().stream().filter(one -> one.position().equals(key)).toList();
    }
    List<Entry> similar =
        entries().stream().filter(one -> one.provides(key) && !isForOtherRelease(one)).toList();
    List<Entry> usual = similar.stream().filter(Entry::isUsual).toList();
    return usual.isEmpty() ? similar : usual;
  }

  /**
   * Returns the entries to switch: the first one to enable a source, all enabled ones to disable
   * it.
   */
  List<Entry> switched(String key, boolean enabled) {
    Stream<Entry> all = entries(key).stream();
    return (enabled ? all.limit(1) : all.filter(Entry::isEnabled)).toList();
  }

  private boolean isForOtherRelease(Entry entry) {
    return suiteWarning(entry).isPresent();
  }

  /** Returns Proxmox's objection to the Debian release that an entry names. */
  Optional<String> suiteWarning(Entry entry) {
    return answer.get("infos").objects().stream()
        .filter(info ->
            entry.path().equals(info.text("path"))
                && info.integer("index", -1) == entry.index()
                && "Suites".equals(info.text("property")))
        .map(info -> info.text("message", "").replaceFirst("!$", ""))
        .findFirst();
  }

  List<Entry> entries() {
    List<Entry> all = new ArrayList<>();
    for (Json.Obj file : answer.get("files").objects()) {
      List<Json.Obj> entries = file.get("repositories").objects();
      for (int index = 0; index < entries.size(); index++) {
        all.add(new Entry(file.text("path", ""), index, entries.get(index)));
      }
    }
    return all;
  }
}
