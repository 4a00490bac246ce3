package pivm.engine.model.plan;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.ImageReference;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.operation.ContainerImageOperation;

/**
 * What the registries offer to the containers that follow an image.
 *
 * @param storage the storage for pulled images
 * @param offers by VMID; a container is missing if no registry was asked for it
 */
public record ImageOffers(String storage, Map<Integer, Offer> offers) {
  public static final ImageOffers NONE = new ImageOffers("", Map.of());

  /** The image that a container should run. */
  public sealed interface Offer {}

  /**
   * @param image with the digest for the container's architecture
   * @param failures how often the container has had it; if it has another one now, each was taken
   *     back
   */
  public record Current(ImageReference image, String architecture, int failures) implements Offer {}

  /**
   * The registry named no image.
   *
   * @param wrongName true if it says that the image doesn't exist, and the container isn't known to
   *     have come from that name
   */
  public record Unanswered(String reason, boolean wrongName) implements Offer {}

  /**
   * The container's previous root disk, to which an undo goes back.
   *
   * @param image null if it is unknown
   * @param settings the names of the settings that came from that image
   */
  public record Previous(@Nullable ImageReference image, List<String> settings) implements Offer {}

  public ImageOffers {
    offers = Map.copyOf(offers);
  }

  /**
   * Takes each requested image for a new one, for previews of manifests that may not make PIVM
   * contact a host.
   */
  public static ImageOffers assumed(DesiredState desired, RequestedFields fields, String storage) {
    Map<Integer, Offer> offers = new TreeMap<>();
    for (DesiredGuest guest : desired.guests()) {
      if (guest.origin() instanceof Origin.Image image
          && fields.ofGuest(guest.vmid()).has(Origin.Image.FIELD)) {
        offers.put(guest.vmid(), new Current(image.reference(), "", 0));
      }
    }
    return new ImageOffers(storage, offers);
  }

  /** Returns why a container's entry can't be applied; null if its image may exist. */
  public @Nullable String obstacle(int vmid) {
    return of(vmid) instanceof Unanswered(String reason, boolean wrongName) && wrongName
        ? "the image " + reason + "; correct its name or tag in \"template\""
        : null;
  }

  public @Nullable Offer of(int vmid) {
    return offers.get(vmid);
  }

  public ContainerImageOperation.PullImage pull(int vmid, Current current) {
    return new ContainerImageOperation.PullImage(
        vmid, current.image(), storage, current.architecture());
  }
}
