package pivm.engine.manager.pipeline;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.datacenter.storage.StorageRows;
import pivm.engine.kinds.guest.create.TemplateNames;
import pivm.engine.kinds.image.ImagePlanner;
import pivm.engine.kinds.image.NamedImage;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredImages;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.plan.KindPlanner;
import pivm.engine.observe.Observer;
import pivm.engine.workers.image.ImageKind;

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
    try {
      return TemplateNames.areUsed(all)
          ? new TemplateNames(all, images.get(), existing).sketched()
          : all;
    } catch (PivmException invalidImages) {
      // An action on a guest doesn't depend on the images' manifest.
      return all;
    }
  }

  /**
   * @param created the entries whose guests will be created
   * @param planners those of the same plan, whose downloads the guests can wait for
   */
  public DesiredState resolved(
      DesiredState all,
      Predicate<DesiredGuest> created,
      Inventory inventory,
      List<KindPlanner> planners) {
    if (!TemplateNames.areUsed(all)) {
      return all;
    }
    Map<NamedImage, ImagePlanner> stored = new HashMap<>();
    Inventory planned =
        all.guests().stream().anyMatch(created) ? withStorages(inventory, planners) : inventory;
    return new TemplateNames(all, images.get(), inventory.guests())
        .resolved(
            created,
            (image, node) -> {
              for (KindPlanner planner : planners) {
                if (planner instanceof ImagePlanner downloads && downloads.covers(image)) {
                  return downloads.newest(image, node, true, planned);
                }
              }
              return stored
                  .computeIfAbsent(image, _ -> read(image, inventory))
                  .newest(image, node, false, inventory);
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

  private ImagePlanner read(NamedImage image, Inventory inventory) {
    try {
      return kind.apply(images.get().only(image.entries()::contains)).observe(inventory);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new PivmException(
          ExitCode.FAILED, List.of("Interrupted. Nothing was changed."), interrupted);
    }
  }

  /** Adds the configurations of the clones' sources that weren't known before the first reading. */
  static Inventory withSources(DesiredState entries, Inventory inventory, Observer observer) {
    Map<Integer, ObservedGuest> sources = new HashMap<>();
    for (DesiredGuest entry : entries.guests()) {
      if (entry.named() != null
          && entry.origin() instanceof Origin.Clone clone
          && inventory.guest(clone.source()) instanceof ObservedGuest listed
          && listed.config() == null
          && inventory.online(listed.node())) {
        sources.computeIfAbsent(
            clone.source(), vmid -> Objects.requireNonNullElse(observer.guest(vmid), listed));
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
