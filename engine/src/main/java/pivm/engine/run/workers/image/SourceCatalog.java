package pivm.engine.run.workers.image;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.image.ImageFile;
import pivm.engine.kinds.image.ImageObservation;
import pivm.engine.kinds.image.NamePattern;
import pivm.engine.kinds.image.OfferedFile;
import pivm.engine.kinds.image.WebAddresses;
import pivm.engine.kinds.image.WebListing;
import pivm.engine.model.manifest.Checksum;
import pivm.engine.model.manifest.DesiredImage;
import pivm.engine.model.manifest.ImageSource;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/** Asks an image source, whatever its type, which files it offers. */
final class SourceCatalog {
  private final SourceReader web;
  private final LocalImages files;
  private final Proxmox proxmox;
  private final Known known;
  private final @Nullable String node;
  private final Map<String, List<Json.Obj>> lists = new ConcurrentHashMap<>();

  /**
   * Provides information about stored files. This information can save a request to the file's
   * source.
   */
  interface Known {
    /**
     * True if the file is on every storage where it is declared, and its source doesn't have to be
     * queried.
     */
    boolean settled(DesiredImage image, OfferedFile offer);
  }

  /**
   * @param node the node to query for Proxmox's template list and registries; null if all are
   *     offline
   */
  SourceCatalog(
      SourceReader web, LocalImages files, Proxmox proxmox, @Nullable String node, Known known) {
    this.web = web;
    this.files = files;
    this.proxmox = proxmox;
    this.node = node;
    this.known = known;
  }

  ImageObservation.Source ask(DesiredImage image) {
    try {
      return new ImageObservation.Source.Offers(offer(image));
    } catch (WebException silent) {
      return new ImageObservation.Source.Unavailable(String.valueOf(silent.getMessage()));
    } catch (ProxmoxException | ImageFile.InvalidNameException refused) {
      return new ImageObservation.Source.Unavailable(String.valueOf(refused.getMessage()));
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
      return new ImageObservation.Source.Unavailable("the run is ending");
    }
  }

  private OfferedFile offer(DesiredImage image) throws WebException, InterruptedException {
    return switch (image.source()) {
      case ImageSource.Address(String url) -> address(image, url);
      case ImageSource.Local local -> {
        OfferedFile offer = named(image, local.name(), ImageSource.Local.PREFIX + local.path());
        yield image.checksum() != null && known.settled(image, offer)
            ? offer
            : files.described(local, offer);
      }
      case ImageSource.Page(String page, String pattern) -> {
        OfferedFile newest = web.newest(page, pattern, image.checksum(), image.checksumUrl());
        yield known.settled(image, newest) ? newest : web.described(newest);
      }
      case ImageSource.Template(String name) -> template(name, null);
      case ImageSource.Templates(String pattern) -> template(null, NamePattern.of(pattern));
      case ImageSource.Oci(String reference) -> oci(reference);
      case ImageSource.OciTags(String repository, String pattern) -> tags(repository, pattern);
    };
  }

  private static OfferedFile named(DesiredImage image, String name, String address) {
    return OfferedFile.of(name, address)
        .withVersion(image.version() == null ? NamePattern.of(".*").version(name) : image.version())
        .withChecksum(image.checksum());
  }

  private OfferedFile address(DesiredImage image, String url)
      throws WebException, InterruptedException {
    URI parsed = WebAddresses.parse(url);
    if (parsed == null) {
      throw new WebException(WebAddresses.shown(url) + " is not a web address", true, null);
    }
    OfferedFile offer = named(image, WebListing.name(parsed), url);
    if (known.settled(image, offer)) {
      return offer;
    }
    OfferedFile known =
        image.checksum() != null
            ? offer
            : offer.withChecksum(web.checksum(offer, image.checksumUrl(), null));
    return web.described(known);
  }

  private OfferedFile template(@Nullable String name, @Nullable NamePattern pattern)
      throws WebException {
    List<OfferedFile> offers = new ArrayList<>();
    for (Json.Obj entry : list("/nodes/" + online() + "/aplinfo")) {
      String file = entry.text("template", "");
      Checksum checksum = Checksum.ofDigits(entry.text("sha512sum", "-"));
      offers.add(
          OfferedFile.of(file, file).withVersion(entry.text("version", "")).withChecksum(checksum));
    }
    OfferedFile found =
        pattern != null
            ? pattern.newest(offers)
            : offers.stream().filter(one -> one.name().equals(name)).findFirst().orElse(null);
    if (found == null) {
      throw new WebException(
          "Proxmox's list has no template "
              + (name == null ? "that fits" : name)
              + "; refresh it with: pveam update",
          true,
          null);
    }
    return found;
  }

  private static OfferedFile oci(String reference) {
    int colon = reference.lastIndexOf(':');
    String stem = reference.substring(reference.lastIndexOf('/') + 1, colon);
    String tag = reference.substring(colon + 1);
    return OfferedFile.of(stem + "_" + tag + ".tar", reference).withVersion(tag);
  }

  private OfferedFile tags(String repository, String pattern) throws WebException {
    ApiCall call =
        ApiCall.get("/nodes/" + online() + "/query-oci-repo-tags").with("reference", repository);
    List<OfferedFile> offers =
        proxmox.call(call).elements().stream()
            .map(tag -> OfferedFile.of(String.valueOf(tag.asText()), String.valueOf(tag.asText())))
            .toList();
    OfferedFile newest = NamePattern.of(pattern).newest(offers);
    if (newest == null) {
      throw new WebException(repository + " has no tag matching " + pattern, true, null);
    }
    return oci(repository + ":" + newest.name());
  }

  private String online() throws WebException {
    if (node == null) {
      throw new WebException("no node is online", false, null);
    }
    return node;
  }

  private List<Json.Obj> list(String path) {
    return lists.computeIfAbsent(path, asked -> proxmox.call(ApiCall.get(asked)).objects());
  }
}
