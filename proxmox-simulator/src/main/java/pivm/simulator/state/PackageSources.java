package pivm.simulator.state;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.simulator.config.Digests;
import pivm.simulator.json.Doc;

/**
 * A node's package repositories: the files below {@code /etc/apt}, as the installer creates them
 * (pve-docs, pve-package-repos.adoc; proxmox-rs, proxmox-apt/src/repositories).
 */
public final class PackageSources {
  private static final String FOLDER = "/etc/apt/sources.list.d/";
  private static final String SUITE = "trixie";

  private final Map<String, List<Doc>> files = new LinkedHashMap<>();

  PackageSources() {
    String all = "main contrib non-free-firmware";
    String debian = "http://mirror.example.org/debian/";
    String security = "http://security.debian.org/debian-security/";
    add("debian.sources", source(debian, SUITE + " " + SUITE + "-updates", all, "debian"));
    add("debian.sources", source(security, SUITE + "-security", all, "debian"));
    put(Standard.ALL.getFirst());
    put(Standard.of("ceph-squid-enterprise"));
  }

  /** A standard repository, which can be added by its handle. */
  record Standard(
      String handle, String name, String description, String file, String uri, String part) {
    static final List<Standard> ALL = all();

    static Standard of(String handle) {
      return ALL.stream()
          .filter(one -> one.handle().equals(handle))
          .findFirst()
          .orElseThrow(() ->
              ApiError.die(
                  "no standard repository for handle '"
                      + handle
                      + "' on host product 'pve' and suite '"
                      + SUITE
                      + "'"));
    }

    private static List<Standard> all() {
      List<Standard> all = new ArrayList<>();
      String paid = "https://enterprise.proxmox.com/debian/";
      String free = "http://download.proxmox.com/debian/";
      String own = "proxmox.sources";
      String tested = "Stable and tested, for nodes with a subscription.";
      String open = "Less tested, for everybody.";
      String early = "The newest packages, to try them.";
      all.add(
          new Standard(
              "enterprise",
              "Enterprise",
              tested,
              "pve-enterprise.sources",
              paid + "pve",
              "pve-enterprise"));
      all.add(
          new Standard(
              "no-subscription",
              "No-Subscription",
              open,
              own,
              free + "pve",
              "pve-no-subscription"));
      all.add(new Standard("test", "Test", early, own, free + "pve", "pve-test"));
      for (String release : List.of("Squid", "Tentacle")) {
        String slug = "ceph-" + release.toLowerCase(java.util.Locale.ROOT);
        String name = "Ceph " + release + " ";
        String file = "ceph.sources";
        all.add(
            new Standard(
                slug + "-enterprise",
                name + "Enterprise",
                tested,
                file,
                paid + slug,
                "enterprise"));
        all.add(
            new Standard(
                slug + "-no-subscription",
                name + "No-Subscription",
                open,
                file,
                free + slug,
                "no-subscription"));
        all.add(new Standard(slug + "-test", name + "Test", early, file, free + slug, "test"));
      }
      return all;
    }

    boolean is(Doc source) {
      return List.of(uri).equals(source.get("URIs"))
          && source.get("Components") instanceof List<?> parts
          && parts.contains(part);
    }
  }

  private static Doc source(String uri, String suites, String components, String keyring) {
    String key = "/usr/share/keyrings/" + keyring + "-archive-keyring.gpg";
    return new Doc()
        .put("Types", List.of("deb"))
        .put("URIs", List.of(uri))
        .put("Suites", List.of(suites.split(" ")))
        .put("Components", List.of(components.split(" ")))
        .put("Options", List.of(new Doc().put("Key", "Signed-By").put("Values", List.of(key))))
        .put("FileType", "sources")
        .put("Enabled", 1);
  }

  private void add(String file, Doc source) {
    files.computeIfAbsent(FOLDER + file, f -> new ArrayList<>()).add(source);
  }

