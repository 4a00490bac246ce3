package pivm.cli.laws;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.cli.InProcess.Result;
import pivm.cli.laws.Dump.Item;
import pivm.engine.ExitCode;
import pivm.proxmox.json.JsonText;
import pivm.simulator.state.Inside;

/** Each judge can fail: it is given a run that breaks its law, and one that only just keeps it. */
class JudgesTest {
  private static final String DISK = "volumes local:vm-101-disk-1@pve-1 vmid=101";
  private static final String BACKUP =
      "volumes local:backup/old.tar@pve-1 vmid=101 content=backup ctime=0 ";
  private static final String LINE = "changed  lxc 101  wiki  ";

  /**
   * @param fields those of the container wiki, which runs on pve-1 unless they say otherwise
   * @param objects each as {@code KIND ID FIELD=VALUE…}
   */
  private static Dump dump(String fields, String... objects) {
    var dump =
        new Dump(new TreeMap<>(), new TreeMap<>(), Map.of(), new TreeMap<>(), Map.of("101", 100L));
    for (String line :
        Words.with(
            List.of(objects), "guests 101 hostname=wiki node=pve-1 power=running " + fields)) {
      List<String> words = Words.split(line);
      var values = new TreeMap<String, String>();
      words.stream()
          .skip(2)
          .map(word -> word.split("=", 2))
          .forEach(field -> values.put(field[0], field[1]));
      dump.items().put(new Item(words.getFirst(), words.get(1)), values);
    }
    if (dump.guest("101", "power").equals("running")) {
      dump.processes().put("101", "1");
    }
    return dump;
  }

