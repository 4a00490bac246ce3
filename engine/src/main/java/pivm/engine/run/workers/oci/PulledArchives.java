package pivm.engine.run.workers.oci;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ImageMark;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.ImageReference;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.operation.ContainerImageOperation.PullImage;
import pivm.engine.run.work.WorkContext;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.Upid;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.json.Json;

/**
 * Remembers the archives that PIVM has pulled, and deletes those that nothing needs any more. An
 * image whose tag has moved can't be pulled again, so each container's present and previous one
 * stay.
 */
record PulledArchives(Store store, RootRecords roots, Supplier<DesiredState> declared) {
  private static final String DOCUMENT = "images/pulled";

  /** Protects archives that other steps are about to unpack. */
  private static final Duration KEPT = Duration.ofDays(1);

  /**
   * @param wanted when a step last asked for it
   */
  record Archive(PullImage pull, String node, Instant wanted) {
    String key() {
      return node + " " + pull.archive();
    }
  }

  /**
   * @param missing true if PIVM is about to pull it, which makes it PIVM's own
   */
  void wanted(PullImage pull, String node, boolean missing, Instant now) {
    store.change(
        DOCUMENT,
        before -> {
          Json.Obj all = before.asObject();
          // On a shared storage, another node may have pulled it.
          var nodes = new TreeSet<String>(missing ? Set.of(node) : Set.of());
          read(before).stream()
              .filter(one -> one.pull().archive().equals(pull.archive()))
              .forEach(one -> nodes.add(one.node()));
          for (String one : nodes) {
            var archive = new Archive(pull, one, now);
            all = all.with(archive.key(), RecordCodec.COMMON.write(archive));
          }
          return all;
        });
  }

  private static List<Archive> read(Json all) {
    return all.asObject().members().values().stream()
        .map(one -> RecordCodec.COMMON.read(Archive.class, one.asObject()))
        .toList();
  }

  /** Deletes a node's unneeded archives. A failure is only remarked on. */
  synchronized void prune(String node, WorkContext context) {
    Set<String> used = old(node, context).isEmpty() ? null : usedDigests(context);
    if (used == null) {
      return;
    }
    for (Archive archive : old(node, context)) {
      PullImage pull = archive.pull();
      if (!used.contains(pull.image().digest()) && !isDeclared(pull)) {
        String problem = delete(pull, node, context);
        if (problem != null) {
          context.remark(
              "the unneeded archive " + pull.archive() + " can't be deleted: " + problem);
          return;
        }
        store.change(DOCUMENT, all -> all.asObject().without(archive.key()));
        context.remark("deleted the unneeded archive " + pull.archive());
      }
    }
  }

  private List<Archive> old(String node, WorkContext context) {
    return read(store.read(DOCUMENT)).stream()
        .filter(one -> one.node().equals(node) && one.wanted().plus(KEPT).isBefore(context.now()))
        .toList();
  }

  /** A pinned entry may name an index, so its digest can differ from the archive's. */
  private boolean isDeclared(PullImage pull) {
    return declared.get().guests().stream()
        .map(DesiredGuest::origin)
        .anyMatch(origin ->
            origin.equals(new Origin.ContainerTemplate(pull.archive()))
                || (origin instanceof Origin.Image(ImageReference image, _)
                    && image.pinned()
                    && (image.tagged().equals(pull.image().tagged())
                        || image.digest().equals(pull.image().digest()))));
  }

  /** Returns null unless every container can be read. */
  private @Nullable Set<String> usedDigests(WorkContext context) {
    var vmids = new TreeSet<Integer>();
    Inventory read;
    try {
      context.observer().outline().guests().values().stream()
          .filter(guest -> guest.type() == GuestType.LXC)
          .forEach(guest -> vmids.add(guest.vmid()));
      read = context.observer().observe(vmids);
    } catch (ProxmoxException unread) {
      return null;
    }
    Set<String> used = new TreeSet<>();
    for (int vmid : vmids) {
      GuestConfig config = read.config(vmid);
      if (config == null) {
        return null;
      }
      ImageReference image = ImageMark.imageOf(config);
      if (image != null) {
        used.add(image.digest());
      }
      RootRecords.SpareRoot root = roots.previous(vmid, config);
      ImageReference former = root == null ? null : root.mark().image();
      if (former != null) {
        used.add(former.digest());
      }
    }
    return used;
  }

  static boolean exists(PullImage pull, String node, WorkContext context) {
    return context
        .proxmox()
        .call(ApiCall.get(content(pull, node)).with("content", "vztmpl"))
        .objects()
        .stream()
        .anyMatch(one -> pull.archive().equals(one.text("volid")));
  }

  /** Returns why the archive is still there; null if it is gone. */
  static @Nullable String delete(PullImage pull, String node, WorkContext context) {
    try {
      if (!exists(pull, node, context)) {
        return null;
      }
      Upid task =
          Upid.parse(
              context
                  .proxmox()
                  .call(ApiCall.delete(content(pull, node) + "/" + pull.archive()))
                  .asText());
      if (task != null) {
        context.follow(task, _ -> {});
      }
      return exists(pull, node, context) ? "Proxmox still lists it" : null;
    } catch (ProxmoxException refused) {
      return String.valueOf(refused.getMessage()).strip();
    }
  }

  private static String content(PullImage pull, String node) {
    return "/nodes/" + node + "/storage/" + pull.storage() + "/content";
  }
}
