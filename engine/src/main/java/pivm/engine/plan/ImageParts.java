package pivm.engine.plan;

import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredImages;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.operation.ImageOperation;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.observe.KindObserver;
import pivm.engine.plan.pipeline.NamedTemplates;
import pivm.engine.request.Request;
import pivm.engine.run.workers.image.ImageCache;
import pivm.engine.run.workers.image.ImageFetcher;
import pivm.engine.run.workers.image.ImageKind;
import pivm.engine.run.workers.image.ImageRecords;
import pivm.engine.run.workers.image.ImageTransfer;
import pivm.engine.run.workers.image.ImageWorker;
import pivm.engine.run.workers.image.LocalImages;
import pivm.engine.run.workers.image.RealAddresses;
import pivm.engine.run.workers.image.WebClient;
import pivm.engine.run.workers.oci.ContainerImages;
import pivm.engine.run.workers.oci.RegistryClient;
import pivm.engine.run.workers.oci.TagDigests;
import pivm.engine.store.Store;
import pivm.proxmox.TimeSource;
import pivm.proxmox.command.NodeShell;

/** Creates the components that compare and download images. */
final class ImageParts {
  private final Workspace workspace;
  private final ClusterConnection connection;
  private final Store store;
  private final NodeShell nodes;
  private final WebClient web;
  private final RealAddresses addresses = new RealAddresses();

  ImageParts(
      Workspace workspace,
      ClusterConnection connection,
      String version,
      Store store,
      NodeShell nodes) {
    this.workspace = workspace;
    this.connection = connection;
    this.store = store;
    this.nodes = nodes;
    this.web = new WebClient(workspace.environment(), version);
  }

  /**
   * Creates an observer that compares either all images or only those that the requested guests
   * need; returns null if there are no such images.
   */
  @Nullable KindObserver observer(Request.Reconcile request, DeclaredResources declared) {
    DesiredImages all = declared.of(ResourceKinds.IMAGES);
    RequestedFields fields = request.fields();
    DesiredImages images =
        fields == null || !fields.has(ImageOperation.KIND)
            ? all.neededBy(declared.guests(), request.guests())
            : fields.hasAll(ImageOperation.KIND)
                ? all
                : all.only(image -> fields.objects(ImageOperation.KIND).containsKey(image.os()));
    return images.images().isEmpty() ? null : kind(images);
  }

  NamedTemplates templates(DeclaredResources declared) {
    return new NamedTemplates(() -> declared.of(ResourceKinds.IMAGES), this::kind);
  }

  ImageKind kind(DesiredImages declared) {
    return new ImageKind(
        declared,
        storage(),
        connection.proxmox(),
        connection.observer(),
        web,
        new LocalImages(workspace, new ImageCache(store.downloads())),
        new ImageRecords(store),
        addresses);
  }

  ImageWorker worker() {
    var cache = new ImageCache(store.downloads());
    var fetcher =
        new ImageFetcher(web, cache, TimeSource.system(), new LocalImages(workspace, cache));
    return new ImageWorker(new ImageRecords(store), new ImageTransfer(fetcher, addresses, nodes));
  }

  ContainerImages ofContainers(
      Function<Inventory, IntStream> unusedVmids, Supplier<DesiredState> declared) {
    var digests =
        new TagDigests(new RegistryClient(workspace.environment()), store, TimeSource.system());
    return new ContainerImages(digests, store, nodes, storage(), unusedVmids, declared);
  }

  private String storage() {
    return Objects.requireNonNullElse(
        workspace.settings().text(SettingKeys.IMAGE_STORAGE), "local");
  }
}
