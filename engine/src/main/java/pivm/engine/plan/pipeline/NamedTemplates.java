package pivm.engine.plan.pipeline;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.datacenter.storage.StorageRows;
import pivm.engine.kinds.guest.create.TemplateNames;
import pivm.engine.kinds.image.ImagePlanner;
import pivm.engine.kinds.image.NamedImage;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredImage;
import pivm.engine.model.manifest.DesiredImages;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.plan.KindPlanner;
import pivm.engine.observe.Observer;
import pivm.engine.run.workers.image.ImageKind;

/**
 * Looks up the names in entries' {@code template}. Nothing is read unless an entry has one.
 *
 * @param kind reads some of the declared images
 */
public record NamedTemplates(
    Supplier<DesiredImages> images, Function<DesiredImages, ImageKind> kind) {
  /** For plans that create no guests. */
  static final NamedTemplates OF_GUESTS =
      new NamedTemplates(
          () -> DesiredImages.NONE,
          _ -> {
            throw new IllegalStateException("no image is declared");
          });

  /** Returns entries from which no guest may be created. */
  public DesiredState sketched(DesiredState all, Map<Integer, ObservedGuest> existing) {
    return TemplateNames.areUsed(all) ? names(all, existing).sketched() : all;
  }

  /** An error in the images' manifest only holds up the guests that may need an image. */
  private TemplateNames names(DesiredState all, Map<Integer, ObservedGuest> existing) {
    try {
      return new TemplateNames(all, images.get(), existing);
    } catch (PivmException invalid) {
      return new TemplateNames(all, null, existing);
    }
  }

  /**
   * Adds a planner for the images that new guests name, unless the plan has them anyway. So a guest
   * gets the newest version, whichever kinds its request names.
   *
   * @param created the entries whose guests will be created
   */
  List<KindPlanner> withImages(
      List<KindPlanner> planners,
      DesiredState all,
      Predicate<DesiredGuest> created,
      Inventory inventory) {
    List<DesiredImage> missing =
        needed(all, created, inventory).stream()
            .filter(image -> covering(planners, image) == null)
            .flatMap(image -> image.entries().stream())
            .toList();
    return missing.isEmpty()
        ? planners
        : Stream.<KindPlanner>concat(Stream.of(read(missing, inventory)), planners.stream())
            .toList();
  }

  private List<NamedImage> needed(
      DesiredState all, Predicate<DesiredGuest> created, Inventory inventory) {
    return TemplateNames.areUsed(all)
        ? names(all, inventory.guests()).imagesOf(created)
        : List.of();
  }

  private static @Nullable ImagePlanner covering(List<KindPlanner> planners, NamedImage image) {
    for (KindPlanner planner : planners) {
      if (planner instanceof ImagePlanner downloads && downloads.covers(image)) {
        return downloads;
      }
    }
    return null;
  }

  /** Returns entries from which guests can be created, as far as their images are stored. */
  public DesiredState resolved(
      DesiredState all, Predicate<DesiredGuest> created, Inventory inventory) {
    return resolved(all, created, inventory, List.of());
  }

  /**
   * @param planners those of the same plan; an image that none of them downloads must be stored
   */
  DesiredState resolved(
      DesiredState all,
      Predicate<DesiredGuest> created,
      Inventory inventory,
      List<KindPlanner> planners) {
    if (!TemplateNames.areUsed(all)) {
      return all;
    }
    Inventory planned =
        all.guests().stream().anyMatch(created) ? withStorages(inventory, planners) : inventory;
    return names(all, inventory.guests())
        .resolved(
            created,
            (image, node) -> {
              ImagePlanner downloads = covering(planners, image);
              return downloads == null
                  ? read(image.entries(), inventory).newest(image, node, false, inventory)
                  : downloads.newest(image, node, true, planned);
            });
  }

  /** An image may go to a storage that the same plan adds. */
  private static Inventory withStorages(Inventory inventory, List<KindPlanner> planners) {
    return planners.stream()
        .filter(planner -> planner.kind().equals(StorageRows.STORAGES.kind()))
        .findFirst()
        .map(storages -> storages.provide(inventory))
        .orElse(inventory);
  }

  private ImagePlanner read(List<DesiredImage> entries, Inventory inventory) {
    try {
      return kind.apply(images.get().only(entries::contains)).observe(inventory);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new PivmException(ExitCode.FAILED, interrupted, "Interrupted. Nothing was changed.");
    }
  }

  /** Adds the configurations of the clones' sources that weren't known before the first reading. */
  static Inventory withSources(DesiredState entries, Inventory inventory, Observer observer) {
    Map<Integer, ObservedGuest> sources = new HashMap<>();
    for (DesiredGuest entry : entries.guests()) {
      ObservedGuest listed =
          entry.named() != null && entry.origin() instanceof Origin.Clone clone
              ? inventory.guest(clone.source())
              : null;
      if (listed != null && listed.config() == null && inventory.online(listed.node())) {
        sources.computeIfAbsent(
            listed.vmid(), vmid -> Objects.requireNonNullElse(observer.guest(vmid), listed));
      }
    }
    if (sources.isEmpty()) {
      return inventory;
    }
    var guests = new TreeMap<>(inventory.guests());
    guests.putAll(sources);
    return inventory.withGuests(guests);
  }
}
