package pivm.engine.plan.request;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.kinds.guest.restore.RestoreOptions;
import pivm.engine.kinds.network.NetworkOptions;
import pivm.engine.model.manifest.GuestSetup;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.model.manifest.Setting;
import pivm.engine.request.Request;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.RecordCodec.Adapter;
import pivm.engine.store.RecordVariants;
import pivm.proxmox.json.Json;

/** The JSON format of requests. */
public final class RequestForm {
  private static final RecordVariants<GuestActionPlanner> ACTIONS =
      new RecordVariants<>(
          GuestActionPlanner.class,
          RecordCodec.COMMON
              .withNames(Map.of("timeoutSeconds", "timeout", "target", "name", "secret", "name"))
              .withFlat(GuestSetup.class)
              .with(
                  new Adapter<>(
                      Setting.Secret.class,
                      secret -> Json.of(secret.reference().toString()),
                      json ->
                          new Setting.Secret(
                              Objects.requireNonNull(
                                  SecretReference.parse(String.valueOf(json.asText())))))),
          "do",
          named(GuestActionPlanner.class, Map.of()));

  private static final RecordVariants<Request> REQUESTS =
      new RecordVariants<>(
          Request.class,
          RecordCodec.COMMON
              .withNames(Map.of("guests", "vmids", "goesOn", "continue"))
              .withFlat(RestoreOptions.class)
              .with(
                  new Adapter<>(
                      ResourceKind.class,
                      kind -> Json.of(kind.word()),
                      json ->
                          ResourceKinds.planned(List.of(String.valueOf(json.asText()))).first()),
                  new Adapter<>(
                      GuestActionPlanner.class, ACTIONS::write, json -> action(json.asObject())),
                  new Adapter<>(
                      NetworkOptions.class,
                      RecordCodec.COMMON::write,
                      json -> RecordCodec.COMMON.read(NetworkOptions.DEFAULT, json.asObject()))),
          "request",
          named(
              Request.class,
              Map.of(Request.ChangeOnce.class, "change", Request.TryOut.class, "try")));

  /**
   * Names each variant after its record: {@code back-up} for {@code BackUp}. The names are stored,
   * so a record that is renamed needs an exception.
   */
  private static Map<String, Class<? extends Record>> named(
      Class<?> sealed, Map<Class<?>, String> exceptions) {
    var variants = new HashMap<String, Class<? extends Record>>();
    for (Class<?> variant : sealed.getPermittedSubclasses()) {
      if (variant.isSealed()) {
        variants.putAll(named(variant, exceptions));
        continue;
      }
      String name =
          variant.getSimpleName().replaceAll("(?<=.)(?=[A-Z])", "-").toLowerCase(Locale.ROOT);
      variants.put(exceptions.getOrDefault(variant, name), variant.asSubclass(Record.class));
    }
    return variants;
  }

  public static Json.Obj write(Request request) {
    return REQUESTS.write(request);
  }

  /**
   * Parses a request.
   *
   * @throws IllegalArgumentException if it was written by a later version
   */
  public static Request read(Json.Obj form) {
    return known(REQUESTS.read(form), "request " + form.text("request"));
  }

  private static GuestActionPlanner action(Json.Obj form) {
    return known(ACTIONS.read(form), "action " + form.text("do"));
  }

  private static <T> T known(@Nullable T one, String label) {
    if (one == null) {
      throw new IllegalArgumentException("the " + label + " is not known");
    }
    return one;
  }

  private RequestForm() {}
}
