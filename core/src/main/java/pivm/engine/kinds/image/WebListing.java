package pivm.engine.kinds.image;

import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.Checksum;
import pivm.proxmox.config.PercentEscapes;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/** Finds files on a web page: a directory listing, a page with links or a list of releases. */
public final class WebListing {
  private static final Pattern LINK =
      Pattern.compile("(?i)\\b(?:href|src)\\s*=\\s*(?:\"([^\"]*)\"|'([^']*)'|([^\\s\"'>]+))");
  private static final int MOST_LINKS = 50_000;
  private static final Pattern VERSION_FOLDER = Pattern.compile("[^/]*\\$\\{version\\}[^/]*");

  /** Returns the files on a page in their original order, without duplicates. */
  public static List<OfferedFile> files(String text, URI page) {
    List<OfferedFile> released = releases(text);
    if (released != null) {
      return released;
    }
    Map<String, OfferedFile> files = new LinkedHashMap<>();
    for (URI link : links(text, page)) {
      String name = name(link);
      if (!name.isEmpty()) {
        files.putIfAbsent(link.toString(), OfferedFile.of(name, link.toString()));
      }
    }
    return List.copyOf(files.values());
  }

  /** The web links on a page, in their original order. */
  static List<URI> links(String html, URI page) {
    var links = new ArrayList<URI>();
    Matcher found = LINK.matcher(html);
    while (found.find() && links.size() < MOST_LINKS) {
      String written = found.group(1) != null ? found.group(1) : found.group(2);
      URI link = resolved(page, written == null ? found.group(3) : written);
      if (link != null) {
        links.add(link);
      }
    }
    return links;
  }

  private static @Nullable URI resolved(URI page, String written) {
    String plain = written.strip().replace("&amp;", "&").replace("&#43;", "+").replace(" ", "%20");
    int fragment = plain.indexOf('#');
    try {
      URI link = page.resolve(fragment < 0 ? plain : plain.substring(0, fragment)).normalize();
      boolean web = "http".equals(link.getScheme()) || "https".equals(link.getScheme());
      return web && link.getHost() != null && !plain.isEmpty() ? link : null;
    } catch (IllegalArgumentException noAddress) {
      return null;
    }
  }

  /** The file name in a URL; empty for a folder. */
  public static String name(URI link) {
    String path = link.getRawPath() == null ? "" : link.getRawPath();
    String filePath = path.endsWith("/download") ? path.substring(0, path.length() - 9) : path;
    String last = PercentEscapes.decode(filePath.substring(filePath.lastIndexOf('/') + 1));
    if (link.getRawQuery() == null
        || ImageFile.contentOf(Compression.of(last).without(last)) != null) {
      return last;
    }
    for (String pair : link.getRawQuery().split("&", 50)) {
      String value = PercentEscapes.decode(pair.substring(pair.indexOf('=') + 1));
      String name = value.substring(value.lastIndexOf('/') + 1);
      if (ImageFile.contentOf(Compression.of(name).without(name)) != null) {
        return name;
      }
    }
    return last;
  }

  /**
   * The files in a JSON list of releases, as returned by GitHub's API; null if the text isn't one.
   */
  private static @Nullable List<OfferedFile> releases(String text) {
    String start = text.stripLeading();
    if (!start.startsWith("[") && !start.startsWith("{")) {
      return null;
    }
    try {
      Json all = JsonText.read(text);
      List<Json.Obj> releases = all instanceof Json.Obj one ? List.of(one) : all.objects();
      var offers = new ArrayList<OfferedFile>();
      for (Json.Obj release : releases) {
        if (!release.flag("draft") && !release.flag("prerelease")) {
          release.get("assets").objects().forEach(asset -> add(asset, offers));
        }
      }
      return offers;
    } catch (JsonText.Malformed noList) {
      return null;
    }
  }

  private static void add(Json.Obj asset, List<OfferedFile> offers) {
    String name = asset.text("name");
    String url = asset.text("browser_download_url");
    if (name != null && url != null && url.matches("https?://.+")) {
      Checksum digest = Checksum.parse(asset.text("digest", ""));
      offers.add(
          new OfferedFile(name, url, "", digest, asset.integer("size"), asset.text("updated_at")));
    }
  }

  /**
   * Returns the URLs of the collapsed sections of a GitHub page, newest first. GitHub only loads
   * these sections when a user expands them.
   */
  public static List<URI> folded(String html, URI page) {
    return links(html, page).stream()
        .filter(link -> link.getPath() != null && link.getPath().contains("/expanded_assets/"))
        .distinct()
        .toList();
  }

  /**
   * The URL of the folder that contains the version folders; null if the page's URL has no version
   * placeholder.
   */
  public static @Nullable String aboveVersions(String page) {
    Matcher folder = VERSION_FOLDER.matcher(page);
    return folder.find() ? page.substring(0, folder.start()) : null;
  }

  /** The versions that have a folder in the listing, newest first. */
  public static List<String> versions(String html, URI folder, String page) {
    Matcher place = VERSION_FOLDER.matcher(page);
    if (!place.find()) {
      return List.of();
    }
    int at = place.group().indexOf("${version}");
    var named =
        Pattern.compile(
            Pattern.quote(place.group().substring(0, at))
                + "(v?[0-9][A-Za-z0-9.+~_-]*)"
                + Pattern.quote(place.group().substring(at + "${version}".length())));
    var versions = new ArrayList<String>();
    String above = folder.getRawPath() == null ? "/" : folder.getRawPath();
    for (URI link : links(html, folder)) {
      String path = link.getRawPath() == null ? "" : link.getRawPath();
      if (path.startsWith(above) && path.length() > above.length()) {
        Matcher version =
            named.matcher(PercentEscapes.decode(path.substring(above.length()).split("/", 2)[0]));
        if (version.matches() && !versions.contains(version.group(1))) {
          versions.add(version.group(1));
        }
      }
    }
    versions.sort(VersionOrder.NEWEST_LAST.reversed());
    return List.copyOf(versions);
  }

  private WebListing() {}
}
