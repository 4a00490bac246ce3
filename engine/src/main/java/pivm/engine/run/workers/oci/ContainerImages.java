package pivm.engine.run.workers.oci;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ImageMark;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.ImageReference;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.ContainerImageOperation;
import pivm.engine.model.operation.ContainerImageOperation.MarkImage;
import pivm.engine.model.operation.ContainerImageOperation.PullImage;
import pivm.engine.model.operation.ContainerImageOperation.ReplaceRoot;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.ImageOffers;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.observe.GuestLocation;
import pivm.engine.observe.VmidPolicy;
import pivm.engine.run.progress.CallSettlement;
import pivm.engine.run.work.CutOff;
import pivm.engine.run.work.OperationWorker;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.engine.run.workers.image.BoundedParallel;
import pivm.engine.store.Store;
import pivm.proxmox.Upid;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.RedactedValue;

/**
 * Finds the images that containers should run, and carries out each {@link
 * ContainerImageOperation}.
 */
public final class ContainerImages implements OperationWorker {
  private static final Duration LOOKUP_LIMIT = Duration.ofSeconds(20);
  private static final Duration STEADY = Duration.ofSeconds(15);

  private final TagDigests digests;
  private final RootRecords records;
  private final PulledArchives archives;
  private final ArchivePull pulls;
  private final NodeShell nodes;
  private final String storage;
  private final Function<Inventory, IntStream> unused;

  /** The VMIDs that temporary containers got, since steps run side by side. */
  private final Set<Integer> taken = ConcurrentHashMap.newKeySet();

  /**
   * @param storage the storage for pulled images
   * @param unused lists the VMIDs that no guest or entry has
   */
  public ContainerImages(
      TagDigests digests,
      Store store,
      NodeShell nodes,
      String storage,
      Function<Inventory, IntStream> unused,
      Supplier<DesiredState> declared) {
    this.digests = digests;
    this.records = new RootRecords(store);
    this.archives = new PulledArchives(store, records, declared);
    this.pulls = new ArchivePull(digests, store, archives);
    this.nodes = nodes;
    this.storage = storage;
    this.unused = unused;
  }

  private record Wanted(ImageReference image, String architecture) {}

  /**
   * Asks the registries, once for each image. A container that runs its pinned image needs no
   * answer.
   *
   * @param recent true if answers from the last minutes are good enough, as long as they ask for no
   *     change
   */
  public ImageOffers offers(List<DesiredGuest> entries, Inventory inventory, boolean recent)
      throws InterruptedException {
    Map<Integer, ImageOffers.Offer> offers = new TreeMap<>();
    Map<Integer, Wanted> open = new TreeMap<>();
    Map<Wanted, Set<String>> present = new HashMap<>();
    for (DesiredGuest entry : entries) {
      if (entry.origin() instanceof Origin.Image(ImageReference image, _)
          && entry.power() != DesiredGuest.Power.ABSENT) {
        GuestConfig config = inventory.config(entry.vmid());
        String arch =
            config == null ? Setting.values(entry.settings()).get("arch") : config.value("arch");
        String architecture = "arm64".equals(arch) ? "arm64" : "amd64";
        if (image.equals(ImageMark.imageOf(config))) {
          offers.put(entry.vmid(), new ImageOffers.Current(image, architecture, 0));
        } else {
          var wanted = new Wanted(image, architecture);
          ImageReference has = ImageMark.imageOf(config);
          open.put(entry.vmid(), wanted);
          present
              .computeIfAbsent(wanted, _ -> new TreeSet<>())
              .add(has != null ? has.digest() : "");
        }
      }
    }
    List<Wanted> questions = open.values().stream().distinct().toList();
    List<TagDigests.Lookup> answers =
        BoundedParallel.map(
            questions,
            LOOKUP_LIMIT,
            // Another machine may have installed a newer image since the last answer.
            one ->
                digests.of(
                    one.image(),
                    one.architecture(),
                    last ->
                        recent
                            && (last.problem() != null
                                || Set.of(last.digest()).equals(present.get(one)))),
            one ->
                new TagDigests.Lookup(
                    Instant.EPOCH, "", "", one.image().registry() + " did not respond in time"));
    open.forEach((vmid, wanted) -> {
      TagDigests.Lookup answer = answers.get(questions.indexOf(wanted));
      ImageReference image = wanted.image().at(answer.digest());
      String problem = answer.problem();
      offers.put(
          vmid,
          problem == null
              ? new ImageOffers.Current(image, wanted.architecture(), records.failures(vmid, image))
              : new ImageOffers.Unanswered(
                  problem,
                  problem.equals(RegistryClient.missing(wanted.image()))
                      && !cameFrom(inventory.guest(vmid), wanted.image())));
    });
    return new ImageOffers(storage, offers);
  }

