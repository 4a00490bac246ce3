package pivm.engine.run.history;

import java.time.Duration;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.Work;
import pivm.engine.model.plan.JournalNames;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.RecordCodec.Adapter;
import pivm.engine.store.RecordVariants;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.RedactedValue;
import pivm.proxmox.json.Json;

/**
 * The JSON format of operations. Secrets are only stored as references, and passwords inside config
 * values are masked as in plans. So a value that was read back must not be sent if it {@link
 * RedactedValue#isMasked is masked}.
 */
public final class OperationForm {

  private static final RecordVariants<Operation> OPERATIONS =
      new RecordVariants<>(
          Operation.class,
          RecordCodec.COMMON
              .withNames(JournalNames.COMPONENTS)
              .withFlat(Work.journalParts())
              .with(
                  new Adapter<>(
                      GuestType.class,
                      type -> Json.of(type.apiName()),
                      json -> "qemu".equals(json.asText()) ? GuestType.QEMU : GuestType.LXC),
                  new Adapter<>(
                      Duration.class,
                      time -> Json.of(time.toSeconds()),
                      json -> Duration.ofSeconds(Long.parseLong(String.valueOf(json.asText())))),
                  new Adapter<>(Setting.class, OperationForm::setting, OperationForm::setting)),
          "do",
          JournalNames.OPERATIONS);

  public static Json.Obj write(Operation operation) {
    return masked("", OPERATIONS.write(operation)).asObject();
  }

  private static Json masked(String key, Json value) {
    return switch (value) {
      case Json.Obj object -> {
        Json.Builder members = Json.object();
        object.members().forEach((name, member) -> members.put(name, masked(name, member)));
        yield members.build();
      }
      case Json.Arr(var items) ->
          new Json.Arr(items.stream().map(item -> masked("", item)).toList());
      case Json.Str(String text) -> Json.of(RedactedValue.of(key, text));
      default -> value;
    };
  }

  /**
   * Parses an operation.
   *
   * @throws IllegalArgumentException if the operation is unknown
   */
  public static Operation read(Json.Obj form) {
    Operation known = OPERATIONS.read(form);
    if (known == null) {
      throw new IllegalArgumentException("unknown operation " + form.text("do"));
    }
    return known;
  }

  private static Json setting(Setting setting) {
    return switch (setting) {
      case Setting.Value(String text) -> Json.of(text);
      case Setting.Secret(SecretReference reference) -> reference.written();
      case Setting.Unset _ -> Json.Null.NULL;
    };
  }

  private static Setting setting(Json json) {
    if (json instanceof Json.Obj form) {
      SecretReference secret = SecretReference.of(form);
      if (secret == null) {
        throw new IllegalArgumentException("unknown location for a secret: " + form.text("secret"));
      }
      return new Setting.Secret(secret);
    }
    String text = json.asText();
    return text == null ? new Setting.Unset() : Setting.of(text);
  }

  private OperationForm() {}
}
