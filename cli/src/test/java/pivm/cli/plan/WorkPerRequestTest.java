package pivm.cli.plan;

import static org.assertj.core.api.SoftAssertions.assertSoftly;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordedMethod;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.fixture.GuestsFixture;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.plan.pipeline.Pipeline;
import pivm.engine.rails.review.Rails;

/**
 * Counts the work of a request with Java's flight recorder, in a folder that keeps and commits.
 *
 * <p>A parse is what takes time in a large manifest, and each text needs one. A read takes a
 * hundredth of that, and is how each stage notices that somebody else has edited the file.
 */
@Tag("long")
class WorkPerRequestTest extends GuestsFixture {
  /** These parse a single entry of their own making. */
  private static final Set<String> OF_ONE_ENTRY =
      Set.of("UndoPlanner", "GuestAdoption", "EntryUpdate");

  /**
   * In the order in which they run. An edit has two texts, and an undo also asks what its entry
   * would inherit. Entries that follow the cluster are compared with it for the base, and for the
   * commit. A start first looks for edits that wait for it.
   */
  private static final List<Work> EXPECTED =
      List.of(
          new Work("plan", 3, 1, 1, 1),
          new Work("plan ct100", 2, 1, 1, 1),
          new Work("guest set ct100 memory=768 --apply --yes", 21, 2, 2, 2),
          new Work("undo --yes", 22, 3, 4, 4),
          new Work("snapshot ct100 first --yes", 6, 1, 1, 1),
          new Work("guest start ct104 --yes", 13, 2, 4, 4),
          new Work("guest forget ct102", 7, 2, 0, 0),
          new Work("import ct102", 18, 3, 1, 1));

  @TempDir Path recordings;

  private record Work(String command, long reads, long parses, long plans, long reviews) {}

  @Test
  void eachTextOfTheManifestIsParsedOnce() throws IOException {
    done("init", ".");
    done("guest", "shutdown", "ct104");
    done("import");

    for (Work most : EXPECTED) {
      Work counted = work(most.command());
      assertSoftly(each -> {
        each.assertThat(counted.reads()).as("%s", counted).isBetween(1L, most.reads());
        each.assertThat(counted.parses()).as("%s", counted).isEqualTo(most.parses());
        each.assertThat(counted.plans())
            .as("%s", counted)
            .isBetween(Math.min(1, most.plans()), most.plans());
        each.assertThat(counted.reviews())
            .as("%s", counted)
            .isBetween(counted.plans(), most.reviews());
      });
    }
  }

  private Work work(String command) throws IOException {
    Path file = recordings.resolve("work.jfr");
    try (var recording = new Recording()) {
      recording
          .enable("jdk.FileRead")
          .withoutThreshold()
          .withoutStackTrace()
          .with("throttle", "off");
      recording
          .enable("jdk.MethodTrace")
          .withStackTrace()
          .with(
              "filter",
              String.join(
                  ";",
                  ManifestReader.class.getName() + "::read",
                  Pipeline.class.getName() + "::planAndReview",
                  Rails.class.getName() + "::review"));
      recording.start();
      done(command.split(" "));
      recording.dump(file);
    }
    // Other tests run in the same process.
    List<RecordedEvent> own =
        RecordingFile.readAllEvents(file).stream()
            .filter(event ->
                event.getThread() != null
                    && event.getThread().getJavaThreadId() == Thread.currentThread().threadId())
            .toList();
    return new Work(
        command,
        own.stream().filter(WorkPerRequestTest::readsManifest).count(),
        callers(own, "read")
            .filter(caller -> !caller.equals("ManifestReader") && !OF_ONE_ENTRY.contains(caller))
            .count(),
        callers(own, "planAndReview").count(),
        callers(own, "review").count());
  }

  private static boolean readsManifest(RecordedEvent event) {
    return event.hasField("path")
        && String.valueOf(event.getString("path")).endsWith(GuestManifests.FILE)
        && !event.getBoolean("endOfFile");
  }

  /** Returns the calling class of each call of a traced method. */
  private static Stream<String> callers(List<RecordedEvent> events, String method) {
    return events.stream()
        .filter(event ->
            event.hasField("method")
                && event.<RecordedMethod>getValue("method").getName().equals(method))
        .map(event -> event.getStackTrace().getFrames().getFirst().getMethod().getType().getName())
        .map(name -> name.replaceFirst("\\$.*", "").replaceFirst(".*\\.", ""));
  }
}
