package pivm.simulator.inside;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import pivm.simulator.state.Applications;
import pivm.simulator.state.FileSystem;

/** The programs for a guest's services and file systems. */
record SystemTools(GuestProcess process) {
  private static final int INACTIVE = 3;
  private static final int NO_UNIT = 5;

  /**
   * @param words without options
   */
  int systemctl(List<String> words) {
    if (words.size() != 2 || !words.getFirst().matches("start|stop|restart|is-active")) {
      return process.fail(
          1, "The simulator only knows systemctl start|stop|restart|is-active UNIT.");
    }
    String verb = words.getFirst();
    String service = words.getLast().replaceFirst("\\.service$", "");
    Applications all = process.guest().system().applications();
    if (verb.equals("is-active")) {
      String state = all.state(service);
      process.out(state + "\n");
      return state.equals("active") ? 0 : INACTIVE;
    }
    if (!all.has(service)) {
      return process.fail(
          NO_UNIT,
          "Failed to %s %s.service: Unit %2$s.service not found.".formatted(verb, service));
    }
    if (verb.equals("stop")) {
      all.stop(service);
    } else if (!all.start(service)) {
      return process.fail(
          1,
          "Job for "
              + service
              + ".service failed because the control process exited with error code.");
    }
    return 0;
  }

  /** Always prints sizes as {@code df -h} does. */
  int df(List<String> paths) {
    List<FileSystem> all =
        Stream.concat(
                Stream.of(FileSystem.root(process.guest())),
                FileSystem.further(process.guest()).stream())
            .toList();
    String row = "%-14s %5s %5s %5s %4s %s\n";
    process.out(row.formatted("Filesystem", "Size", "Used", "Avail", "Use%", "Mounted on"));
    for (FileSystem one :
        paths.isEmpty() ? all : paths.stream().map(path -> at(path, all)).toList()) {
      process.out(
          row.formatted(
              "/dev/" + (one.disk().isEmpty() ? "sda1" : one.disk()),
              size(one.size()),
              size(one.used()),
              size(one.size() - one.used()),
              Math.ceilDiv(100 * one.used(), Math.max(1, one.size())) + "%",
              one.path()));
    }
    return 0;
  }

  private static FileSystem at(String path, List<FileSystem> all) {
    return all.stream()
        .filter(
            one -> (Programs.absolute(path) + "/").startsWith(one.path().replaceFirst("/?$", "/")))
        .reduce((one, other) -> other.path().length() > one.path().length() ? other : one)
        .orElseThrow();
  }

  private static String size(long bytes) {
    int unit = (63 - Long.numberOfLeadingZeros(bytes | 1)) / 10;
    double value = (double) bytes / (1L << (10 * unit));
    return unit == 0
        ? Long.toString(bytes)
        : String.format(
            Locale.ROOT, value < 10 ? "%.1f%c" : "%.0f%c", value, "KMGTPE".charAt(unit - 1));
  }
}
