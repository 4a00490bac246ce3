package pivm.engine.plan.books;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.model.plan.Described;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.rails.BootTime;
import pivm.engine.rails.Hold;
import pivm.engine.rails.Question;
import pivm.engine.rails.QuestionBinding;
import pivm.engine.store.FileStore;
import pivm.proxmox.GuestType;

class AnswerStoreTest {
  private static final Instant NOW = Instant.parse("2026-01-17T12:00:00.123Z");

  @TempDir Path folder;

  private ClusterBooks books() {
    return ClusterBooks.offline(new FileStore(folder.resolve("state")));
  }

  private AnswerStore store() {
    return new AnswerStore(new FileStore(folder.resolve("state")));
  }

  private static Question question(String id) {
    return Described.question(
        id,
        "lxc 210 web",
        "destroy with its disks: lxc 210 web",
        set("210/stop", "210/destroy"),
        new QuestionBinding(
            210,
            GuestType.LXC,
            "web",
            "abc",
            new BootTime(NOW.minusSeconds(60), Duration.ofSeconds(60)),
            "RUNNING",
            set("rootfs=zfs:subvol-210-disk-0"),
            set("mine"),
            true,
            "started",
            set("tcp/443"),
            NOW.minusSeconds(90)),
        "7f3c",
        NOW,
        Question.Loss.RESTART);
  }

  @Test
  void aDeclineEndsWithAnApprovalAndTheOtherWayRound() {
    var mara = new Actor.Human("mara");
    Question asked = question("a");
    store().answer(List.of(Answer.approval(asked, mara, NOW)), NOW);
    store().answer(List.of(Answer.decline(asked, mara, NOW)), NOW);
    assertThat(store().approvals()).isEmpty();
    assertThat(store().declines()).containsExactly(Answer.decline(asked, mara, NOW));
    assertThat(store().declines().getFirst().answers(question("later"))).isTrue();

    store().answer(List.of(Answer.approval(question("later"), mara, NOW)), NOW);
    assertThat(store().declines()).isEmpty();
    store().withdraw(List.of(asked));
    assertThat(store().approvals()).isEmpty();
  }

  private static SortedSet<String> set(String... all) {
    return new TreeSet<>(List.of(all));
  }

  @Test
  void aQuestionComesBackAsItWasAsked() {
    Question whole =
        Described.question(
            "b", "plan 1", "destroy 2", set("x"), null, "", NOW, Question.Loss.RESTART);
    store().asked(List.of(question("a"), whole), NOW);
    assertThat(store().find("a")).isEqualTo(question("a"));
    assertThat(store().find("b")).isEqualTo(whole);
    assertThat(store().find("c")).isNull();
  }

  @Test
  void anIdIsGoodOnce() {
    store().asked(List.of(question("a"), question("b")), NOW);
    assertThat(store().use("a")).isEqualTo(question("a"));
    assertThat(store().use("a")).isNull();
    assertThat(store().use("b")).isNotNull();
  }

  @Test
  void ofManyThatGiveTheSameIdAtOnceOneGetsIt() throws Exception {
    store().asked(List.of(question("a")), NOW);
    List<Future<Boolean>> all = new ArrayList<>();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < 20; i++) {
        all.add(threads.submit(() -> store().use("a") != null));
      }
    }
    int got = 0;
    for (Future<Boolean> one : all) {
      got += one.get() ? 1 : 0;
    }
    assertThat(got).isEqualTo(1);
  }

  @Test
  void questionsOfLongAgoAreForgotten() {
    store().asked(List.of(question("a")), NOW);
    store().asked(List.of(), NOW.plus(Question.VALID));
    assertThat(store().find("a")).isNotNull();
    store().asked(List.of(), NOW.plus(Question.VALID).plusSeconds(1));
    assertThat(store().find("a")).isNull();
  }

  @Test
  void anApprovalIsKeptUntilItIsUsed() {
    var approval = new Answer(question("a"), Answer.When.NEXT_RUN, "eva", NOW, false);
    store().answer(List.of(approval), NOW);
    store().answer(List.of(approval), NOW);
    assertThat(store().approvals()).containsExactly(approval);
    store().forget(List.of(question("b")));
    assertThat(store().approvals()).isEmpty();
  }

  @Test
  void oldApprovalsAreForgotten() {
    store()
        .answer(List.of(new Answer(question("a"), Answer.When.NEXT_RUN, "eva", NOW, false)), NOW);
    store().answer(List.of(), NOW.plus(Answer.VALID).plusSeconds(1));
    assertThat(store().approvals()).isEmpty();
  }

  @Test
  void aHoldLastsUntilItIsReleased() {
    var hold = new Hold(210, NOW, Hold.Cause.ROLLED_BACK, "rolled back by human:root", "e");
    books().hold(hold);
    books().hold(new Hold(211, NOW, Hold.Cause.HELD, "held by ann", "f"));
    assertThat(books().holds()).containsOnlyKeys(210, 211).containsEntry(210, hold);
    assertThat(books().release(210).found()).containsExactly(210);
    assertThat(books().release(210).found()).isEmpty();
    assertThat(books().holds()).containsOnlyKeys(211);
  }

  @Test
  void theCauseOfAHoldIsNotReadFromItsReason() {
    var hold = new Hold(210, NOW, Hold.Cause.HELD, "started by mara, leave it", "e");
    books().hold(hold);
    assertThat(books().holds()).containsEntry(210, hold);
    assertThat(hold.isManualChange()).isFalse();
  }
}
