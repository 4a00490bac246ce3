package pivm.server.manager;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.cluster.ImageQuery;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.image.ImagePlace;
import pivm.engine.kinds.image.ImageState;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.orders.Manager;
import pivm.proxmox.TimeSource;
import pivm.server.manager.cache.ClusterCache;
import pivm.server.service.ImagesView;
import pivm.server.service.ImagesView.Image;
import pivm.server.service.ImagesView.Location;
import pivm.server.service.Overview.Fact;
import pivm.server.service.SearchResult.Other;

/** Builds the images page, which lists each image with its locations. */
record ImageApi(ClusterCache cache, TimeSource time) implements ManagedKinds.Source {
  /**
   * Images are downloaded from external servers, so those servers aren't queried on every page
   * view.
   */
  private static final Duration FRESH = Duration.ofMinutes(15);

  private record CachedStates(List<ImageState> states, Instant at) {}

  /** Finds images by search terms. Outdated image lists are refreshed in the background. */
  List<Other> find(AccessRights rights, Predicate<String> fits) {
    var inventory = cache.view().planned().inventory();
    List<ImageState> seen =
        cache.getAndRefresh(
            "image names", FRESH, manager -> manager.ask(new ImageQuery(inventory, false)));
    return seen == null
        ? List.of()
        : ImageQuery.seenBy(seen, new Visibility(rights)).stream()
            .map(one -> one.os().isEmpty() ? one.volume().replaceFirst(".*/", "") : one.os())
            .distinct()
            .filter(fits)
            .map(name -> new Other("Image", name, "/images"))
            .toList();
  }

  /**
   * Returns the declared images. The guests that use each image are omitted, because finding them
   * would require reading every guest's configuration.
   */
  static List<Image> declared(Manager manager, Inventory inventory, AccessRights rights)
      throws InterruptedException {
    return manager.declared().of(ResourceKinds.IMAGES).images().isEmpty()
        ? List.of()
        : joined(
            manager.ask(new ImageQuery(inventory, false), new Visibility(rights)).stream()
                .filter(one -> one.state() != ImageState.State.OBSOLETE)
                .toList());
  }

  private CachedStates seen(Manager manager, Inventory inventory) throws InterruptedException {
    return new CachedStates(manager.ask(new ImageQuery(inventory, true)), time.now());
  }

  /**
   * Returns the file's column. A shared storage has a single column, regardless of which node it
   * was read from.
   */
  private static @Nullable ImagePlace column(ImageState one) {
    ImagePlace place = one.at();
    return place == null ? null : new ImagePlace(place.storage(), place.owner(), place.shared());
  }

  ImagesView images(AccessRights rights) {
    var inventory = cache.view().planned().inventory();
    return view(cache.get("images", FRESH, manager -> seen(manager, inventory)), rights);
  }

  /** Like {@link #images}, but returns null instead of waiting for slow download sources. */
  @Nullable ImagesView shortly(AccessRights rights) {
    var inventory = cache.view().planned().inventory();
    CachedStates known = cache.shortly("images", FRESH, manager -> seen(manager, inventory));
    return known == null ? null : view(known, rights);
  }

  private ImagesView view(CachedStates cachedStates, AccessRights rights) {
    var places = new TreeSet<ImagePlace>();
    List<ImageState> declared = new ArrayList<>();
    List<ImageState> obsolete = new ArrayList<>();
    for (ImageState one : ImageQuery.seenBy(cachedStates.states(), new Visibility(rights))) {
      boolean old = one.state() == ImageState.State.OBSOLETE;
      (old ? obsolete : declared).add(one);
      ImagePlace place = column(one);
      if (!old && place != null) {
        places.add(place);
      }
    }
    return new ImagesView(
        List.copyOf(places),
        joined(declared),
        joined(obsolete),
        Duration.between(cachedStates.at(), time.now()).toSeconds(),
        !new Visibility(rights).seesEverything());
  }

  /** Combines the locations of each file into one line. */
  private static List<Image> joined(List<ImageState> states) {
    SequencedMap<String, List<ImageState>> files = new LinkedHashMap<>();
    for (ImageState one : states) {
      files.computeIfAbsent(one.os() + "\n" + one.volume(), _ -> new ArrayList<>()).add(one);
    }
    return files.values().stream().map(ImageApi::image).toList();
  }

  private static Image image(List<ImageState> states) {
    ImageState first = states.getFirst();
    var users = new TreeSet<String>();
    var notes = new TreeSet<String>();
    List<Location> spots = new ArrayList<>();
    long size = 0;
    for (ImageState one : states) {
      users.addAll(one.usedBy());
      if (!one.note().isEmpty()) {
        notes.add(one.note());
      }
      Long here = one.size();
      size = here == null ? size : here;
      spots.add(new Location(column(one), one.state()));
    }
    return new Image(
        first.os(),
        first.volume().replaceFirst(".*/", ""),
        first.version(),
        first.newest(),
        size,
        List.copyOf(users),
        spots,
        String.join("; ", notes));
  }

  @Override
  public boolean shows(ResourceKind<?> kind) {
    return kind.equals(ResourceKinds.IMAGES);
  }

  @Override
  public Fact fact(String summary) {
    return new Fact("Images", summary, "/images");
  }

  @Override
  public String summary(Manager manager, Inventory inventory, AccessRights rights)
      throws InterruptedException {
    return summary(declared(manager, inventory, rights));
  }

  private static String summary(List<ImagesView.Image> images) {
    long upToDate =
        images.stream()
            .filter(image ->
                image.spots().stream().allMatch(spot -> spot.state() == ImageState.State.PRESENT))
            .count();
    return images.isEmpty() ? "" : upToDate + " of " + images.size() + " up to date";
  }
}
