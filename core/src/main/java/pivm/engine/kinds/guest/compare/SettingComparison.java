package pivm.engine.kinds.guest.compare;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.EffectTable;
import pivm.engine.model.plan.FieldChange;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.schema.GuestKey;

/** Compares a declared setting with a guest's config. Disks are compared separately. */
record SettingComparison(GuestConfig config, EffectRules effects, OmittedParts omitted) {
  private static final String CUTS = "may interrupt its connections";

  /**
   * @param key the definition from the key table; null for an unknown key, which is compared as
   *     plain text
   * @return null if the config is as declared
   */
  @Nullable KeyDifference of(@Nullable GuestKey key, String name, Setting declared) {
    return switch (declared) {
      case Setting.Secret secret -> absent(key, name, secret);
      case Setting.Unset _ -> unset(key, name);
      case Setting.Value(String text) -> key == null ? literal(name, text) : value(key, name, text);
    };
  }

  /** Detects a missing secret. If the secret is set, its value can't be compared. */
  private @Nullable KeyDifference absent(
      @Nullable GuestKey key, String name, Setting.Secret secret) {
    if (config.value(name) != null || config.next(name) != null) {
      return null;
    }
    String shown = "(secret " + secret.reference().shown() + ")";
    EffectRules.Outcome outcome = outcome(key, name, null, shown);
    return new KeyDifference.Set(
        name, secret, outcome.effect(), List.of(KeyDifference.field(name, null, shown, outcome)));
  }

  private @Nullable KeyDifference unset(@Nullable GuestKey key, String name) {
    String now = config.value(name);
    String next = config.next(name);
    if (next != null) {
      EffectRules.Outcome outcome = outcome(key, name, now, null);
      return new KeyDifference.Delete(
          name,
          outcome.effect(),
          List.of(KeyDifference.field(name, now == null ? next : now, null, outcome)));
    }
    return now == null || EffectTable.is(EffectTable.When.NEVER, config, name, new Setting.Unset())
        ? null
        : waiting(name, List.of(waitingField(name, now, null)));
  }

  private @Nullable KeyDifference literal(String name, String text) {
    if (text.equals(config.next(name))) {
      return text.equals(config.value(name))
          ? null
          : waiting(name, List.of(waitingField(name, config.value(name), text)));
    }
    EffectRules.Outcome outcome = effects.ofUnknownKey();
    return new KeyDifference.Set(
        name,
        Setting.of(text),
        outcome.effect(),
        List.of(KeyDifference.field(name, config.value(name), text, outcome)));
  }

  private @Nullable KeyDifference value(GuestKey key, String name, String text) {
    var comparer = new ValueComparer(key, name, omitted);
    String now = config.value(name);
    String next = config.next(name);
    if (comparer.satisfied(text, next)) {
      return comparer.satisfied(text, now)
          ? null
          : waiting(name, waitingFields(comparer, name, now, text));
    }
    String merged = comparer.merged(text, next);
    if (comparer.satisfied(text, now)) {
      return new KeyDifference.Set(
          name,
          Setting.of(merged),
          ChangeEffect.NONE,
          fields(comparer, name, next, text, EffectRules.TAKEN_BACK));
    }
    EffectRules.Outcome outcome = outcome(key, name, now, merged);
    return new KeyDifference.Set(
        name, Setting.of(merged), outcome.effect(), fields(comparer, name, now, text, outcome));
  }

  private EffectRules.Outcome outcome(
      @Nullable GuestKey key, String name, @Nullable String from, @Nullable String to) {
    return key == null ? effects.ofUnknownKey() : effects.of(key, name, from, to);
  }

  private static List<FieldChange> fields(
      ValueComparer comparer,
      String name,
      @Nullable String now,
      String declared,
      EffectRules.Outcome outcome) {
    if (!comparer.composite() || now == null) {
      return List.of(KeyDifference.field(name, now, declared, outcome));
    }
    List<FieldChange> fields = new ArrayList<>();
    for (String part : comparer.differingParts(declared, now)) {
      String to = comparer.part(declared, part);
      boolean cuts = to == null && outcome.effect() == ChangeEffect.LIVE && comparer.connects(part);
      fields.add(
          KeyDifference.field(
              comparer.path(part),
              comparer.part(now, part),
              to,
              cuts ? new EffectRules.Outcome(ChangeEffect.LIVE, CUTS) : outcome));
    }
    return fields.isEmpty() ? List.of(KeyDifference.field(name, now, declared, outcome)) : fields;
  }

  private List<FieldChange> waitingFields(
      ValueComparer comparer, String name, @Nullable String now, String declared) {
    return fields(comparer, name, now, declared, effects.alreadyPending());
  }

  private FieldChange waitingField(String name, @Nullable String from, @Nullable String to) {
    return KeyDifference.field(name, from, to, effects.alreadyPending());
  }

  private static KeyDifference waiting(String name, List<FieldChange> fields) {
    return new KeyDifference.Waiting(name, fields);
  }
}
