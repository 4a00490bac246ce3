package pivm.simulator.inside;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import pivm.simulator.mirror.Mirror;
import pivm.simulator.state.GuestFile;
import pivm.simulator.state.Tar;

/** Simulates the script that describes or replaces a folder's files. There are no links. */
record TreeScript(GuestProcess process) {
  /**
   * @param words {@code VERB PATH …}
   */
  int run(List<String> words) {
    String base = words.get(1).substring(0, words.get(1).lastIndexOf('/'));
    byte[] input = process.read();
    if (input == null) {
      return GuestProcess.WAITS;
    }
    if (!new FileScript(process).isFolder(base + "/")) {
      return 3;
    }
    Map<String, GuestFile> files = process.guest().system().files();
    if (words.getFirst().equals("look")) {
      for (String[] line : lines(new String(input, UTF_8))) {
        String path = path(base, line[2]);
        GuestFile file = files.get(path);
        process.out(stamp(path) + " " + (file == null ? "-" : Mirror.sha256(file.bytes())) + "\n");
      }
      return 0;
    }
    Map<String, GuestFile> sent = Tar.read(input);
    var written = new HashMap<String, GuestFile>();
    for (String[] line : lines(sent.getOrDefault("plan", GuestFile.EMPTY).text())) {
      String path = path(base, line[7]);
      if (line[0].equals("file")) {
        if (!stamp(path).equals(line[3])) {
          return process.fail(
              1, path + " isn't as it was when it was compared, so nothing is written");
        }
        written.put(path, Objects.requireNonNull(sent.get(line[1])));
      }
    }
    files.putAll(written);
    return 0;
  }

  private static List<String[]> lines(String text) {
    return text.lines().map(line -> line.split(" ")).toList();
  }

  private static String path(String base, String escaped) {
    String percent =
        Pattern.compile("\\\\0(\\d{3})|[%+]")
            .matcher(escaped)
            .replaceAll(one ->
                "%%%02x"
                    .formatted(
                        one.group(1) == null
                            ? (int) one.group().charAt(0)
                            : Integer.parseInt(one.group(1), 8)));
    return base + "/" + URLDecoder.decode(percent, UTF_8);
  }

  private String stamp(String path) {
    GuestFile file = process.guest().system().files().get(path);
    if (file == null) {
      return new FileScript(process).isFolder(path) ? "41ed,4096,0,0,0,0,1" : "none";
    }
    return "%x,%d,%s,%d,%<d,1"
        .formatted(
            0x8000 | Integer.parseInt(file.mode(), 8),
            file.bytes().length,
            file.owner().replace(':', ','),
            Tar.modified(file));
  }
}
