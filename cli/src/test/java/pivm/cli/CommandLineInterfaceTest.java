package pivm.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import pivm.cli.terminal.CommandEntry;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;

class CommandLineInterfaceTest {
  @TempDir Path folder;

  static Stream<CommandEntry> everyCommand() {
    return new CommandCatalogue()
        .sections().stream().flatMap(section -> section.entries().stream());
  }

  @ParameterizedTest
  @MethodSource("everyCommand")
  void everyCommandHasHelpWithExamplesOfItself(CommandEntry entry) {
    var words = new java.util.ArrayList<>(List.of(entry.name().split(" ")));
    words.add("--help");
    InProcess.Result result = InProcess.in(folder).run(words.toArray(String[]::new));

    assertThat(result.exit()).isEqualTo(ExitCode.DONE);
    assertThat(result.err()).isEmpty();
    assertThat(result.out())
        .contains("Usage: pivm " + entry.name(), "Examples:", "pivm help options");
    assertThat(result.out()).doesNotContain("%%");
    assertThat(entry.examples()).isNotEmpty();
    assertThat(entry.examples())
        .allSatisfy(example -> assertThat(example.line()).contains("pivm " + entry.name()));
  }

  @Test
  void everyCommandThatChangesSomethingTakesADryRun() {
    String readsOrServes =
        "(.* )?(list|show|look|plan|status|logs?|verify|versions|console|enter)|sim.*|demo|serve|mcp|approvals|drift|changes|why|reach|who-can|nodes|storages|backups|history|metrics|health|preflight|next-id|validate|schema|managers|config|doctor|completion|version";
    assertThat(everyCommand().map(CommandEntry::name).filter(name -> !name.matches(readsOrServes)))
        .hasSizeGreaterThan(150)
        .allSatisfy(name ->
            assertThat(
                    InProcess.in(folder)
                        .run((name + " --dry-run --no-such-option").split(" "))
                        .err())
                .contains("there is no option --no-such-option."));
  }

  @Test
  void helpListsTheOptionsThatMatterFirstAndTheOthersStillWork() {
    InProcess pivm = InProcess.in(folder);
    assertThat(pivm.run("guest", "restore", "--help").out())
        .containsSubsequence(
            "--backup=", "--as=", "--ignore-unpack-errors", "--yes", "--without-backup")
        .doesNotContain("--atomic", "--parallel");
    assertThat(pivm.run("guest", "start", "--help").out())
        .doesNotContain("--timeout", "--without-backup");
    assertThat(pivm.run("guest start 1 --timeout 9 --atomic --parallel 2 --none".split(" ")).err())
        .contains("there is no option --none");
  }

  static Stream<String> everyHelp() {
    return Stream.concat(Stream.of("", "guest", "gitops"), everyCommand().map(CommandEntry::name));
  }

  @ParameterizedTest
  @MethodSource("everyHelp")
  void inColourHelpSaysTheSame(String name) {
    String[] words = (name + " --help").strip().split(" ");
    InProcess plain = InProcess.in(folder).on(new Terminal(true, true, true, 100, false));
    InProcess coloured = InProcess.in(folder).on(new Terminal(true, true, true, 100, true));
    String out = coloured.run(words).out();

    assertThat(out.replaceAll("\u001b\\[\\d+m", "")).isEqualTo(plain.run(words).out());
    assertThat(out).doesNotContain("\u241b");
    if (everyCommand().anyMatch(entry -> entry.name().equals(name))) {
      assertThat(out).contains("Usage: \u001b[1mpivm " + name + "\u001b[0m");
    }
  }

  @Test
  void theOverviewFitsOneScreen() {
    assertThat(InProcess.in(folder).run("--help").out().lines())
        .hasSizeLessThan(24)
        .allMatch(line -> line.length() <= 80)
        .anyMatch(line -> line.contains("pivm help all"));
  }

  @ParameterizedTest
  @MethodSource("everyCommand")
  void everyCommandIsFoundWithoutLoadingTheOthersFirst(CommandEntry entry) {
    assertThat(new CommandCatalogue().entry(entry.name()).summary()).isEqualTo(entry.summary());
  }

  @Test
  void theFullListNamesEveryCommand() {
    String out = InProcess.in(folder).run("help", "all").out();

    assertThat(everyCommand())
        .allSatisfy(entry ->
            assertThat(out)
                .containsPattern(
                    "(?m)^  " + entry.name().replace(" ", " (?: +(?:\\w+, )*)?") + "\\b"));
    assertThat(out).containsOnlyOnce("backup-job").containsOnlyOnce("sdn-zone");
  }

  @Test
  void anUnknownCommandNamesTheNearest() {
    InProcess.Result result = InProcess.in(folder).run("versoin");

    assertThat(result.exit()).isEqualTo(ExitCode.WRONG_USAGE);
    assertThat(result.out()).isEmpty();
    assertThat(result.err()).contains("There is no command versoin; did you mean version?");
    assertThat(InProcess.in(folder).run("guets", "list").err())
        .contains("did you mean guest list?");
    assertThat(InProcess.in(folder).run("guest", "lits").err())
        .contains("There is no command guest lits; did you mean guest list?");
  }

