package pivm.simulator.state;

import java.util.ArrayList;
import java.util.List;

/** What is built into a node or plugged into it. */
public final class Hardware {
  /**
   * A model of processor.
   *
   * @param vendor as in /proc/cpuinfo
   * @param flags separated by spaces
   */
  public record Cpu(String vendor, String model, String family, String flags) {
    public static final Cpu SIMULATED =
        new Cpu("AuthenticAMD", "Simulated CPU", "25", "fpu vme svm sse4_2 avx2");
    public static final Cpu RYZEN =
        new Cpu(
            "AuthenticAMD",
            "AMD Ryzen 7 5700G with Radeon Graphics",
            "25",
            "fpu vme svm aes sse4_2 avx avx2");
    public static final Cpu EPYC =
        new Cpu(
            "AuthenticAMD",
            "AMD EPYC 7313P 16-Core Processor",
            "25",
            "fpu vme svm aes sse4_2 avx avx2");
    public static final Cpu CORE_I5 =
        new Cpu(
            "GenuineIntel",
            "Intel(R) Core(TM) i5-8500T CPU @ 2.10GHz",
            "6",
            "fpu vme vmx aes sse4_2 avx avx2");
    public static final Cpu CELERON =
        new Cpu(
            "GenuineIntel", "Intel(R) Celeron(R) N5105 @ 2.00GHz", "6", "fpu vme vmx aes sse4_2");
  }

  /**
   * A USB device.
   *
   * @param id vendor and product, such as {@code 10c4:ea60}
   * @param port bus and port, such as {@code 1-2}
   */
  public record Usb(String id, String port, String name) {}

  /**
   * A PCI device.
   *
   * @param address such as {@code 0000:00:02.0}
   * @param id vendor and device, such as {@code 8086:3e92}
   */
  public record Pci(String address, String id, String name) {}

  private Cpu cpu = Cpu.SIMULATED;
  private final List<Usb> usb = new ArrayList<>();
  private final List<Pci> pci =
      new ArrayList<>(
          List.of(
              new Pci("0000:00:01.0", "1af4:1045", "Virtio 1.0 balloon"),
              new Pci("0000:00:02.0", "1af4:1042", "Virtio 1.0 block device"),
              new Pci("0000:00:03.0", "1af4:1041", "Virtio 1.0 network device")));

  public Cpu cpu() {
    return cpu;
  }

  public void cpu(Cpu other) {
    cpu = other;
  }

  /** The USB devices; mutable. */
  public List<Usb> usb() {
    return usb;
  }

  /** The PCI devices; mutable. */
  public List<Pci> pci() {
    return pci;
  }
}
