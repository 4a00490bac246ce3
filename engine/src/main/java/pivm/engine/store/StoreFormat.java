package pivm.engine.store;

import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.proxmox.json.Json;

/** The number that says in which shape a store's data is. Formats 1 to 3 stored no number. */
public final class StoreFormat {
  public static final int CURRENT = 4;

  /** Has the number of the documents that managers share. */
  public static final String DOCUMENT = "format";

  /** Has the number of {@link Store#local}, since each machine is upgraded by itself. */
  public static final String LOCAL = "local/format";

  private StoreFormat() {}

  /**
   * @param place says where the document is kept
   * @throws PivmException if a newer PIVM has written the data
   */
  public static boolean isCurrent(Json document, String place) {
    long format = document.asObject().integer("format", 0);
    if (format > CURRENT) {
      throw new PivmException(
          ExitCode.FAILED,
          "A newer PIVM has stored this cluster's records in format %d, and this one only knows formats up to %d. Nothing was changed."
              .formatted(format, CURRENT),
          "Upgrade PIVM on this machine. The format is named in " + place + ".");
    }
    return format == CURRENT;
  }

  /** Records that data is in the current format, unless a newer PIVM was faster. */
  public static void mark(Documents documents, String name) {
    documents.change(
        name,
        before ->
            isCurrent(before, documents.place(name))
                ? before
                : Json.object().put("format", CURRENT).build());
  }
}