  @Test
  void anUnknownOptionNamesTheNearest() {
    InProcess.Result result = InProcess.in(folder).run("config", "--endpiont", "x");

    assertThat(result.exit()).isEqualTo(ExitCode.WRONG_USAGE);
    assertThat(result.err()).contains("no option --endpiont; did you mean --endpoint?\n");
  }

  @Test
  void tooFewAndTooManyWordsAreRefused() {
    assertThat(InProcess.in(folder).run("completion").err()).contains("SHELL is missing");
    assertThat(InProcess.in(folder).run("completion", "bash", "zsh").err())
        .contains("too many arguments: zsh");
  }

  @Test
  void optionsMayStandBeforeTheCommand() {
    assertThat(InProcess.in(folder).run("--output", "json", "version").out())
        .startsWith("{\"pivm\"");
    assertThat(InProcess.in(folder).run("--json", "version").out()).startsWith("{\"pivm\"");
  }

  @Test
  void aStackTraceIsShownOnlyWhenAskedFor() {
    assertThat(InProcess.in(folder).run("version", "--output", "xml").err())
        .contains("it must be table, json or markdown")
        .doesNotContain("\tat ");
    assertThat(InProcess.in(folder).run("version", "--output", "xml", "--debug").err())
        .contains("\tat ");
  }

  @Test
  void coloursAreOnlyUsedOnATerminalThatWantsThem() {
    var terminal = new Terminal(true, true, true, 80, true);
    var plain = new Terminal(true, true, true, 80, false);

    assertThat(InProcess.in(folder).on(terminal).run("config").out()).contains("\u001b[");
    assertThat(InProcess.in(folder).on(plain).run("config").out()).doesNotContain("\u001b");
    assertThat(InProcess.in(folder).run("config").out()).doesNotContain("\u001b");
    assertThat(Terminal.of("012", "80", Map.of("NO_COLOR", "1")).colour()).isFalse();
    assertThat(Terminal.of("012", "80", Map.of()).colour()).isTrue();
  }

  @Test
  void aTableFitsTheTerminalAndCutsNothing() throws Exception {
    Files.writeString(
        folder.resolve("variables.json"),
        "{\"rails\": {\"backupStorage\": \"a-storage-with-a-long-name\"}}");
    String out =
        InProcess.in(folder).on(new Terminal(false, true, true, 60, false)).run("config").out();

    assertThat(out.lines()).allSatisfy(line -> assertThat(line.length()).isLessThanOrEqualTo(60));
    assertThat(out).contains("a-storage-").contains("name");
  }

  @Test
  void aSettingStaysOnOneLineOfATerminal() {
    String fingerprint = "AB:CD:".repeat(15) + "AB:CD";
    InProcess pivm = InProcess.in(folder).with(Map.of("PIVM_FINGERPRINT", fingerprint));
    assertThat(pivm.onScreen().run("config", "proxmox").out())
        .containsPattern("proxmox\\.fingerprint +AB:CD:AB:CD:…AB:CD +environment")
        .doesNotContainPattern("(?m)^ ");
    assertThat(pivm.run("config", "proxmox").out()).contains(fingerprint);
  }

  @Test
  void aTokenIsNeverShown() {
    InProcess here = InProcess.in(folder).with(Map.of("PIVM_TOKEN", "root@pam!a=canary-7"));
    for (String[] line :
        List.of(
            new String[] {"config"},
            new String[] {"config", "--json", "--debug"},
            new String[] {"config", "--token", "root@pam!a=canary-7"},
            new String[] {"config", "nonsense", "--debug"})) {
      InProcess.Result result = here.run(line);
      assertThat(result.out() + result.err()).doesNotContain("canary-7");
    }
  }

  @Test
  void ofSeveralEndsTheGravestIsTold() {
    assertThat(ExitCode.of(List.of(ExitCode.DONE, ExitCode.BLOCKED, ExitCode.PARTLY_DONE)))
        .isEqualTo(ExitCode.BLOCKED);
    assertThat(ExitCode.of(List.of(ExitCode.FAILED, ExitCode.UNREACHABLE)))
        .isEqualTo(ExitCode.UNREACHABLE);
    assertThat(ExitCode.of(List.of(ExitCode.DIFFERENCES, ExitCode.DONE)))
        .isEqualTo(ExitCode.DIFFERENCES);
    assertThat(ExitCode.of(List.of())).isEqualTo(ExitCode.DONE);
  }

  @Test
  void completionKnowsEveryCommand() {
    String script = InProcess.in(folder).run("completion", "bash").out();

    assertThat(everyCommand())
        .allSatisfy(entry -> assertThat(script).contains(entry.name().split(" ")[0]));
  }

  @Test
  void textThatWasNotDecodedIsRefused() {
    assertThat(InProcess.in(folder).run("guest", "set", "100", "description=B\ufffdro").err())
        .contains("isn't valid text");
  }

  @Test
  void schemasOnlyUsePatternsThatEditorsUnderstand() {
    for (ResourceKind<?> kind : ResourceKinds.ALL) {
      assertThat(InProcess.in(folder).run("schema", kind.format().schemaName()).out())
          .contains("\"type\"")
          .doesNotContainPattern("\\\\\\\\[pPAzZhRQ]|\\(\\?[a-z>]|[*+?}]\\+");
    }
  }
}
