package pivm.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.ExitCode;

/** The words of qm, pct, kubectl and Terraform either work or lead to the right command. */
class GuessedCommandsTest {
  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          guests | guest list
          list | guest list
          vm list | guest list --type vm
          pct list --json | guest list --json --type lxc
          qm start 101 | guest start 101
          qm config 101 | guest show 101
          config 101 | guest show 101
          qm listsnapshot 101 | snapshot list 101
          qm delsnapshot 101 old -y | snapshot 101 old --delete -y
          qm disk resize 101 scsi0 +1G | guest resize 101 scsi0 +1G
          vm create db --image debian-13 | guest add db --image debian-13 type=vm
          guest destroy web-1 | guest remove web-1
          purge web-1 | guest remove web-1
          restart web-1 | guest reboot web-1
          snapshot create web-1 new | snapshot web-1 new
          snapshots web-1 | snapshot list web-1
          backup create web-1 | guest backup web-1
          get nodes | nodes
          nodes list | nodes
          kubectl describe node pve-1 | node show pve-1
          delete pool shop | pool remove shop
          drain pve-1 | node maintenance pve-1
          uncordon pve-1 | node maintenance pve-1 --end
          image list | images list
          pvesm status | storages
          terraform state rm web-1 | guest forget web-1
          tag add web-1 prod | guest set web-1 tags=+prod
          tag web-1 prod | guest set web-1 tags=+prod
          diff | plan
          logs | history
          events web-1 | changes web-1
          status 101 | guest show 101
          PLAN web-1 | plan web-1
          """)
  void otherWordsRunTheCommand(String typed, String meant) {
    assertThat(new GuessedCommand(new CommandCatalogue()).translate(List.of(typed.split(" "))))
        .containsExactly(meant.split(" "));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          backup web-1 | pivm guest backup web-1
          guest exec web-1 ls | put -- between the guests and the command
          guest update web-1 | pivm update containers
          cordon pve-1 | pivm node maintenance NODE
          masquerade | on your router
          snapshot create web-1 | pivm snapshot GUEST NAME
          vm shutdown all --yes | pivm guest shutdown all --yes
          ct stop tag:web | pivm guest stop tag:web
          vm stop vlan:20 | pivm guest stop vlan:20
          vm stop 100-110 | pivm guest stop 100-110
          apply -auto-approve | --yes applies
          logs web-1 | pivm guest logs web-1
          backup restore 100 --vmid 200 | --as VMID
          guest restore 100 --nonsense | Options: --
          pvenode migrateall pve-2 | the node that is to be emptied
          terraform taint web | pivm guest recreate
          pct create 150 --rootfs ceph:32 --storage local | are the same field
          guest set 100 memory=512 --check | take --dry-run
          pool add prod ct102 | pivm guest set GUEST pool=prod
          guest forget 101 --yes | only edits the manifest
          tasks --errors | --failed
          plan -out=x | --save FILE
          guest migrate 101 --target pve-2 | Example: pivm guest migrate build-06 pve-2
          guest set 101 --memory | memory=VALUE
          pool lsit | did you mean pool list?
          """)
  void wordsThatMightMeanSomethingElseOnlyLeadToTheCommand(String typed, String answer) {
    InProcess.Result result = InProcess.in(folder).run(typed.split(" "));
    assertThat(result.exit()).isEqualTo(ExitCode.WRONG_USAGE);
    assertThat(result.err()).contains(answer);
  }

  @Test
  void everyNounAnswersTheUsualVerbs() {
    for (String noun :
        "guest snapshot backup volume node storage pool backup-job metric-server image network cluster hold secret assistant gitops proposal"
            .split(" ", -1)) {
      for (String verb : List.of("list", "show", "add", "set", "remove")) {
        InProcess.Result result = InProcess.in(folder).run(noun, verb, "a", "b", "--help");
        assertThat(result.out() + result.err())
            .as(noun + " " + verb)
            .contains("pivm ")
            .doesNotContain("All commands", "Its commands", "bug in PIVM");
      }
    }
  }

  @Test
  void theTableOnlyNamesCommandsAndOptionsThatExist() {
    var catalogue = new CommandCatalogue();
    for (Synonyms.Rule rule : new Synonyms().rules()) {
      Matcher named =
          Pattern.compile("pivm ([a-z].*?)([.,] |$)")
              .matcher((rule.runs() ? "pivm " : "") + rule.target());
      while (named.find()) {
        List<String> words = List.of(named.group(1).split(" "));
        if (!words.contains("--help")) {
          var parser =
              new CommandParser(Objects.requireNonNull(catalogue.find(words), rule.target()));
          assertThat(words.stream().filter(word -> word.startsWith("--")))
              .as(rule.target())
              .isSubsetOf(parser.line().getCommandSpec().optionsMap().keySet());
        }
      }
    }
  }
}
