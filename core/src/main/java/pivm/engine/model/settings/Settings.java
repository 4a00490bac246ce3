package pivm.engine.model.settings;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inside.AcceptedTroubles;
import pivm.engine.model.inventory.HealthLimits;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.Place;
import pivm.engine.model.manifest.schema.NearestName;

/** The values of all settings, with their origin. */
public final class Settings {

  /**
   * The value of a setting.
   *
   * @param text null if it is not set and has no default
   */
  public record Value(SettingKey key, @Nullable String text, SettingSource source) {

    /** The value for display: secrets are masked, but references to secrets are shown. */
    public String shown() {
      if (text == null) {
        return "";
      }
      if (key.value() instanceof SettingType.DatabaseUrl url) {
        return url.fault(text) == null ? text : "(hidden)";
      }
      return key.secret() ? hidden(text) : text;
    }

    private static String hidden(String token) {
      if (new SettingType.Secret().fault(token) == null) {
        return token;
      }
      int end = token.indexOf('=');
      return (end < 0 ? "" : token.substring(0, end + 1)) + "(hidden)";
    }
  }

  private final SequencedMap<SettingKey, Value> values;
  private final List<Finding> findings;

  private Settings(SequencedMap<SettingKey, Value> values, List<Finding> findings) {
    this.values = Collections.unmodifiableSequencedMap(values);
    this.findings = List.copyOf(findings);
  }

  /**
   * Combines the sources. The order of precedence is command line options, the environment, the
   * file, and finally the defaults.
   *
   * @param options name and value of the given options, by setting
   */
  public static Settings resolve(
      Map<SettingKey, Map.Entry<String, String>> options,
      Map<String, String> environment,
      VariablesFile variables) {
    var findings = new ArrayList<>(variables.findings());
    var values = new LinkedHashMap<SettingKey, Value>();
    for (SettingKey key : SettingKeys.ALL) {
      Value value = value(key, options, environment, variables);
      String fault = value.source() instanceof SettingSource.Default ? null : fault(value);
      if (fault != null) {
        findings.add(finding(Finding.Severity.ERROR, value.source(), key, value, fault));
      }
      values.put(key, value);
    }
    unknown(variables, findings);
    return new Settings(values, findings);
  }

  private static Value value(
      SettingKey key,
      Map<SettingKey, Map.Entry<String, String>> options,
      Map<String, String> environment,
      VariablesFile variables) {
    Map.Entry<String, String> option = options.get(key);
    if (option != null) {
      return new Value(key, option.getValue(), new SettingSource.Option(option.getKey()));
    }
    for (String variable : key.variables()) {
      String set = environment.get(variable);
      if (set != null && !set.isEmpty()) {
        return new Value(key, set, new SettingSource.Environment(variable));
      }
    }
    VariablesFile.Entry entry = variables.entries().get(key.path());
    return entry == null
        ? new Value(key, key.otherwise(), new SettingSource.Default())
        : new Value(key, entry.text(), new SettingSource.File(entry.place()));
  }

  /**
   * Only the environment may contain the token itself; in a file it would be stored on disk, and on
   * the command line other users could see it.
   */
  private static @Nullable String fault(Value value) {
    String text = value.text();
    boolean tokenInEnvironment =
        value.key().secret() && value.source() instanceof SettingSource.Environment;
    return text == null || tokenInEnvironment ? null : value.key().value().fault(text);
  }

  private static Finding finding(
      Finding.Severity severity, SettingSource source, SettingKey key, Value value, String fault) {
    String shown = key.secret() ? "" : " is " + value.text();
    Place place =
        source instanceof SettingSource.File(Place at) ? at : new Place(source.label(), 0, 0);
    return new Finding(severity, place, "", key.path() + shown + "; " + fault);
  }

  private static void unknown(VariablesFile variables, List<Finding> findings) {
    List<String> known = SettingKeys.ALL.stream().map(SettingKey::path).toList();
    variables
        .sections()
        .forEach((section, place) -> {
          if (!SettingKeys.SECTIONS.contains(section)) {
            findings.add(unknown(place, "section " + section, near(section, SettingKeys.SECTIONS)));
          }
        });
    variables
        .entries()
        .forEach((path, entry) -> {
          String section = path.substring(0, path.indexOf('.'));
          if (SettingKeys.SECTIONS.contains(section) && !known.contains(path)) {
            findings.add(unknown(entry.place(), "setting " + path, near(path, known)));
          }
        });
  }

  private static Finding unknown(Place place, String description, @Nullable String near) {
    return Finding.warning(
        place,
        "",
        "there is no " + description + (near == null ? "" : "; did you mean " + near + "?"));
  }

  private static @Nullable String near(String word, List<String> known) {
    return NearestName.find(word, known);
  }

  public List<Value> all() {
    return List.copyOf(values.values());
  }

  /** Errors and warnings. */
  public List<Finding> findings() {
    return findings;
  }

  /** Returns the value of a setting; null if not set. */
  public @Nullable String text(SettingKey key) {
    Value value = values.get(key);
    return value == null ? null : value.text();
  }

  /** Returns the origin of a setting's value. */
  public SettingSource source(SettingKey key) {
    Value value = values.get(key);
    return value == null ? new SettingSource.Default() : value.source();
  }

  private String required(SettingKey key) {
    String text = text(key);
    if (text == null) {
      throw new IllegalStateException(key.path() + " has no default");
    }
    return text;
  }

  public int integer(SettingKey key) {
    return Integer.parseInt(required(key));
  }

  public boolean flag(SettingKey key) {
    String text = text(key);
    return "true".equals(text) || "1".equals(text);
  }

  public Duration duration(SettingKey key) {
    return SettingType.Duration.read(required(key));
  }

  /** Returns the limits of the health check. */
  public HealthLimits healthLimits() {
    return new HealthLimits(
        integer(SettingKeys.CPU_LIMIT) / 100.0,
        integer(SettingKeys.MEMORY_LIMIT) / 100.0,
        StandingAdvice.OVERCOMMIT.isAccepted(this)
            ? Double.POSITIVE_INFINITY
            : integer(SettingKeys.PROMISED_LIMIT) / 100.0,
        integer(SettingKeys.STORAGE_LIMIT) / 100.0,
        duration(SettingKeys.TASK_LIMIT),
        railPolicy(),
        AcceptedTroubles.of(text(StandingAdvice.INSIDE.key())));
  }

  /** Returns the configuration of the safety rails. */
  public RailPolicy railPolicy() {
    String window = text(SettingKeys.WINDOW);
    return new RailPolicy(
        integer(SettingKeys.RAM_HEADROOM),
        RailPolicy.RamBasis.valueOf(required(SettingKeys.RAM_BASIS).toUpperCase(Locale.ROOT)),
        RailPolicy.Foreign.valueOf(required(SettingKeys.FOREIGN).toUpperCase(Locale.ROOT)),
        required(SettingKeys.REQUIRE_BACKUP).equals("block"),
        duration(SettingKeys.RECENT_BACKUP),
        duration(SettingKeys.FALLBACK_AGE),
        text(SettingKeys.BACKUP_STORAGE),
        integer(SettingKeys.BLAST_SHARE),
        integer(SettingKeys.BLAST_MINIMUM),
        integer(SettingKeys.MAX_FAILURES),
        duration(SettingKeys.LOCK_WAIT),
        window == null
            ? null
            : new RailPolicy.MaintenanceWindow(window, duration(SettingKeys.WINDOW_DURATION)),
        duration(SettingKeys.KEEP_UPDATE_SNAPSHOT),
        false);
  }
}
