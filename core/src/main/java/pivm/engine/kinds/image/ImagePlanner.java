package pivm.engine.kinds.image;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredImages;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.operation.ImageOperation;
import pivm.engine.model.plan.KindPlanner;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.PlanOptions;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.model.plan.Provision;
import pivm.engine.model.plan.Step;

/** Plans the kind "images": compares declared images with the files on the storages. */
public final class ImagePlanner implements KindPlanner {
  private final DesiredImages declared;
  private final String storage;
  private final ImageObservation observation;

  /**
   * @param storage the default storage if neither the entry nor the manifest sets one
   */
  public ImagePlanner(DesiredImages declared, String storage, ImageObservation observation) {
    this.declared = declared;
    this.storage = storage;
    this.observation = observation;
  }

  @Override
  public ObjectKind kind() {
    return ImageOperation.KIND;
  }

  @Override
  public int declares(DesiredState desired, Inventory inventory) {
    return declared.images().size();
  }

  @Override
  public SortedSet<Integer> managed(DesiredState desired) {
    return new TreeSet<>();
  }

  @Override
  public Fragment plan(DesiredState desired, Inventory inventory, PlanOptions options) {
    return new ImageDraft(declared, storage, observation, desired, inventory)
        .with(options.sides())
        .fragment();
  }

  @Override
  public List<Provision.Need> needsOf(List<Step> steps, Inventory inventory) {
    return steps.getFirst().operation() instanceof ImageOperation.Fetch fetch
        ? List.of(new Provision.Need(fetch.storageAddress(), Provision.Use.NEW))
        : List.of();
  }

  @Override
  public PlanningNeeds needs(DesiredState desired, Inventory inventory, List<Step> draft) {
    return PlanningNeeds.nothing();
  }

  /**
   * Returns the storages that hold files which will be deleted or replaced if no guest uses them.
   * To make an exact plan, PIVM needs to know which guests use these files.
   */
  public Set<ImagePlace> placesAtRisk(Inventory inventory) {
    var draft =
        new ImageDraft(declared, storage, observation, new DesiredState(List.of()), inventory);
    draft.fragment();
    return new HashSet<>(draft.placesAtRisk());
  }

  /** True if this planner has read all entries of an image. */
  public boolean covers(NamedImage image) {
    return declared.images().containsAll(image.entries());
  }

  /**
   * The file from which to create a guest.
   *
   * @param volume null if there is none
   * @param reason why there is none, to follow the image's name
   * @param unread true if that is because something couldn't be read
   */
  public record Newest(@Nullable String volume, String reason, boolean unread) {}

  /**
   * Finds the newest version of an image.
   *
   * @param node the node that needs it; null for any
   * @param downloads true if this planner's steps run before the guest is created
   */
  public Newest newest(
      NamedImage image, @Nullable String node, boolean downloads, Inventory inventory) {
    return new NewestFile(declared, storage, observation, downloads).of(image, node, inventory);
  }

  /** Returns the state of each declared image on each of its storages, for display. */
  public List<ImageState> states(DesiredState desired, Inventory inventory) {
    var draft = new ImageDraft(declared, storage, observation, desired, inventory);
    draft.fragment();
    return draft.states();
  }
}
