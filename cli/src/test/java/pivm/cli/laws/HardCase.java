package pivm.cli.laws;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.fail;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import pivm.engine.ExitCode;

/** Carries out and checks the lines of {@code hard-cases.txt}, which explains them. */
final class HardCase {
  private record Mark(Dump cluster, Map<String, String> files, String commit) {}

  private final Scene scene;
  private Mark mark;
  private String said = "";

  HardCase(Scene scene) {
    this.scene = scene;
    mark = mark(scene);
  }

  private static Mark mark(Scene scene) {
    return new Mark(scene.dump(), scene.manifestTexts(), scene.git("rev-parse", "HEAD"));
  }

  void take(String line) throws IOException {
    boolean negated = line.startsWith("not ");
    String failure = failure(line.replaceFirst("^not ", ""));
    if (failure.isEmpty() == negated) {
      fail("%s: %s%n%s", line, failure, scene.transcript(2).replaceFirst("(?s).*?exitcode\n", ""));
    }
  }

  /** Returns why a line has failed; empty if it hasn't. */
  private String failure(String line) throws IOException {
    String rest = line.replaceFirst("^\\S+ ?", "");
    List<String> words = Words.split(rest);
    return switch (line.split(" ", 2)[0]) {
      case "says" -> lack(rest, said.replaceAll("\\s+", " ").strip());
      case "declares" -> lack(rest, compact(String.join("", scene.manifestTexts().values())));
      case "committed" ->
          lack(rest, compact(scene.git("grep", "-h", "", "HEAD", "--", "compute", "cluster")));
      case "stored" -> lack(rest, stored());
      case "expect" -> problems(Silence.unmet(scene, List.of(rest), scene.dump()));
      case "side" -> problems(Sides.named(scene, words.get(0), words.get(1), words.get(2)));
      case "same" -> String.join("", words.stream().map(this::changed).toList());
      case "clean" -> scene.git("status", "--short");
      case "settled" ->
          scene.pivm(List.of("plan", "--detailed-exitcode")).exit() == ExitCode.DONE
              ? failure("clean")
              : "the plan isn't empty";
      case "blind" -> problems(SeeingLess.withFailedReads(scene, words, reads -> reads));
      case "answer" -> answer(Words.split(words.getFirst()), words.subList(1, words.size()));
      default -> act(line, words);
    };
  }

  private String act(String line, List<String> words) throws IOException {
    String failure = "";
    switch (line.split(" ", 2)[0]) {
      case "mark" -> mark = mark(scene);
      case "timer" -> scene.pivm(words, "PIVM_ACTOR", "timer:pivm-guests");
      case "in" -> scene.enter(words.getFirst(), words.contains("elsewhere"));
      case "git" -> {
        scene.note(line);
        scene.note("    " + scene.git(words.toArray(String[]::new)));
      }
      case "hook" -> {
        Path hook =
            Files.createDirectories(scene.manifests.resolve(".git/hooks")).resolve(words.get(0));
        Files.writeString(hook, "#!/bin/sh\n" + words.get(1) + "\n");
        Files.setPosixFilePermissions(hook, PosixFilePermissions.fromString("rwx------"));
      }
      default -> failure = scene.type(line);
    }
    said = scene.lastOutput();
    // A command that may be refused must still be understood.
    return said.endsWith("exit " + ExitCode.WRONG_USAGE) ? "wrong usage" : failure;
  }

  private String answer(List<String> answers, List<String> command) {
    var left = answers.iterator();
    var person = new Person(_ -> left.hasNext() ? left.next() : "");
    scene.atTerminal(command, person);
    said = scene.lastOutput();
    return person.questions() == answers.size() ? "" : person.questions() + " questions";
  }

  private String changed(String what) {
    return switch (what) {
      case "cluster" -> {
        Dump now = scene.dump();
        yield problems(mark.cluster().until(now)) + problems(mark.cluster().interruptedUntil(now));
      }
      case "files" ->
          mark.files().equals(scene.manifestTexts())
              ? ""
              : "other files: " + scene.git("diff", "-U1", mark.commit());
      case "commit" ->
          mark.commit().equals(scene.git("rev-parse", "HEAD"))
              ? ""
              : scene.git("show", "--oneline", "--stat");
      default -> throw new IllegalArgumentException(what);
    };
  }

  private String stored() {
    return SavedFiles.of(scene.manifests.resolveSibling("state")).files().values().stream()
        .map(bytes -> new String(bytes, UTF_8))
        .toList()
        .toString();
  }

  private static String compact(String json) {
    return json.replaceAll("[\\s\"]", "");
  }

  private static String lack(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).find() ? "" : "not found";
  }

  private static String problems(List<?> found) {
    return found.isEmpty() ? "" : found.toString();
  }
}
