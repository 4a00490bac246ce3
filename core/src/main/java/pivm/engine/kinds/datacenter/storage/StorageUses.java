package pivm.engine.kinds.datacenter.storage;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.GuestFileOperation;
import pivm.engine.model.operation.ImageOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.SetupHandOver;
import pivm.engine.model.plan.Step;
import pivm.proxmox.GuestType;

/** What the other steps of a plan do on one storage. */
record StorageUses(String id) {

  /**
   * Returns the content types of the volumes that an operation puts on the storage, or attaches.
   */
  private Stream<String> needed(Operation operation) {
    return switch (operation) {
      case Operation.Create create -> named(create.type(), create.parameters());
      case Operation.Configure configure -> named(configure.type(), configure.set());
      case Operation.Clone clone -> on(clone.storage(), disks(clone.type()));
      case Operation.Migrate move ->
          move.storages().values().stream().flatMap(to -> on(to, disks(move.type())));
      case Operation.MoveDisk move -> on(move.storage(), disks(move.type()));
      case ImageOperation.Fetch image -> on(image.storage(), image.content());
      case ImageOperation image -> contents(image.volume(), "images");
      case GuestFileOperation.PutFile put -> on(put.storage(), "snippets");
      case SetupHandOver setup -> on(setup.storage(), "snippets");
      default -> Stream.empty();
    };
  }

  /** The same for the volumes that an operation takes away or grows, which can be done first. */
  private Stream<String> finished(Operation operation, Inventory inventory) {
    return switch (operation) {
      case Operation.MoveDisk move -> disk(inventory.guest(move.vmid()), move.disk());
      case Operation.Resize resize -> disk(inventory.guest(resize.vmid()), resize.disk());
      case ImageOperation.Delete image -> needed(image);
      default -> Stream.empty();
    };
  }

  /**
   * Blocks a change that takes the storage away from another step, or lets it wait for that step.
   *
   * @param after null if the storage is removed
   */
  void keepFor(Storage before, @Nullable Storage after, ObjectFacts facts, ObjectReview review) {
    // The steps that need the storage wait for its change, so waiting for others could deadlock.
    boolean awaited =
        facts.steps().stream()
            .map(Step::operation)
            .anyMatch(one ->
                !(one instanceof ImageOperation.Delete) && needed(one).findAny().isPresent());
    for (Step step : facts.steps()) {
      Operation operation = step.operation();
      List<String> lost =
          Stream.concat(needed(operation), finished(operation, facts.inventory()))
              .filter(one -> holds(before, one, step.node()) && !holds(after, one, step.node()))
              .toList();
      if (!lost.isEmpty() && awaited) {
        review.block(
            "this plan also needs it for %s on %s; keep it, or choose another storage for that"
                .formatted(
                    operation instanceof ImageOperation image
                        ? image.subject()
                        : "guest " + step.vmid(),
                    step.node()));
        return;
      }
      if (!lost.isEmpty()) {
        review.after().add(step.id());
      }
    }
  }

  private static boolean holds(@Nullable Storage storage, String content, String node) {
    return storage != null && storage.onNode(node) && storage.allows(content);
  }

  private Stream<String> on(@Nullable String storage, String content) {
    return id.equals(storage) ? Stream.of(content) : Stream.empty();
  }

  private Stream<String> disk(@Nullable ObservedGuest guest, String key) {
    return guest == null
        ? Stream.empty()
        : GuestDisk.of(guest).stream()
            .filter(disk -> disk.key().equals(key))
            .flatMap(disk -> on(disk.storage(), disks(guest.type())));
  }

  private Stream<String> named(GuestType type, Map<String, Setting> settings) {
    Map<String, String> values = Setting.values(settings);
    return Stream.concat(
        on(values.get("storage"), disks(type)),
        values.values().stream().flatMap(value -> contents(value, disks(type))));
  }

  /** A file's folder names its content type. */
  private Stream<String> contents(String value, String otherwise) {
    return value.contains(id + ":")
        ? Pattern.compile(
                "(?:^|[=,])" + Pattern.quote(id) + ":(?:(iso|vztmpl|import|snippets|backup)/)?")
            .matcher(value)
            .results()
            .map(volume -> volume.group(1) == null ? otherwise : volume.group(1))
        : Stream.empty();
  }

  private static String disks(GuestType type) {
    return type == GuestType.LXC ? "rootdir" : "images";
  }
}