  /** Adds an entry to a file, as an editor would. */
  public void write(String file, String uri, String suite, String components) {
    add(file, source(uri, suite, components, "proxmox"));
  }

  private void put(Standard one) {
    add(one.file(), source(one.uri(), SUITE, one.part(), "proxmox"));
  }

  /** Returns all configured and available repositories. */
  public Doc all() {
    List<Doc> shown = new ArrayList<>();
    List<Doc> origins = new ArrayList<>();
    files.forEach((path, sources) -> {
      shown.add(
          new Doc()
              .put("path", path)
              .put("file-type", "sources")
              .put("repositories", List.copyOf(sources))
              .put("digest", bytes(Digests.sha256(sources.toString()))));
      for (int i = 0; i < sources.size(); i++) {
        if (List.of("bookworm").equals(sources.get(i).get("Suites"))) {
          origins.add(
              new Doc()
                  .put("path", path)
                  .put("index", i)
                  .put("property", "Suites")
                  .put("kind", "warning")
                  .put("message", "old suite 'bookworm' configured!"));
        }
        boolean debian = !String.valueOf(sources.get(i).get("URIs")).contains("proxmox.com/");
        origins.add(
            new Doc()
                .put("path", path)
                .put("index", i)
                .put("kind", "origin")
                .put("message", debian ? "Debian" : "Proxmox"));
      }
    });
    return new Doc()
        .put("files", shown)
        .put("errors", List.of())
        .put("digest", digest())
        .put("infos", origins)
        .put("standard-repos", Standard.ALL.stream().map(this::standard).toList());
  }

  private Doc standard(Standard one) {
    var found = configured(one);
    return new Doc()
        .put("handle", one.handle())
        .putIfPresent("status", found == null ? null : found.get("Enabled"))
        .put("name", one.name())
        .put("description", one.description());
  }

  private @Nullable Doc configured(Standard one) {
    return files.values().stream()
        .flatMap(List::stream)
        .filter(one::is)
        .min(Comparator.comparing(source -> Objects.equals(source.get("Enabled"), 0)))
        .orElse(null);
  }

  private static List<Integer> bytes(String hex) {
    List<Integer> bytes = new ArrayList<>();
    for (byte one : java.util.HexFormat.of().parseHex(hex)) {
      bytes.add(one & 0xff);
    }
    return bytes;
  }

  private String digest() {
    return Digests.sha256(files.toString());
  }

  /** Adds a standard repository, or enables it if it already exists. */
  public void add(String handle, @Nullable String digest) {
    check(digest);
    var one = Standard.of(handle);
    var found = configured(one);
    if (found == null) {
      put(one);
    } else {
      enable(found, true);
    }
  }

  /** Enables or disables a repository, identified by file and index. */
  public void enable(String path, int index, boolean on, @Nullable String digest) {
    check(digest);
    var sources = files.get(path);
    if (sources == null) {
      throw ApiError.die("invalid path - " + path);
    }
    if (index < 0 || index >= sources.size()) {
      throw ApiError.die("invalid index - " + index);
    }
    enable(sources.get(index), on);
  }

  private void check(@Nullable String digest) {
    if (digest != null && !digest.equals(digest())) {
      throw ApiError.die(
          "detected modified configuration - file changed by other user? Try again.");
    }
  }

  /**
   * After this change, the file states explicitly whether the repository is enabled, and that
   * setting also appears among the repository's options.
   */
  private static void enable(Doc source, boolean on) {
    if (Objects.equals(source.get("Enabled"), on ? 1 : 0)) {
      return;
    }
    List<Object> options = new ArrayList<>();
    if (source.get("Options") instanceof List<?> old) {
      old.stream()
          .filter(option -> !(option instanceof Doc doc && "Enabled".equals(doc.text("Key"))))
          .forEach(options::add);
    }
    options.add(new Doc().put("Key", "Enabled").put("Values", List.of(Boolean.toString(on))));
    source.put("Options", options).put("Enabled", on ? 1 : 0);
  }
}
