package pivm.engine.model.operation;

import java.util.List;

/** Removes the {@code cicustom} setting that an interrupted setup left in a VM's configuration. */
@JournalName("take-back-setup")
public record SetupTakeBack(int vmid) implements CloudInitWork {

  @Override
  public WorkDescription description() {
    return WorkDescription.of("tidying its cloud-init", "");
  }

  @Override
  public List<String> commands(String node) {
    return List.of("qm set " + vmid + " --delete cicustom");
  }
}
