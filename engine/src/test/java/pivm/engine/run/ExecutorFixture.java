package pivm.engine.run;

import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Step;
import pivm.proxmox.GuestType;

/** Runs steps on the toy cluster. */
abstract class ExecutorFixture {
  final ToyCluster cluster = new ToyCluster();

  static Step configure(String memory) {
    return ToyPlanner.step(
        new Operation.Configure(
            GuestType.QEMU,
            1,
            new TreeMap<>(Map.of("memory", Setting.of(memory))),
            new TreeSet<>()),
        "configure",
        "a");
  }
}
