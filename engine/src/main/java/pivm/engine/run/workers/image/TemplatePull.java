package pivm.engine.run.workers.image;

import pivm.engine.model.operation.ImageOperation;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.proxmox.ApiCall;

/**
 * Downloads container templates that only a node can fetch: templates from Proxmox's template list,
 * and images from OCI registries.
 */
final class TemplatePull {
  private final NodeFetcher nodes;

  TemplatePull(NodeFetcher nodes) {
    this.nodes = nodes;
  }

  WorkEnd template(ImageOperation.Template template, String node, WorkContext context) {
    ApiCall call =
        ApiCall.post("/nodes/" + node + "/aplinfo")
            .with("storage", template.storage())
            .with("template", template.filename());
    return nodes.fetch(template, call, node, context);
  }

  /** Proxmox appends the file extension to the name. */
  WorkEnd pull(ImageOperation.Pull pull, String node, WorkContext context) {
    ApiCall call =
        ApiCall.post("/nodes/" + node + "/storage/" + pull.storage() + "/oci-registry-pull")
            .with("reference", pull.origin().address())
            .with("filename", pull.filename().replaceFirst("\\.tar$", ""));
    return nodes.fetch(pull, call, node, context);
  }
}
