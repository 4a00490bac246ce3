package pivm.cli.nodes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.CommandLineInterface;
import pivm.cli.InProcess;
import pivm.cli.fixture.Typist;
import pivm.cli.terminal.CommandEnvironment;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.simulator.Simulation;
import pivm.simulator.shape.Shape;

/** What a month of chores asks of one administrator, in a terminal of 80 columns. */
@Tag("long")
class MonthOfChoresTest {
  private static final String ON_ONE_NODE =
      """
      guest add notes --image debian-13
      guest set files memory=+256 --apply
      guest set files tags=+nas --apply
      guest set db memory=+256 --apply
      restart db
      guest resize wiki rootfs +2G --apply
      snapshot wiki before
      rollback wiki before
      snapshot wiki before --delete
      shutdown wiki
      start wiki
      guest backup wiki
      ! guest add big --vm --image debian-13 memory=10G
      update containers
      restart wiki
      guest set wiki options.mp0=/srv,mp=/data --apply
      guest set db options.ide2=local:iso/debian-13.iso,media=cdrom --apply
      destroy notes
      backup-job set nightly schedule=03:30 --apply
      firewall add wiki IN~ACCEPT~-p~tcp~-dport~443 --apply
      user add eva@pve --no-apply
      permission add eva@pve:wiki roles=PVEVMUser --no-apply
      apply access permissions
      guest restore wiki --start
      update hosts
      task list --failed
      """;
  private static final String ON_TWO_NODES =
      """
      migrate 100 101 pve-2
      guest set 104 replicate=pve-1 ha.state=started --apply
      guest set 100-104 tags=+lab --apply
      node maintenance pve-2
      node maintenance pve-2 --end
      sim fault node-off pve-2
      ! start 101
      show 101
      """;

  /** The first guesses of somebody who knows qm, pct, pvesm and vzdump, but not --apply. */
  private static final String IN_PROXMOX_WORDS =
      """
      create 120 local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst --hostname dns --start 1
      set 101 --memory 2048
      resize 101 rootfs +2G
      set 100 --cdrom local:iso/debian-13.iso
      snapshot 101 before
      rollback 101 before --start
      vzdump 101 --storage tank --mode snapshot --compress zstd
      restore 101 --as 201
      clone 101 202 --hostname copy --full
      destroy 202 --purge
      pvesm add dir extra --path /mnt/extra --content images
      move-disk 100 scsi0 extra --delete 1
      create 130 --name test --scsi0 local-lvm:8
      template 130
      pveam download local alpine
      set 102 --memory 256 --apply
      vzdump --all
      rehearse 102 --yes
      update 120
      """;

  private static final String QUESTION = ".*(Type \\S+|\\[[yY]/[nN]]).*";

  private final StringBuilder screen = new StringBuilder();

  @Test
  void theChoresAreDoneWithFewQuestions(@TempDir Path one, @TempDir Path two) throws IOException {
    live(Shape.HOMELAB, ON_ONE_NODE, one);
    live(Shape.ZFS, ON_TWO_NODES, two);
    Files.writeString(Path.of("target/chores.txt"), screen);
    List<String> lines =
        screen.toString().lines().filter(line -> !line.startsWith("$ pivm")).toList();
    assertThat(lines).filteredOn(line -> line.matches(QUESTION)).hasSizeBetween(10, 15);
    assertThat(lines.size()).as("lines in target/chores.txt").isLessThanOrEqualTo(300);
    assertThat(screen).contains("mv /etc/pve/nodes/pve-2/lxc/101.conf /etc/pve/nodes/pve-1/lxc/");
  }

  @Test
  void proxmoxsOwnLinesWorkWithAtMostOneQuestion(@TempDir Path folder) throws IOException {
    live(Shape.HOMELAB, IN_PROXMOX_WORDS, folder);
    assertThat(screen).doesNotContain("The edit stays");
    assertThat(screen.toString().lines()).filteredOn(line -> line.matches(QUESTION)).hasSize(12);
    assertThat(screen.toString().split("\\$ pivm"))
        .allMatch(chore -> chore.lines().filter(line -> line.matches(QUESTION)).count() <= 1);
  }

  /** A line with {@code !} needs root or breaks a rail, and {@code ~} is a space within a word. */
  private void live(Shape shape, String chores, Path folder) throws IOException {
    try (Simulation simulation =
        Simulation.start(Simulation.Options.standard().withSpeed(200), shape)) {
      var environment =
          InProcess.over(
              simulation,
              "PIVM_SIMULATOR",
              String.valueOf(simulation.offerRoot(folder.resolve("bin"))),
              "PIVM_SETUP_STATE_DIR",
              folder.resolve("state").toString(),
              "PIVM_FOLDER_AUTO_COMMIT",
              "false");
      var quiet = new PrintStream(OutputStream.nullOutputStream(), true, UTF_8);
      Path shipped = Path.of("..").toAbsolutePath().normalize();
      new CommandLineInterface(
              new CommandEnvironment(
                  folder,
                  shipped,
                  shipped,
                  environment,
                  InputStream.nullInputStream(),
                  quiet,
                  quiet,
                  Terminal.none()))
          .run("init", "--import", "--storage", shape.diskStorage());
      for (String chore : chores.lines().toList()) {
        Typist person = Typist.agreeing();
        var both = new PrintStream(person.screen(), true, UTF_8);
        ExitCode exit =
            new CommandLineInterface(
                    new CommandEnvironment(
                        folder,
                        shipped,
                        shipped,
                        environment,
                        person,
                        both,
                        both,
                        new Terminal(true, true, true, 80, false, true, true)))
                .run(
                    Stream.of(chore.replace("! ", "").split(" "))
                        .map(word -> word.replace('~', ' '))
                        .toArray(String[]::new));
        String shown = new InProcess.Result(exit, "", person.screen().toString(UTF_8)).screen();
        assertThat(exit)
            .as("%s%n%s", chore, shown)
            .isIn(
                chore.startsWith("!")
                    ? List.of(ExitCode.BLOCKED, ExitCode.NOT_PERMITTED)
                    : shown.contains("for a restart")
                        ? List.of(ExitCode.DONE, ExitCode.PARTLY_DONE)
                        : List.of(ExitCode.DONE));
        if (!chore.startsWith("sim ")) {
          screen.append("$ pivm ").append(chore).append('\n').append(shown);
        }
      }
    }
  }
}
