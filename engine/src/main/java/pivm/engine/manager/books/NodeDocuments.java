package pivm.engine.manager.books;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.manager.connection.SshNodes;
import pivm.engine.store.Documents;
import pivm.engine.store.StoreUnavailable;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * The documents that the nodes share, over ssh. One command reads them all, so an instance serves
 * one operation.
 */
final class NodeDocuments implements Documents {
  private static final String IN_DATABASE = "in-database";
  private static final int ATTEMPTS = 10;

  private final SshNodes ssh;
  private @Nullable Map<String, List<String>> files;

  NodeDocuments(SshNodes ssh) {
    this.ssh = ssh;
  }

  /** Returns the name, the checksum and the encoded text of each file, by name. */
  private Map<String, List<String>> files() {
    if (files == null) {
      files =
          run(null, "read", StoredHolds.HOLDS, StoredHolds.POLICY, GitSource.DOCUMENT, IN_DATABASE)
              .lines()
              .map(line -> List.of(line.split(" ", -1)))
              .collect(Collectors.toMap(List::getFirst, words -> words));
    }
    return files;
  }

  /** Once the nodes use a database, their files are outdated. */
  private boolean areRetired() {
    return files().containsKey(IN_DATABASE);
  }

  @Override
  public Json read(String document) {
    List<String> file = files().get(document);
    if (file == null || areRetired()) {
      return Json.Null.NULL;
    }
    if (file.getLast().isEmpty()) {
      throw StoredHolds.damaged(this, document, "it is empty");
    }
    try {
      return JsonText.read(Base64.getDecoder().decode(file.getLast()));
    } catch (JsonText.Malformed wrong) {
      throw StoredHolds.damaged(this, document, wrong.getMessage());
    }
  }

  @Override
  public void change(String document, UnaryOperator<Json> change) {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      Json before = read(document);
      Json after = change.apply(before);
      if (after.equals(before) || areRetired()) {
        return;
      }
      List<String> file = files().get(document);
      files = null;
      String text =
          Base64.getEncoder()
              .encodeToString((JsonText.write(after) + "\n").getBytes(StandardCharsets.UTF_8));
      if (run(text + "\n", "put", document, file == null ? "none" : file.get(1))
          .contains("written")) {
        return;
      }
    }
    throw new StoreUnavailable("others keep changing " + place(document));
  }

  /**
   * Removes the documents that say nothing, unless somebody changes them meanwhile.
   *
   * @return the places of the others
   */
  List<String> removeEmpty() {
    List<String> kept = new ArrayList<>();
    for (String document : List.of(StoredHolds.HOLDS, StoredHolds.POLICY)) {
      List<String> file = files().get(document);
      if (file != null
          && Set.of("[]", "{\"stopped\":false}").contains(JsonText.write(read(document)))) {
        run("\n", "put", document, file.get(1));
      } else if (file != null) {
        kept.add(place(document));
      }
    }
    return kept;
  }

  @Override
  public String place(String document) {
    return "/etc/pve/priv/pivm/" + document + ".json on the nodes";
  }

  private String run(@Nullable String input, String... arguments) {
    try (InputStream script =
        Objects.requireNonNull(NodeDocuments.class.getResourceAsStream("books.sh"))) {
      var command =
          new ArrayList<>(
              List.of(
                  "sh",
                  "-c",
                  new String(script.readAllBytes(), StandardCharsets.UTF_8),
                  "pivm-books"));
      command.addAll(List.of(arguments));
      return ssh.output(command, input);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed.getMessage(), failed);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new StoreUnavailable("the command was interrupted");
    }
  }
}
