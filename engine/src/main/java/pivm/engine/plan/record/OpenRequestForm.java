package pivm.engine.plan.record;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.memory.Duty;
import pivm.engine.memory.OpenRequest;
import pivm.engine.model.operation.Operation;
import pivm.engine.plan.request.RequestForm;
import pivm.engine.request.Request;
import pivm.engine.run.history.OperationForm;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.RecordVariants;
import pivm.proxmox.json.Json;

/** The JSON format of open requests. */
final class OpenRequestForm {
  private static final RecordCodec PARTS =
      RecordCodec.COMMON.with(
          new RecordCodec.Adapter<>(
              Request.class, RequestForm::write, form -> RequestForm.read(form.asObject())),
          new RecordCodec.Adapter<>(
              Operation.class, OperationForm::write, form -> OperationForm.read(form.asObject())));
  private static final RecordVariants<Duty> DUTIES =
      new RecordVariants<>(
          Duty.class,
          PARTS,
          "duty",
          Map.of(
              "changes",
              Duty.Changes.class,
              "start",
              Duty.Start.class,
              "restore",
              Duty.Restore.class,
              "check",
              Duty.Check.class,
              "entries",
              Duty.Entries.class,
              "clean-up",
              Duty.CleanUp.class));
  private static final RecordCodec CODEC =
      PARTS.with(
          new RecordCodec.Adapter<>(
              Duty.class,
              DUTIES::write,
              form -> Objects.requireNonNull(DUTIES.read(form.asObject()))));

  private OpenRequestForm() {}

  static Json write(List<OpenRequest> all) {
    return all.isEmpty() ? Json.Null.NULL : CODEC.json(all);
  }

  /**
   * @throws PivmException if the document holds anything but open requests
   */
  static List<OpenRequest> read(Json document) {
    List<OpenRequest> all = new ArrayList<>();
    for (Json form :
        document.isNull() || document instanceof Json.Arr
            ? document.elements()
            : List.of(document)) {
      try {
        all.add(CODEC.read(OpenRequest.class, form.asObject()));
      } catch (RuntimeException unreadable) {
        throw new PivmException(
            ExitCode.FAILED,
            unreadable,
            "Record %d in requests.json, PIVM's list of unfinished work, is damaged. Nothing was changed."
                .formatted(all.size() + 1),
            "To give that work up, remove the record or the file. It is in PIVM's state folder, or on a node in /etc/pve/priv/pivm.");
      }
    }
    return all;
  }
}
