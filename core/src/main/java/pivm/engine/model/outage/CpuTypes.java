package pivm.engine.model.outage;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Processor;
import pivm.proxmox.config.BooleanText;

/**
 * What the CPU types of VMs demand of a node. Proxmox starts QEMU with {@code enforce}, so a VM
 * doesn't start if the node lacks a feature of its type (qemu-server,
 * src/PVE/QemuServer/CPUConfig.pm {@code get_cpu_options}). Only the features that tell generations
 * and vendors apart are listed here.
 */
public final class CpuTypes {

  /** The type that nearly every node provides. */
  public static final String COMMON = "x86-64-v2-AES";

  private record Demand(Pattern types, String vendor, List<String> flags) {
    Demand(String types, String vendor, String... flags) {
      this(Pattern.compile(types), vendor, List.of(flags));
    }
  }

  private static final List<Demand> DEMANDS =
      List.of(
          new Demand("x86-64-v3", "", "avx2"),
          new Demand("x86-64-v4", "", "avx512f"),
          new Demand("(Haswell|Broadwell|Skylake-Client|SierraForest).*", Processor.INTEL, "avx2"),
          new Demand(
              "(Skylake-Server|Cascadelake|Cooperlake|Icelake-Server|\\w+Rapids|Knights).*",
              Processor.INTEL,
              "avx512f"),
          new Demand("EPYC-(Genoa|Turin).*", Processor.AMD, "avx512f"),
          new Demand("EPYC.*", Processor.AMD, "avx2"),
          new Demand("Opteron_G[345].*|phenom", Processor.AMD));

  private CpuTypes() {}

  /** Returns the CPU type in a VM's configuration; empty if it has none, or its CPU is emulated. */
  public static String of(Map<String, String> values) {
    return Boolean.FALSE.equals(BooleanText.parse(values.get("kvm"))) ? "" : configured(values);
  }

  /** Returns the CPU type whether or not it is emulated. */
  public static String configured(Map<String, String> values) {
    for (String part : values.getOrDefault("cpu", "").split(",", -1)) {
      if (!part.contains("=") || part.startsWith("cputype=")) {
        return part.substring(part.indexOf('=') + 1);
      }
    }
    return "";
  }

  /** True if a VM of this type gets all features of the node on which it starts. */
  public static boolean mirrorsHost(String type) {
    return type.equals("host") || type.equals("max");
  }

  /** True if some nodes can't provide this type. */
  static boolean isDemanding(String type) {
    return demand(type) != null;
  }

  /** True if the CPU is known not to provide this type. */
  static boolean exceeds(String type, Processor cpu) {
    Demand demand = demand(type);
    return demand != null
        && (cpu.isNotFrom(demand.vendor())
            || (!cpu.flags().isEmpty() && !cpu.flags().containsAll(demand.flags())));
  }

  private static @Nullable Demand demand(String type) {
    return DEMANDS.stream()
        .filter(one -> one.types().matcher(type).matches())
        .findFirst()
        .orElse(null);
  }
}
