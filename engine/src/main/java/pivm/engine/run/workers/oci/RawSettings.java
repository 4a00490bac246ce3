package pivm.engine.run.workers.oci;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import pivm.engine.model.inventory.ImageMark;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.config.GuestConfig;

/**
 * Changes the user, working directory and stop signal of a container, for which the API has no
 * call.
 */
record RawSettings(NodeShell nodes) {
  /** Takes the VMID, then keys and values. An empty value removes its key. */
  private static final String SCRIPT =
      """
      use PVE::LXC;
      my ($id, %new) = @ARGV;
      PVE::LXC::Config->lock_config($id, sub {
        my $c = PVE::LXC::Config->load_config($id);
        PVE::LXC::Config->check_lock($c);
        $c->{lxc} = [
          (grep { !exists $new{$_->[0]} } @{$c->{lxc} // []}),
          (map { [$_, $new{$_}] } grep { length $new{$_} } sort keys %new)];
        PVE::LXC::Config->write_config($id, $c);
      });
      """;

  private static List<String> differing(GuestConfig config, Map<String, String> settings) {
    Map<String, String> present = ImageMark.settings(config.values());
    return ImageMark.RAW_KEYS.stream()
        .filter(key -> !Objects.equals(present.get(key), settings.get(key)))
        .toList();
  }

  /**
   * @throws ProxmoxException if the settings differ, and can't be written from here
   */
  void check(ImageContainer container, GuestConfig config, Map<String, String> settings) {
    List<String> keys = differing(config, settings);
    if (keys.stream()
        .anyMatch(
            key -> settings.getOrDefault(key, "").chars().anyMatch(Character::isISOControl))) {
      throw ImageContainer.failure("the image's settings contain control characters");
    }
    if (!keys.isEmpty() && !nodes.reaches(container.node())) {
      throw ImageContainer.failure(
          "the image changes "
              + SpelledNumbers.list(keys)
              + ", which the API can't set; apply this as root on a node, or run: pivm guest recreate "
              + container.vmid());
    }
  }

  void write(ImageContainer container, GuestConfig config, Map<String, String> settings) {
    check(container, config, settings);
    List<String> keys = differing(config, settings);
    if (keys.isEmpty()) {
      return;
    }
    List<String> command =
        new ArrayList<>(List.of("perl", "-", Integer.toString(container.vmid())));
    keys.forEach(key -> command.addAll(List.of(key, settings.getOrDefault(key, ""))));
    try {
      NodeShell.Result result =
          nodes.run(container.node(), new NodeShell.Task(command, SCRIPT, Duration.ofMinutes(1)));
      if (!result.ok()) {
        throw ImageContainer.failure(
            SpelledNumbers.list(keys) + " can't be set: " + result.errors().strip());
      }
    } catch (IOException lost) {
      throw new ProxmoxException.Unreachable(null, String.valueOf(lost.getMessage()), true, lost);
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
      throw new ProxmoxException.Unreachable(null, "the run is ending", true, ended);
    }
  }
}
