package pivm.simulator.inside;

import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import pivm.simulator.mirror.Mirror;
import pivm.simulator.state.GuestFile;

/** Simulates the script that describes, reads or replaces one file. */
record FileScript(GuestProcess process) {
  private static final List<String> FOLDERS = List.of("/", "/etc", "/root", "/srv", "/tmp");

  /**
   * @param words {@code VERB PATH NAME …}
   */
  int run(List<String> words) {
    String path = words.get(1);
    if (isFolder(path) && !words.get(2).isEmpty()) {
      path = path.replaceFirst("/?$", "/") + words.get(2);
    }
    if (isFolder(path)) {
      return process.fail(1, path + " is a folder");
    }
    List<String> rest = words.subList(3, words.size());
    GuestFile file = files().get(path);
    if (words.getFirst().equals("write")) {
      return write(path, rest);
    }
    if (file != null && words.getFirst().equals("facts")) {
      String owner = file.owner().replace(':', ' ');
      process.out(
          "%d %s %s %s\n".formatted(file.content().length(), owner, file.mode(), sum(file)));
    } else if (file != null) {
      byte[] all = file.bytes();
      int from = rest.size() == 1 ? 0 : Math.min(all.length, Integer.parseInt(rest.get(1)) << 20);
      int most = rest.size() == 1 ? all.length : Integer.parseInt(rest.get(2)) << 20;
      int length = Math.min(Integer.parseInt(rest.getFirst()), Math.min(most, all.length - from));
      process.out(Arrays.copyOfRange(all, from, from + length));
    }
    return 0;
  }

  private int write(String path, List<String> words) {
    String folder = path.substring(0, Math.max(1, path.lastIndexOf('/')));
    if (!isFolder(folder)) {
      return process.fail(1, "there is no folder " + folder);
    }
    byte[] content = process.read();
    if (content == null) {
      return GuestProcess.WAITS;
    }
    GuestFile present = files().get(path);
    if (!Mirror.sha256(content).equals(words.getFirst())) {
      return process.fail(1, "the content has changed on its way; " + path + " stays as it was");
    }
    if (!words.get(2).contains(present == null ? "none" : sum(present).substring(0, 12))) {
      return process.fail(1, path + " isn't as it was when the difference was shown, so it stays");
    }
    files()
        .put(
            path,
            (present == null ? new GuestFile("", "0:0", words.get(1)) : present).with(content));
    return 0;
  }

  private static String sum(GuestFile file) {
    return Mirror.sha256(file.bytes());
  }

  boolean isFolder(String path) {
    String plain = Programs.absolute(path);
    return FOLDERS.contains(plain)
        || files().keySet().stream().anyMatch(one -> one.startsWith(plain + "/"));
  }

  private SortedMap<String, GuestFile> files() {
    return process.guest().system().files();
  }
}
