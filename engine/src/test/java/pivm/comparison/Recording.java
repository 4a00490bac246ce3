package pivm.comparison;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * What a cluster answered to one sequence.
 *
 * @param name the seed and the topic, such as {@code 1003-vm-life}
 * @param disturbed true if a timeout or a lost connection ended the sequence early
 */
record Recording(String name, Layout layout, List<Exchange> exchanges, boolean disturbed) {

  void write(Path folder) throws IOException {
    Json form =
        Json.object()
            .put("layout", layout.form())
            .put("disturbed", disturbed)
            .put("exchanges", Json.array(exchanges.stream().map(Exchange::form).toList()))
            .build();
    Files.writeString(
        Files.createDirectories(folder).resolve(name + ".json"), JsonText.write(form));
  }

  static List<Recording> readAll(Path folder) throws IOException {
    List<Recording> all = new ArrayList<>();
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.filter(one -> one.toString().endsWith(".json")).sorted().toList()) {
        Json.Obj form = JsonText.read(Files.readString(file)).asObject();
        all.add(
            new Recording(
                String.valueOf(file.getFileName()).replace(".json", ""),
                new Layout(form.get("layout").asObject()),
                form.get("exchanges").objects().stream().map(Exchange::of).toList(),
                form.flag("disturbed")));
      }
    }
    return all;
  }
}
