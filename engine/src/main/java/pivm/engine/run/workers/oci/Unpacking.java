package pivm.engine.run.workers.oci;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.compare.GuestDiff;
import pivm.engine.model.inventory.ImageMark;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.ContainerImageOperation.PullImage;
import pivm.engine.model.operation.Operation;
import pivm.engine.run.work.Wait;
import pivm.engine.run.work.WorkContext;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.ByteSize;
import pivm.proxmox.config.GuestConfig;

/**
 * Makes a root disk from an image. Proxmox only unpacks images into new containers, so a temporary
 * one is created, which never runs and never holds the user's data.
 *
 * @param temporary the VMID of that container
 * @param slot the key under which the real container gets the disk
 */
record Unpacking(int temporary, String slot) {
  private static final String PLACEHOLDER_GIB = "0.0625";

  private static String name(ImageContainer owner) {
    return "next-image-of-" + owner.vmid();
  }

  /** Creates the temporary container, and returns the image's settings. */
  ImageMark unpack(
      ImageContainer owner, GuestConfig config, PullImage source, @Nullable String pool) {
    var parameters = new TreeMap<String, Setting>();
    parameters.put("hostname", Setting.of(name(owner)));
    parameters.put("ostemplate", Setting.of(source.archive()));
    parameters.put("unprivileged", Setting.of(config.values().getOrDefault("unprivileged", "0")));
    parameters.put(
        "rootfs",
        Setting.of(
            ImageContainer.disk(config, "rootfs").storage()
                + ":"
                + new ByteSize(ImageContainer.rootSize(config)).gib().toPlainString()));
    if (pool != null) {
      parameters.put("pool", Setting.of(pool));
    }
    if ("unmanaged".equals(config.value("ostype"))) {
      parameters.put("ostype", Setting.of("unmanaged"));
    }
    owner.run(new Operation.Create(GuestType.LXC, temporary, parameters));
    return new ImageMark(source.image(), ImageMark.settings(beside(owner).config().values()));
  }

  /**
   * Proxmox neither hands over nor removes a {@code rootfs}, so an empty volume takes its place
   * first (pve-container, src/PVE/API2/LXC.pm {@code move_volume}).
   */
  void handOver(ImageContainer owner) {
    ImageContainer container = beside(owner);
    DiskSetting.Attach root = ImageContainer.disk(container.config(), "rootfs");
    container.run(
        setting(Map.of("mp0", Setting.of(root.storage() + ":" + PLACEHOLDER_GIB + ",mp=/mnt"))));
    String empty = ImageContainer.disk(container.config(), "mp0").volume();
    container.run(setting(Map.of("rootfs", Setting.of(empty), slot, Setting.of(root.volume()))));
    container.run(new Operation.HandOver(GuestType.LXC, temporary, slot, owner.vmid()));
  }

  private Operation.Configure setting(Map<String, Setting> values) {
    return new Operation.Configure(
        GuestType.LXC, temporary, new TreeMap<>(values), new TreeSet<>());
  }

  /** Destroys the temporary container, unless another guest has its VMID. */
  void remove(ImageContainer owner) {
    WorkContext context = owner.context();
    String busy =
        context.await(
            Wait.upTo(Duration.ofMinutes(10)),
            () -> {
              ObservedGuest found = context.observer().guest(temporary);
              return found != null && found.isBeingCreated()
                  ? "lxc " + temporary + " is still being created"
                  : null;
            });
    ObservedGuest found = context.observer().guest(temporary);
    if (busy != null) {
      context.remark(busy + "; if it is the temporary container " + name(owner) + ", remove it");
    } else if (found != null && GuestDiff.nameOf(found).equals(name(owner))) {
      // The owner may have moved since an interruption.
      new ImageContainer(temporary, found.node(), context)
          .run(new Operation.Destroy(GuestType.LXC, temporary, true));
    }
  }

  private ImageContainer beside(ImageContainer owner) {
    return new ImageContainer(temporary, owner.node(), owner.context());
  }
}