  /** A tag that the registry has dropped must not hold up its container's other changes. */
  private static boolean cameFrom(@Nullable ObservedGuest guest, ImageReference image) {
    ImageReference has = guest == null ? null : ImageMark.imageOf(guest.config());
    return has != null && !image.pinned() && has.tagged().equals(image.tagged());
  }

  /** Returns the previous root disks that these containers still have. */
  public ImageOffers previous(Collection<Integer> vmids, Inventory inventory) {
    Map<Integer, ImageOffers.Offer> offers = new TreeMap<>();
    for (int vmid : vmids) {
      ObservedGuest guest = inventory.guest(vmid);
      RootRecords.SpareRoot root = guest == null ? null : records.previous(vmid, guest.config());
      if (root != null) {
        offers.put(
            vmid,
            new ImageOffers.Previous(
                root.mark().image(), List.copyOf(root.mark().values().keySet())));
      }
    }
    return new ImageOffers(storage, offers);
  }

  @Override
  public WorkEnd work(Step step, WorkContext context) {
    var container = new ImageContainer(step.vmid(), step.node(), context);
    return switch ((ContainerImageOperation) step.operation()) {
      case PullImage pull -> pulls.run(pull, step.node(), context);
      case MarkImage mark -> mark(mark, container);
      case ReplaceRoot work -> replace(work, container, step.effect() == ChangeEffect.RESTART);
    };
  }

  private WorkEnd replace(ReplaceRoot work, ImageContainer container, boolean restarts) {
    WorkContext context = container.context();
    WorkEnd end = replacement(work, container, List.of()).run(() -> spare(context), restarts);
    if (end.status() == StepStatus.DONE) {
      archives.prune(container.node(), context);
    }
    return end;
  }

  @Override
  public CallSettlement settle(CutOff cutOff, WorkContext context) {
    GuestLocation place = context.observer().locate(cutOff.work().vmid());
    var container =
        new ImageContainer(
            cutOff.work().vmid(), place == null ? cutOff.node() : place.node(), context);
    WorkEnd end =
        switch ((ContainerImageOperation) cutOff.work()) {
          case PullImage _ -> {
            Upid task = cutOff.task();
            if (task != null) {
              context.follow(task);
            }
            yield WorkEnd.skipped("the next run checks the archive");
          }
          case ContainerImageOperation _ when place == null ->
              WorkEnd.failed("the container is gone");
          case MarkImage mark -> resume(mark, container);
          case ReplaceRoot work -> replacement(work, container, cutOff.marks()).finish();
        };
    if (end.status() == StepStatus.FAILED) {
      return new CallSettlement.Failed(end.message(), end.message(), List.of());
    }
    return end.status() == StepStatus.DONE
        ? new CallSettlement.Done(end.message(), List.of())
        : new CallSettlement.NotDone(end.message());
  }

  private RootReplacement replacement(
      ReplaceRoot work, ImageContainer container, List<String> marks) {
    return new RootReplacement(work, new ImageTrial(container, nodes, STEADY), records, marks);
  }

  /** The journal lacks passwords, so keys that hold one are left to the next plan. */
  private static WorkEnd resume(MarkImage work, ImageContainer container) {
    var known = new TreeMap<>(work.declared());
    boolean incomplete = known.values().removeIf(RedactedValue::isMasked);
    WorkEnd end = mark(new MarkImage(work.vmid(), work.image(), known), container);
    return incomplete
        ? WorkEnd.done(
            end.message()
                + "; run pivm apply before you start it, since settings with passwords may be missing")
        : end;
  }

  private static WorkEnd mark(MarkImage work, ImageContainer container) {
    GuestConfig config = container.config();
    if (!work.image().equals(ImageMark.imageOf(config))) {
      var mark = new ImageMark(work.image(), ImageMark.settings(config.values()));
      container.write(config, mark, mark.with(ImageMark.settings(work.declared())), Map.of());
    }
    return WorkEnd.done("it has the image " + work.image().brief());
  }

  private int spare(WorkContext context) {
    Inventory seen = context.observer().outline();
    VmidPolicy policy = VmidPolicy.of(context.proxmox());
    return unused
        .apply(seen)
        .filter(vmid -> taken.add(vmid) && policy.isFree(vmid))
        .findFirst()
        .orElseThrow();
  }
}