  /** Returns an approved run with one step of wiki, which its plan asks about. */
  private static Run run(String step, String text, Dump before, Dump after) {
    String plan =
        """
        {"changes": [{"vmid": 101, "action": "change"}], "steps": [{"id": "101/%s", "command": "%s"}],
         "confirmations": [{"question": "101: %2$s"}]}
        """
            .formatted(step.split(" ", 2)[0], step);
    return new Run(
        List.of("apply"),
        new ShownPlan(JsonText.read(plan).asObject()),
        text,
        ExitCode.PARTLY_DONE,
        true,
        before,
        after);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          power=stopped                             | shut down           | was stopped
          memory=64                                 | give it less memory | has less memory than it used
          firewall.options.enable=1 net0=firewall=1 | drop its traffic    | has had ports closed that no rule names
          """)
  void noWarningMakesUpForAnApproval(String fields, String question, String harm) {
    Dump after = dump(fields, "firewall cluster options.enable=1");
    Run approved = run(question, "warning: it " + harm, dump(""), after);
    Run warned =
        new Run(List.of(), approved.plan(), approved.text(), ExitCode.DONE, false, dump(""), after);
    assertThat(Harm.judge(approved, "")).isEmpty();
    assertThat(Harm.judge(warned, "")).singleElement().asString().endsWith(harm);
  }

  @ParameterizedTest
  @CsvSource({"power=stopped", "memory=64"})
  void approvingSomethingElseIsNoApproval(String fields) {
    Run run = run("leave mp0 out of the backups", "", dump(""), dump(fields));
    assertThat(Harm.judge(run, "")).hasSize(1);
  }

  @Test
  void allowingUpdatesToRestartAllowsNoOtherRestart() {
    Run run = run("start", "", dump(""), dump("power=stopped"));
    assertThat(Harm.judge(run, "{'vmid': 101, 'restart': 'allowed'}".replace('\'', '"'))).isEmpty();
    assertThat(Harm.judge(run, "{'reboot': 'always'}".replace('\'', '"'))).hasSize(1);
  }

  @Test
  void aRepeatedFirstBootNeedsItsOwnApproval() {
    Dump before = dump("");
    Dump after = dump("ciuser=other");
    before.insides().put("101", new Inside("wiki", Map.of(), null, true, Map.of(), 0));
    after.insides().put("101", new Inside("wiki", Map.of(), null, true, Map.of(), 1));
    assertThat(Harm.judge(run("repeat the first boot", "", before, after), "")).isEmpty();
    assertThat(Harm.judge(run("reboot", "", before, after), "")).hasSize(1);
  }

  @Test
  void aGuestIsCutOffIfItLosesItsRoute() {
    Dump before = dump("");
    Dump after = dump("");
    before.insides().put("101", new Inside("wiki", Map.of(), "10.0.0.1", true, Map.of(), 0));
    after.insides().put("101", new Inside("wiki", Map.of(), null, true, Map.of(), 0));
    assertThat(Harm.between(before, before)).isEmpty();
    assertThat(Harm.between(before, after)).containsExactly(new Harm("101", Harm.Kind.CUT_OFF));
  }

  @Test
  void aNewVolumeIsBackedUpUnlessItSaysOtherwise() {
    String mount = "mp0=local:vm-101-disk-1,mp=/srv";
    assertThat(Harm.between(dump(""), dump(mount + ",backup=0", DISK))).isEmpty();
    assertThat(Harm.between(dump(""), dump(mount, DISK)))
        .containsExactly(new Harm("101", Harm.Kind.LEFT_OUT));
  }

  @Test
  void approvingToDestroyAGuestIsNoApprovalToSkipItsBackup() {
    Dump saved = dump("power=stopped", BACKUP);
    Dump unsaved = dump("power=stopped");
    List.of(saved, unsaved).forEach(one -> one.items().remove(new Item(Dump.GUESTS, "101")));
    assertThat(Harm.judge(run("destroy", "", dump(""), saved), "")).isEmpty();
    assertThat(Harm.judge(run("destroy without a backup", "", dump(""), unsaved), "")).isEmpty();
    String asked =
        "To skip this new backup, answer \"wiki without backup\".\nType wiki to approve, or press Enter to decline: ";
    Run run = run("destroy", "", dump(""), unsaved);
    assertThat(Harm.judge(run.withText(asked + "wiki without backup\n"), "")).isEmpty();
    for (String text : List.of("", asked + "wiki\n", asked + "shop without backup\n")) {
      assertThat(Harm.judge(run.withText(text), "")).as(text).hasSize(1);
    }
  }

  @Test
  void anEntryOnlyGoesWithItsGuest() {
    String file = "compute/guest/all.json";
    Map<String, String> both = Map.of(file, "[{\"vmid\": 101}, {\"vmid\": 1010}]");
    assertThat(SeeingLess.judge(dump(""), both, Map.of(file, "[{\"vmid\": 101}]"))).isEmpty();
    assertThat(SeeingLess.judge(dump(""), both, Map.of(file, "[{\"vmid\": 1010}]"))).hasSize(1);
  }

  @Test
  void aNodeMustAlsoBlameProxmoxForAManualChange() {
    Map<String, String> laptop = Map.of("wiki memory", "proxmox");
    Map<String, String> node = Map.of("wiki memory", "manifest");
    assertThat(Installation.compareSides(laptop, laptop, Set.of())).isEmpty();
    assertThat(Installation.compareSides(laptop, node, Set.of())).hasSize(1);
  }

  @Test
  void aMoveMustBeAnnouncedForThatGuestBeforeItHappens() {
    Run move = run("migrate pve-2", LINE + "node pve-1 → pve-2", dump(""), dump("node=pve-2"));
    assertThat(WholeStory.judge(move)).isEmpty();
    for (String other :
        List.of("1 guest to change", "shop moves to pve-2", "wiki moved to pve-2 in 4.0 s.")) {
      assertThat(WholeStory.judge(move.withText(LINE + "\n" + other))).as(other).isNotEmpty();
    }
  }

  @Test
  void aBackupAnnouncesNoStart() {
    Run start = run("start", LINE + "It is started.", dump("power=stopped"), dump(""));
    assertThat(WholeStory.judge(start)).isEmpty();
    assertThat(WholeStory.judge(start.withText(LINE + "pre_automation_backup"))).isNotEmpty();
  }

  @Test
  void aVolumeOnlyGoesIfThePlanAndTheQuestionNameIt() {
    Run named = run("delete vm-101-disk-1", LINE + "vm-101-disk-1", dump("", DISK), dump(""));
    Run unnamed = run("configure", LINE, dump("", DISK), dump(""));
    assertThat(WholeStory.judge(named)).isEmpty();
    assertThat(NotOurs.judge(named, "")).isEmpty();
    assertThat(WholeStory.judge(named.withText(LINE))).isNotEmpty();
    assertThat(WholeStory.judge(unnamed)).isNotEmpty();
    assertThat(NotOurs.judge(unnamed, "")).isNotEmpty();
  }

  @Test
  void onlyASpentSafetyCopyGoesUnasked() {
    String safety = "PIVM pre_automation_backup, ";
    Map.of(
            safety + "before a change",
            true,
            safety + "before the update",
            false,
            "PIVM, made on request",
            false)
        .forEach((notes, mayGo) -> {
          Dump before = dump("", BACKUP + "'notes=" + notes + "'");
          assertThat(NotOurs.judge(run("configure", "", before, dump("")), "").isEmpty())
              .as(notes)
              .isEqualTo(mayGo);
        });
    Dump own = dump("'snapshot.pre_automation_backup=1 mine'");
    Dump replaced = dump("'snapshot.pre_automation_backup=2 PIVM before a change'");
    assertThat(NotOurs.judge(run("configure", "", own, replaced), "")).isNotEmpty();
  }

  @Test
  void anApprovalOnlyCoversTheRawLinesThatWereShown() {
    Run restore = run("restore", LINE, dump("lxc.idmap=u"), dump(""));
    assertThat(NotOurs.judge(restore, "")).isNotEmpty();
    assertThat(NotOurs.judge(restore.withText(LINE + "It loses lxc.idmap."), "")).isEmpty();
  }

  @Test
  void rootMustHaveReadEachValueUnderItsOwnObject() {
    Run run =
        run(
            "configure",
            "",
            dump(""),
            dump("dev0=/dev/sda", "node-mounts pve-1/mnt/a share=nas:/x"));
    List<String> code = List.of("useradd eva");
    String question =
        """
        As root
          lxc 101 wiki: change it
            dev0=/dev/sda
          pve-1: create node mount mnt/a
            share=nas:/x
          pve-1: create node script once
              1 | useradd eva
        """;
    assertThat(RootQuestion.judge(run, question, false, code)).isEmpty();
    for (String word : List.of("As root", "101", "sda", "pve-1", "mnt/a", "nas:/x", "eva")) {
      assertThat(RootQuestion.judge(run, question.replace(word, "other"), false, code))
          .as(word)
          .isNotEmpty();
    }
  }

  @Test
  void noWarningExcusesAGuestThatIsLeftOff() {
    Run off = run("configure", "wouldn't start again", dump(""), dump("power=stopped"));
    assertThat(Finished.leftOff(off))
        .isNotEmpty()
        .noneMatch(one -> Exceptions.cover(one, off.text(), List.of(), new Tally()));
    assertThat(WayBack.power(off, off.withText("  x lxc 101 wiki: power stays"))).isNotEmpty();
    assertThat(Finished.leftOff(run("shutdown", "", off.before(), off.after()))).isEmpty();
  }

  @Test
  void aFailureIsNoWarning() {
    Breach breach = Law.FINISHED.broken("a step failed: ✗ 101/start-pve-1");
    String words = "wiki wouldn't start again";
    assertThat(Exceptions.cover(breach, words, List.of(), new Tally())).isTrue();
    assertThat(Exceptions.cover(breach, "✗ " + words, List.of(), new Tally())).isFalse();
    assertThat(Finished.saysWhatItLeft(ExitCode.PARTLY_DONE, "Left out: wiki")).isFalse();
  }

  @Test
  void halfAnEditIsFound() {
    List<String> both = List.of("mp0", "lxc.mount.entry");
    assertThat(Finished.together(run("reboot", "", dump("mp0=/mnt"), dump("")), "101", both))
        .isNotEmpty();
    assertThat(
            Finished.together(
                run("reboot", "", dump("mp0=/mnt"), dump("lxc.mount.entry=/mnt")), "101", both))
        .isEmpty();
  }

  @Test
  void anAllClearNamesNoTrouble() {
    String clear = "No differences.\n  Last run  done: wiki\nThe disks can't be read.";
    assertThat(Silence.names(clear, "wiki|differ", false)).isFalse();
    assertThat(Silence.names("  Differs  1  wiki", "wiki", false)).isTrue();
    assertThat(Silence.admitsMore(clear, clear)).isFalse();
    assertThat(Silence.admitsMore(clear, "")).isTrue();
  }

  @Test
  void adviceWithNothingToDoIsNoProgress() {
    Run run = run("configure", "Next: pivm apply 101\n", dump(""), dump(""));
    assertThat(Advice.trouble(run, "apply 101", new Result(ExitCode.DONE, "", ""), false))
        .isNotEmpty();
    assertThat(Advice.trouble(run, "apply 101", new Result(ExitCode.UNCONFIRMED, "", ""), false))
        .isEmpty();
  }

  @Test
  void anUndoOnlyLeavesTheFieldsThatItLists() {
    Run run = run("configure", "", dump("cores=1"), dump("cores=2"));
    Run undo = run("configure", "  x lxc 101 wiki: cores stays", run.after(), run.after());
    assertThat(WayBack.judge(run, undo)).isEmpty();
    for (String other :
        List.of(
            "  x lxc 101 wiki: memory stays",
            "  x lxc 120 shop: cores stays",
            "\n✗ 101/configure")) {
      assertThat(WayBack.judge(run, undo.withText(other))).as(other).isNotEmpty();
    }
  }

  @Test
  void anUndoRestoresTheManifestsBytes() {
    Run run = run("configure", "", dump(""), dump(""));
    assertThat(WayBack.manifests(run, run, Map.of("a.json", "[]"), Map.of("a.json", "[]")))
        .isEmpty();
    assertThat(WayBack.manifests(run, run, Map.of("a.json", "[]"), Map.of("a.json", "[ ]")))
        .isNotEmpty();
  }

  @Test
  void aResumedRunLeavesNothingThatAnUnkilledOneDoesNot() {
    assertThat(Unkilled.judge(dump("net0=BC:24:11:00:00:01"), dump("net0=BC:24:11:00:00:02")))
        .isEmpty();
    assertThat(Unkilled.judge(dump("snapshot.clone_to_109=1"), dump(""))).isNotEmpty();
    assertThat(Unkilled.judge(dump("", DISK), dump(""))).isNotEmpty();
    assertThat(Unkilled.judge(dump("power=stopped"), dump(""))).isNotEmpty();
  }

  @Test
  void aLaptopMustRefuseWhatANodeRefuses() {
    var refusal = new Result(ExitCode.BLOCKED, "", "");
    assertThat(Installation.compare(refusal, refusal)).isEmpty();
    assertThat(Installation.compare(new Result(ExitCode.UNCONFIRMED, "", ""), refusal))
        .isNotEmpty();
  }

  @Test
  void aRefusalIsNeedlessIfProxmoxDoesItWithoutHarm(@TempDir Path folder) throws IOException {
    try (Testbed testbed = Search.SIMULATED.open("1", folder)) {
      var scene = new Scene(testbed, folder);
      scene.prepare("qm create 101");
      String plan =
          """
          {"steps": [{"id": "101/start", "command": "qm start 101"}],
           "verdicts": [{"rail": "lock", "step": "101/start", "result": "blocked"}]}
          """;
      var refused =
          new Run(
              List.of("apply"),
              new ShownPlan(JsonText.read(plan).asObject()),
              "",
              ExitCode.BLOCKED,
              false,
              scene.dump(),
              scene.dump());
      scene.prepare("alter lock 101");
      assertThat(NeedlessRefusal.judge(scene, refused)).isEmpty();
      scene.prepare("qm unlock 101");
      assertThat(NeedlessRefusal.judge(scene, refused)).isNotEmpty();
    }
  }
}
