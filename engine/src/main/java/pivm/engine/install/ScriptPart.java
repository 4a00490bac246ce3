package pivm.engine.install;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
  private static final String AGREED = " --yes";

  @Override
  public String what() {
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
  public Look look() throws IOException {
    return !Files.exists(place) || Files.readString(place).equals(mended())
        ? Look.of(State.THERE)
        : new Look(
            State.OTHER,
            "it runs pivm without --yes, so nothing is changed when a timer starts it");
  }

  private String mended() throws IOException {
    Map<String, String> lines = new HashMap<>();
    text.lines()
        .filter(line -> line.contains(AGREED))
        .forEach(line -> lines.put(line.replace(AGREED, ""), line));
    List<String> mended = new ArrayList<>();
    for (String line : Files.readString(place).split("\n", -1)) {
      mended.add(lines.getOrDefault(line, line));
    }
    return String.join("\n", mended);
  }

  @Override
  public void make() throws IOException {
    FilePart.replace(place, mended(), Files.getPosixFilePermissions(place));
  }

  @Override
  public String remove() {
    return ""; // Nothing is removed here; the file is removed by the part that created it.
  }
}
