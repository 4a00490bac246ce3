package pivm.server.service;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.action.Action;
import pivm.engine.model.action.Parameter;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * A request that a user submits through a form or URL.
 *
 * @param object VMIDs separated by commas, a node or a run; empty for everything that is declared
 * @param detail the values of the action's parameters, separated by spaces. For an action that
 *     switches the power, how long the guest keeps that state if git declares another; for a node's
 *     maintenance, {@link MaintenanceChoices}
 * @param named values by their {@link Parameter#word}, which may have spaces, and go before those
 *     in {@code detail}
 * @param starts true if the guest is started after a restore
 */
public record PageRequest(
    Action action, String object, String detail, Map<String, String> named, boolean starts) {
  /** All other values are only in the detail, from which the plan's heading is made. */
  private static final Set<Parameter> NAMED =
      EnumSet.of(
          Parameter.PATH,
          Parameter.NEW_SNAPSHOT,
          Parameter.NOTE,
          Parameter.NEW_VMID,
          Parameter.BACKUP_STORAGE,
          Parameter.RESTORE_STORAGE);

  /** Applies everything that is declared. */
  public static final PageRequest ALL = new PageRequest(Action.APPLY, "", "");

  /** Tests the planned changes on copies of all affected guests. */
  public static final PageRequest TRY_ALL = new PageRequest(Action.TRY, "", "");

  /** In place of a time, keeps a new power state permanently, by changing the guest's entry. */
  public static final String FOR_GOOD = "git";

  private static final String EDIT = "edit";
  private static final String PROPOSAL = "proposal";
  private static final String REVERT = "revert";

  /** Drops the values and the start that the action doesn't take. */
  public PageRequest {
    var taken = new TreeMap<String, String>();
    for (Parameter one : action.parameters()) {
      String value = named.getOrDefault(one.word(), "");
      if (NAMED.contains(one) && !value.isBlank()) {
        taken.put(one.word(), one == Parameter.PATH ? value : value.strip());
      }
    }
    named = Collections.unmodifiableMap(taken);
    starts = starts && action == Action.RESTORE;
  }

  public PageRequest(Action action, String object, String detail) {
    this(action, object, detail, Map.of(), false);
  }

  /** Saves an edit of the manifests, and applies it and nothing else. */
  public static PageRequest of(EntryEditRequest edit) {
    return new PageRequest(
        Action.APPLY,
        EDIT,
        JsonText.write(
            Json.object()
                .put("kind", edit.kind().name())
                .put("vmid", edit.vmid())
                .put("fields", Json.texts(edit.fields()))
                .put("title", edit.title())
                .put("object", edit.object())
                .build()));
  }

  /** Applies a guest's entry, also over the changes in Proxmox that its folder keeps. */
  public static PageRequest reverting(int vmid) {
    return new PageRequest(Action.APPLY, Integer.toString(vmid), REVERT);
  }

  /** True if the guests are started or stopped, and their entries are changed too. */
  public boolean switchesForGood() {
    return action.is(Action.Trait.SWITCHES_POWER) && detail.equals(FOR_GOOD);
  }

  /** Returns the state in which an action that switches the power leaves its guests. */
  public DesiredGuest.Power power() {
    return action == Action.START ? DesiredGuest.Power.RUNNING : DesiredGuest.Power.STOPPED;
  }

  public boolean reverts() {
    return action == Action.APPLY && detail.equals(REVERT);
  }

  /** Writes a file or a folder back from a snapshot or a backup. */
  public static PageRequest restoring(int vmid, String path, String source) {
    return new PageRequest(
        Action.RESTORE_PATH,
        Integer.toString(vmid),
        source,
        Map.of(Parameter.PATH.word(), path),
        false);
  }

  /** The file or folder to restore; empty if there is none. */
  public String path() {
    return named.getOrDefault(Parameter.PATH.word(), "");
  }

  /** Returns it with the usual values for all that its plan's page lets the user choose. */
  public PageRequest withoutOptions() {
    return new PageRequest(action, object, detail, Map.of(Parameter.PATH.word(), path()), starts);
  }

  /** Returns a restore after which the guest is started. */
  public PageRequest andStart() {
    return new PageRequest(action, object, detail, named, true);
  }

  /** Merges a proposal, and applies it. */
  public static PageRequest merging(String proposal) {
    return new PageRequest(Action.APPLY, PROPOSAL, proposal);
  }

  /** True if it saves an edit or merges a proposal. */
  public boolean editsManifests() {
    return action == Action.APPLY && (object.equals(EDIT) || object.equals(PROPOSAL));
  }

  /** Returns the edit that it saves; null if there is none. */
  public @Nullable EntryEditRequest edit() {
    if (!object.equals(EDIT)) {
      return null;
    }
    try {
      Json.Obj edit = JsonText.read(detail).asObject();
      return new EntryEditRequest(
          EntryEditRequest.Kind.valueOf(edit.text("kind", "")),
          (int) edit.integer("vmid", 0),
          edit.list("fields").stream().map(one -> String.valueOf(one.asText())).toList(),
          edit.text("title", ""),
          edit.text("object", ""));
    } catch (JsonText.Malformed | IllegalArgumentException malformed) {
      throw new AccessRefused(false, "There is no such change.");
    }
  }

  public PageRequest(Action action, int vmid) {
    this(action, Integer.toString(vmid), "");
  }

  public PageRequest(Action action, GuestSelection guests) {
    this(action, guests.text(), "");
  }

  /** Returns the guests that it names; empty if it is about something else. */
  public SortedSet<Integer> vmids() {
    return GuestSelection.parse(object).vmids();
  }

  /** Returns the URL of the request's plan. */
  public String address() {
    return isAll()
        ? "/plan"
        : fields().entrySet().stream()
            .map(one ->
                one.getKey() + "=" + URLEncoder.encode(one.getValue(), StandardCharsets.UTF_8))
            .collect(Collectors.joining("&", "/plan?", ""));
  }

  /** Returns the fields that carry it in a URL or a form. */
  public SequencedMap<String, String> fields() {
    var fields = new LinkedHashMap<String, String>();
    fields.put("do", action.word());
    fields.put("of", object);
    fields.put("with", detail);
    fields.putAll(named);
    if (starts) {
      fields.put("start", "yes");
    }
    return fields;
  }

  /** True if the request applies everything that the manifests declare. */
  public boolean isAll() {
    return equals(ALL);
  }

  /**
   * Returns the heading of the request's plan: {@code Shut down web-01}.
   *
   * @param name the name of the guest or node
   */
  public String heading(String name) {
    return reverts()
        ? "Revert " + name + " to its entry"
        : action.heading(object.isEmpty() ? "" : name, detail);
  }

  /** Returns the values of its parameters. */
  public Map<Parameter, String> values() {
    List<Parameter> parameters =
        action.parameters().stream().filter(one -> one != Parameter.PATH).toList();
    int required = (int) parameters.stream().filter(Parameter::isRequired).count();
    String[] words = detail.split(" ", Math.max(1, required));
    var values = new EnumMap<Parameter, String>(Parameter.class);
    for (int i = 0; i < Math.min(words.length, parameters.size()); i++) {
      if (!words[i].isEmpty()) {
        values.put(parameters.get(i), words[i]);
      }
    }
    for (Parameter one : action.parameters()) {
      if (named.containsKey(one.word())) {
        values.put(one, named.get(one.word()));
      }
    }
    return values;
  }
}
