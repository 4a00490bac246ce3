package pivm.engine.model.operation;

import java.util.List;
import java.util.Set;

/** Removes the {@code cicustom} setting that an interrupted setup left in a VM's configuration. */
@JournalName("take-back-setup")
public record SetupTakeBack(int vmid) implements CloudInitWork {

  @Override
  public WorkDescription description() {
    return new WorkDescription("tidying its cloud-init", "", List.of(), null, Set.of());
  }

  @Override
  public List<String> commands(String node) {
    return List.of("qm set " + vmid + " --delete cicustom");
  }
}
