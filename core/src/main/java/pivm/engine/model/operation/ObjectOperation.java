package pivm.engine.model.operation;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.DestructiveAction;
import pivm.engine.model.plan.Fingerprint;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.UndoRemainder;
import pivm.proxmox.ApiCall;
import pivm.proxmox.command.NodeCommand;

/**
 * Creates, changes or removes an object of the cluster's configuration, such as a storage.
 *
 * @param call the API call without its secrets and digest, which are added when the call is sent
 * @param values the fields that it writes, in their normal form
 * @param basis fingerprint of the object when the plan was made; empty if it didn't exist
 * @param risks the consequences that a person has to approve
 * @param following the calls after the first, if one call can't make the change
 */
@JournalName("write-object")
public record ObjectOperation(
    ObjectKind kind,
    String id,
    ChangeAction action,
    ApiCall call,
    SortedMap<String, Setting> values,
    String basis,
    @Fingerprint.Omitted List<RequiredPrivileges> needs,
    List<Risk> risks,
    List<ApiCall> following)
    implements Work {

  /** The call of an object that Proxmox has no API for. It is never sent. */
  public static final ApiCall NO_CALL = ApiCall.get("/");

  /**
   * A consequence of a change.
   *
   * @param effect starts with a verb, and contains {@code {}} as a placeholder for the affected
   *     objects: {@code leave {} without a backup job}
   */
  public record Risk(@Fingerprint.Omitted String effect, String affected) {
    /** Journals store these words. */
    private static final String WIDE = "possibly disturb many guests ({})";

    /** Returns the risk of a change with a wide reach, whose effect PIVM can't predict. */
    public static Risk wide(String cause) {
      return new Risk(WIDE, cause);
    }

    boolean isWide() {
      return effect.equals(WIDE);
    }

    /** Returns a phrase for each effect, with all that it affects. */
    public static List<String> phrases(List<Risk> risks, Function<List<String>, String> listing) {
      var affected = new LinkedHashMap<String, List<String>>();
      risks.forEach(risk ->
          affected.computeIfAbsent(risk.effect(), _ -> new ArrayList<>()).add(risk.affected()));
      return affected.entrySet().stream()
          .map(one -> one.getKey().replace("{}", listing.apply(one.getValue())))
          .toList();
    }

    public String words() {
      return effect.replace("{}", affected);
    }
  }

  public ObjectOperation {
    values = Collections.unmodifiableSortedMap(new TreeMap<>(values));
    needs = List.copyOf(needs);
    risks = List.copyOf(risks);
    following = List.copyOf(following);
  }

  /** Returns an object's fields after the change, without the secrets that it sends. */
  public SortedMap<String, String> fields(Map<String, String> before) {
    var fields = new TreeMap<>(before);
    fields.keySet().removeIf(name -> values.get(name) instanceof Setting.Unset);
    fields.putAll(Setting.values(values));
    return fields;
  }

  /** False for a part of a {@link SystemChange}. */
  public boolean hasCall() {
    return !call.path().equals(NO_CALL.path());
  }

  public boolean isOfStorage() {
    return kind.word().equals("storages");
  }

  public boolean isOfBackupJob() {
    return kind.word().equals("backup-jobs");
  }

  public boolean isOfHaRule() {
    return kind.word().equals("ha-rules");
  }

  public boolean isOfReplicationJob() {
    return kind.word().equals("replication-jobs");
  }

  /** Returns the mapping that it writes, such as {@code pci/gpu}; null for other objects. */
  public @Nullable String mapping() {
    return switch (kind.word()) {
      case "pci-mappings" -> "pci/" + id;
      case "usb-mappings" -> "usb/" + id;
      case "directory-mappings" -> "dir/" + id;
      default -> null;
    };
  }

  /** Returns a copy with further risks. */
  public ObjectOperation withRisks(List<Risk> more) {
    return new ObjectOperation(
        kind,
        id,
        action,
        call,
        values,
        basis,
        needs,
        Stream.concat(more.stream(), risks.stream()).toList(),
        following);
  }

  @Override
  public Subject asSubject() {
    return kind.subject(id);
  }

  @Override
  public WorkDescription description() {
    var remainder =
        new UndoRemainder(
            subject(),
            "it stays as it is",
            "revert its entry, then run: pivm apply " + kind.word());
    Set<WorkDescription.Trait> traits =
        kind.onlyRoot() ? Set.of(WorkDescription.Trait.ONLY_ROOT) : Set.of();
    return switch (action) {
      case CREATE ->
          new WorkDescription(
              "being created", "created", asked("create", "creating"), remainder, traits);
      case DESTROY ->
          new WorkDescription(
              "being removed", "removed", asked("remove", "removing"), remainder, traits);
      default ->
          new WorkDescription(
              "being changed", "changed", asked("change", "changing"), remainder, traits);
    };
  }

  private List<DestructiveAction> asked(String verb, String doing) {
    if (!hasCall()) {
      // Root approves all changes of a node at once.
      return List.of();
    }
    String effects = String.join(" and ", Risk.phrases(risks, all -> String.join(", ", all)));
    return List.of(
        new DestructiveAction(
            risks.isEmpty() && action != ChangeAction.DESTROY
                ? DestructiveAction.Kind.CONFIGURE_CLUSTER
                : action != ChangeAction.DESTROY && risks.stream().allMatch(Risk::isWide)
                    ? DestructiveAction.Kind.WIDE_REACH
                    : DestructiveAction.Kind.WITHDRAW_OBJECT,
            risks.isEmpty() ? verb : effects + ", by " + doing));
  }

  @Override
  public List<RequiredPrivileges> privileges(String node, boolean byCommit) {
    return needs;
  }

  /**
   * Removals and risky changes can't be approved in a manifest, so a commit doesn't count as
   * approval of them either.
   */
  @Override
  public List<String> commands(String node) {
    if (!hasCall()) {
      return List.of();
    }
    var command = new StringBuilder(NodeCommand.of(call).printable());
    values.forEach((name, value) -> {
      if (value instanceof Setting.Secret) {
        String variable = "$" + name.toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9]", "_");
        String[] named = name.split("\\.", 2);
        String item = named.length < 2 ? "" : " --" + named[0] + " name=" + named[1] + " ";
        int start = item.isEmpty() ? -1 : command.indexOf(item);
        Matcher url =
            Pattern.compile(Pattern.quote(" --" + name.replace("_login", "")) + " ('?)http://")
                .matcher(command);
        if (url.find()) {
          // The secret FIELD_login is a part of the URL in FIELD.
          command.insert(url.end(), url.group(1) + "\"" + variable + "\"@" + url.group(1));
        } else if (start < 0) {
          command.append(" --").append(name).append(" \"").append(variable).append('"');
        } else {
          command.insert(start + item.length() - 1, ",value=\"" + variable + "_BASE64\"");
        }
      }
    });
    return Stream.concat(
            Stream.of(command.toString()),
            following.stream().map(one -> NodeCommand.of(one).printable()))
        .toList();
  }
}
