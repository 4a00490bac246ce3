package pivm.engine.install;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Adds {@code --yes} to scripts that an earlier version installed, because without that option PIVM
 * changes nothing when there is no terminal. The script belongs to the operator, so only lines that
 * still have their original text are changed.
 *
 * @param place the script's actual location; {@code path} is the one shown to users
 * @param text the current version of the script
 */
public record ScriptPart(Path place, String path, String text) implements InstallPart {
  private static final String YES_OPTION = " --yes";

  @Override
  public String type() {
    return "file";
  }

  @Override
  public String name() {
    return path;
  }

  @Override
  public boolean kept() {
    return true;
  }

  @Override
  public Inspection inspect() throws IOException {
    if (hasLostItsMode()) {
      return new Inspection(State.OTHER, "it isn't executable");
    }
    return !Files.exists(place) || Files.readString(place).equals(repairedText())
        ? Inspection.of(State.THERE)
        : new Inspection(
            State.OTHER,
            "it runs pivm without --yes, so nothing is changed when a timer starts it");
  }

  /** An earlier version's {@code gitops disable} left the scripts with this mode. */
  private boolean hasLostItsMode() throws IOException {
    return Files.exists(place)
        && PosixFilePermissions.toString(Files.getPosixFilePermissions(place)).equals("rw-r-----")
        && repairedText().equals(text);
  }

  private String repairedText() throws IOException {
    Map<String, String> lines = new HashMap<>();
    text.lines()
        .filter(line -> line.contains(YES_OPTION))
        .forEach(line -> lines.put(line.replace(YES_OPTION, ""), line));
    List<String> repaired = new ArrayList<>();
    for (String line : Files.readString(place).split("\n", -1)) {
      repaired.add(lines.getOrDefault(line, line));
    }
    return String.join("\n", repaired);
  }

  @Override
  public void make() throws IOException {
    FilePart.replace(
        place,
        repairedText(),
        hasLostItsMode()
            ? PosixFilePermissions.fromString("rwxr-xr-x")
            : Files.getPosixFilePermissions(place));
  }

  @Override
  public String remove() {
    return ""; // Nothing is removed here; the file is removed by the part that created it.
  }
}
