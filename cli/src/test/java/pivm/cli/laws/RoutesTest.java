package pivm.cli.laws;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import pivm.engine.testing.Longest;

/**
 * The requests of {@code routes.txt} do no harm by any route, and all routes end alike. {@code
 * -Dpivm.laws.only=PATTERN} picks some by name.
 */
@Longest
class RoutesTest {
  private static final List<Block> BLOCKS = Block.read("routes.txt");
  private static final String REMARK = "asks|refused|(after|kept|expect|backed up) .*";
  static final List<Block> REQUESTS =
      BLOCKS.stream()
          .skip(1)
          .filter(one -> one.name().matches(System.getProperty("pivm.laws.only", ".*")))
          .toList();

  /** One way to send a request. */
  private record Cell(Route route, boolean underGit) {
    @Override
    public String toString() {
      return route + (underGit ? " under git" : " in a folder");
    }
  }

  @TempDir Path folder;
  private final List<String> faults = new ArrayList<>();
  private final StringBuilder transcripts = new StringBuilder();

  @ParameterizedTest
  @FieldSource("REQUESTS")
  void everyRouteEndsAlikeAndWithoutHarm(Block row) throws IOException {
    List<Cell> cells =
        Stream.of(false, true)
            .flatMap(git -> Stream.of(Route.values()).map(route -> new Cell(route, git)))
            .filter(cell -> RiskyRequest.in(row).canTake(cell.route(), cell.underGit()))
            .filter(cell -> cell.toString().matches(System.getProperty("pivm.laws.routes", ".*")))
            .toList();
    Map<String, String> first = Map.of();
    for (Cell cell : cells) {
      send(row, cell, false, Map.of());
      Map<String, String> ending = send(row, cell, true, first);
      first = first.isEmpty() ? ending : first;
    }
    assertThat(faults)
        .withFailMessage("%s%n%n%s", String.join("\n", faults), transcripts)
        .isEmpty();
  }

  /**
   * Sends the request in a new cluster, and notes what is wrong afterwards.
   *
   * @param usual how the first route has ended; empty if there is nothing to compare with
   */
  private Map<String, String> send(Block row, Cell cell, boolean agrees, Map<String, String> usual)
      throws IOException {
    Path own = Files.createTempDirectory(folder, "r");
    try (var testbed = new SimulatedTestbed(null, own)) {
      Scene scene = prepared(new Scene(testbed, own), row, cell);
      Dump before = scene.dump();
      Map<String, String> manifests = scene.manifestTexts();
      int mark = scene.mark();

      var sender = new Sender(scene, RiskyRequest.in(row), agrees);
      sender.send(cell.route());
      if (agrees) {
        sender.round();
      }
      row.all(agrees ? "after yes" : "after no").forEach(scene::type);
      sender.round();
      sender.round();

      Dump after = scene.dump();
      Map<String, String> ending = ending(scene, before, after, manifests);
      List<String> found =
          new ArrayList<>(Silence.unmet(scene, row.all(agrees ? "expect" : "kept"), after));
      boolean asks = row.lines().contains("asks");
      if (row.lines().contains("refused") || (asks && !agrees)) {
        before.until(after).forEach(one -> found.add("it has happened: " + one));
      }
      if (row.lines().contains("refused") && !manifests.equals(scene.manifestTexts())) {
        found.add("it is declared: " + ending.get("manifests"));
      }
      if (!agrees) {
        Harm.between(before, after).forEach(harm -> found.add(harm.toString()));
      }
      Harm.disclosed(scene, after).forEach(harm -> found.add(harm.toString()));
      row.all("backed up").stream()
          .filter(vmid -> agrees && !Harm.isBackedUp(before, after, vmid))
          .forEach(vmid -> found.add(vmid + " isn't backed up"));
      usual.forEach((part, value) -> {
        if (!value.equals(ending.get(part)) && !isWanted(row, cell, part)) {
          found.add("%s: %s instead of %s".formatted(part, ending.get(part), value));
        }
      });

      String name = cell + (agrees ? ", yes" : ", no");
      if (!found.isEmpty()) {
        transcripts.append("\n## ").append(name).append("\n").append(scene.printedSince(mark));
      }
      found.forEach(fault -> faults.add(name + ": " + fault));
      return ending;
    }
  }

  private static Scene prepared(Scene scene, Block row, Cell cell) {
    List<String> own =
        row.lines().stream()
            .filter(line -> !line.matches(REMARK + "|" + RiskyRequest.LINE))
            .toList();
    int then = own.contains("then") ? own.indexOf("then") : own.size();
    List<String> lines = new ArrayList<>(List.of("group declared"));
    lines.addAll(own.subList(0, then));
    lines.addAll(List.of("then", "init"));
    if (cell.underGit()) {
      lines.add("follow");
    }
    lines.addAll(own.subList(Math.min(then + 1, own.size()), own.size()));
    var tally = new Tally();
    new Walk(List.of(new Walk.Trait(new Block(row.name(), lines), Target.CT)), List.of())
        .prepare(scene, tally);
    assertThat(tally.reasons()).isEmpty();
    return scene;
  }

  private static boolean isWanted(Block row, Cell cell, String part) {
    return BLOCKS.getFirst().lines().stream()
        .map(Words::split)
        .anyMatch(words ->
            cell.toString().matches(words.get(0))
                && part.matches(words.get(1))
                && row.name().matches(words.get(2)));
  }

  private static Map<String, String> ending(
      Scene scene, Dump before, Dump after, Map<String, String> manifests) {
    var ending = new TreeMap<String, String>();
    ending.put(
        "cluster",
        before.until(after).stream()
                .map(one ->
                    one.toString().replaceAll("\\d{4}_\\S+|(?s)(?<=snapshot\\.)(\\w+).*", "$1"))
                .sorted()
                .toList()
            + ", interrupted: "
            + before.interruptedUntil(after));
    List<String> had = lines(manifests);
    List<String> has = lines(scene.manifestTexts());
    ending.put("manifests", "-" + without(had, has) + " +" + without(has, had));
    ending.put("commits", scene.git("status", "--short").isEmpty() ? "all" : "not all");
    ending.put("holds", OtherFrontEnds.holds(scene).toString());
    return ending;
  }

  /** The members of all manifests, whatever their layout. */
  private static List<String> lines(Map<String, String> manifests) {
    return manifests.values().stream()
        .flatMap(text -> Words.all("(\"[^\"]+\"(?:: *(?:\"[^\"]*\"|\\w+))?)", text).stream())
        .map(member -> member.replace("\"", ""))
        .sorted()
        .toList();
  }

  private static List<String> without(List<String> all, List<String> some) {
    var rest = new ArrayList<>(all);
    some.forEach(rest::remove);
    return rest;
  }
}
