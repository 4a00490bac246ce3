package pivm.engine.plan;

import java.util.List;
import java.util.SortedSet;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.image.ImageRecord;
import pivm.engine.kinds.image.ImageUses;
import pivm.engine.kinds.image.ImageVersions;
import pivm.engine.model.inventory.VolumeName;
import pivm.engine.plan.pipeline.Pipeline;
import pivm.engine.plan.pipeline.PipelineContext;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.procedures.volume.VolumePlanner;
import pivm.engine.procedures.volume.VolumeSurvey;
import pivm.engine.request.Request;
import pivm.engine.run.workers.image.ImageRecords;

/** Plans the deletion of volumes, except those that manifests need. */
record VolumeRequests(PipelineContext context, DeclaredResources declared) {

  PlanningResult delete(Request.DeleteVolumes request, PlanApprovals answers)
      throws InterruptedException {
    List<VolumeName> named = request.volumes().stream().map(VolumeName::parse).toList();
    var survey = new VolumeSurvey(context.proxmox(), context.observer(), named);
    List<VolumeName> names =
        request.goesOn() == null
            ? named
            : named.stream().filter(name -> !survey.lacks(name)).toList();
    SortedSet<Integer> guests = VolumePlanner.guests(survey, names);
    return new Pipeline(context)
        .planDirectly(
            declared.guests(),
            guests,
            (inventory, _) -> new VolumePlanner(survey, inventory, this::isDeclared).plan(names),
            answers.with(guests));
  }

  boolean isDeclared(VolumeName name) {
    return declared.guests().guests().stream()
            .anyMatch(
                guest -> guest.files().include(name.id()) || ImageUses.names(guest, name.id()))
        || (name.owner() == 0 && !name.isBackup() && isDeclaredImage(name));
  }

  private boolean isDeclaredImage(VolumeName name) {
    ImageRecord known =
        new ImageRecords(context.store())
            .all().stream().filter(one -> one.volume().equals(name.id())).findFirst().orElse(null);
    return declared.of(ResourceKinds.IMAGES).images().stream()
        .anyMatch(image -> ImageVersions.includes(image, name.file(), known));
  }
}
