package pivm.engine.run.workers.image;

import java.net.URI;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.image.ChecksumList;
import pivm.engine.kinds.image.NamePattern;
import pivm.engine.kinds.image.OfferedFile;
import pivm.engine.kinds.image.WebAddresses;
import pivm.engine.kinds.image.WebListing;
import pivm.engine.model.manifest.Checksum;
import pivm.engine.text.UserText;

/** Finds files on the web. */
final class SourceReader {
  /**
   * The maximum number of version folders to search for a matching file, starting with the newest.
   */
  private static final int FOLDERS = 5;

  private final WebClient web;

  SourceReader(WebClient web) {
    this.web = web;
  }

  /**
   * The latest matching file.
   *
   * @param listed all files on the same page
   */
  private record Found(OfferedFile newest, List<OfferedFile> listed) {}

  /**
   * Finds the latest matching file on a page. The result includes the file's checksum if one is
   * published alongside the file.
   *
   * @param page may contain {@code ${version}} as a folder
   * @param given the checksum in the manifest; null if not set
   * @param checksumUrl the checksum list to use; null to search for one
   * @throws WebException if the page can't be loaded or no file matches
   */
  OfferedFile newest(
      String page, String pattern, @Nullable Checksum given, @Nullable String checksumUrl)
      throws WebException, InterruptedException {
    NamePattern names = NamePattern.of(pattern);
    String above = WebListing.aboveVersions(page);
    Found found = above == null ? onPage(page, names) : inFolders(page, above, names);
    if (found == null) {
      throw new WebException(
          WebAddresses.shown(page) + " has no file matching " + pattern, true, null);
    }
    OfferedFile newest = given == null ? found.newest() : found.newest().withChecksum(given);
    if (newest.checksum() != null) {
      return newest;
    }
    return newest.withChecksum(checksum(newest, checksumUrl, found.listed()));
  }

  private @Nullable Found onPage(String address, NamePattern names)
      throws WebException, InterruptedException {
    WebClient.Page page = web.page(parsed(address));
    List<OfferedFile> files = WebListing.files(page.text(), page.address());
    OfferedFile newest = names.newest(files);
    if (newest != null) {
      return new Found(newest, files);
    }
    for (URI folded :
        WebListing.folded(page.text(), page.address()).stream().limit(FOLDERS).toList()) {
      WebClient.Page part = web.page(folded);
      List<OfferedFile> assets = WebListing.files(part.text(), part.address());
      newest = names.newest(assets);
      if (newest != null) {
        return new Found(newest, assets);
      }
    }
    return null;
  }

  private @Nullable Found inFolders(String page, String above, NamePattern names)
      throws WebException, InterruptedException {
    WebClient.Page list = web.page(parsed(above));
    List<String> versions = WebListing.versions(list.text(), list.address(), page);
    for (String version : versions.stream().limit(FOLDERS).toList()) {
      try {
        Found found = onPage(page.replace("${version}", version), names);
        if (found != null) {
          OfferedFile newest = found.newest();
          boolean unnamed = newest.version().isEmpty();
          return new Found(unnamed ? newest.withVersion(version) : newest, found.listed());
        }
      } catch (WebException incomplete) {
        // The latest folder may still be incomplete, so an older one is tried. There is no point in
        // trying another folder if the server is unreachable.
        if (!incomplete.lasting()) {
          throw incomplete;
        }
      }
    }
    return null;
  }

  /**
   * Finds a file's checksum.
   *
   * @param checksumUrl the checksum list to use; null to search next to the file
   * @param listed the files in the same folder; null if not known
   * @return null if no checksum is published
   * @throws WebException if the given list can't be loaded or doesn't contain the file
   */
  @Nullable Checksum checksum(
      OfferedFile file, @Nullable String checksumUrl, @Nullable List<OfferedFile> listed)
      throws WebException, InterruptedException {
    if (checksumUrl != null) {
      WebClient.Page page = web.page(parsed(checksumUrl));
      Checksum checksum =
          ChecksumList.find(page.text(), file.name(), WebListing.name(page.address()));
      if (checksum == null) {
        throw noChecksum(page, file);
      }
      return checksum;
    }
    URI address = parsed(file.address());
    Checksum guessed =
        firstChecksum(ChecksumList.candidateUrls(address, listed), listed != null, file);
    if (guessed != null || listed != null) {
      return guessed;
    }
    // Uses the directory listing, if the server provides one, to find the checksum lists.
    WebClient.Page folder;
    try {
      folder = web.page(address.resolve("."));
    } catch (WebException silent) {
      return null;
    }
    return firstChecksum(
        ChecksumList.candidateUrls(address, WebListing.files(folder.text(), folder.address())),
        true,
        file);
  }

  /**
   * Returns the checksum from the first list that contains the file; null if not found.
   *
   * @param exist true if a page has named these lists, false if their names are guesses
   * @throws WebException if a list that may have the checksum can't be loaded or understood
   */
  private @Nullable Checksum firstChecksum(List<URI> lists, boolean exist, OfferedFile file)
      throws WebException, InterruptedException {
    WebClient.Page unclear = null;
    for (URI list : lists) {
      try {
        WebClient.Page page = web.page(list);
        Checksum checksum = ChecksumList.find(page.text(), file.name(), WebListing.name(list));
        if (checksum != null) {
          return checksum;
        }
        if (unclear == null
            && ChecksumList.isUnclear(page.text(), file.name(), WebListing.name(list))) {
          unclear = page;
        }
      } catch (WebException absent) {
        if (!absent.lasting()) {
          if (exist) {
            throw absent;
          }
          break;
        }
      }
    }
    if (unclear != null) {
      throw noChecksum(unclear, file);
    }
    return null;
  }

  private static WebException noChecksum(WebClient.Page list, OfferedFile file) {
    return new WebException(
        WebAddresses.shown(list.address().toString())
            + (list.text().indexOf(0) < 0
                ? " has no checksum for " + file.name() + " in the form HEX NAME; mend it"
                : UserText.NOT_TEXT)
            + ", or declare the image's checksum",
        true,
        null);
  }

  /**
   * Adds the size and the ETag or date reported by the server.
   *
   * @throws WebException if the request fails, or if an HTTPS URL redirects to an unencrypted one
   *     and no checksum is known, since a modified file would not be detected
   */
  OfferedFile described(OfferedFile file) throws WebException, InterruptedException {
    URI address = parsed(file.address());
    WebClient.Head head = web.head(address);
    if (file.checksum() == null && WebAddresses.losesEncryption(address, head.address())) {
      throw WebClient.unencrypted(address);
    }
    Long size = file.size() == null ? head.length() : file.size();
    return file.withContent(size, file.mark() == null ? head.mark() : file.mark());
  }

  private static URI parsed(String address) throws WebException {
    URI parsed = WebAddresses.parse(address);
    if (parsed == null) {
      throw new WebException(WebAddresses.shown(address) + " is not a web address", true, null);
    }
    return parsed;
  }
}
