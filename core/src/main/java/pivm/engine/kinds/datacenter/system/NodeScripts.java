package pivm.engine.kinds.datacenter.system;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.DeclaredContent;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectRunChanges;
import pivm.engine.kinds.collection.SecretForm;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.NodeSystem;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.read.ScriptDigests;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.UndoRemainder;
import pivm.proxmox.json.Json;

/**
 * A script exists once it has ended well on a node. Only the node's record tells that, and whether
 * its check was approved.
 */
final class NodeScripts extends SystemShape {
  static final String CHECK = "check";
  static final String IN_EFFECT = "in_effect";
  private static final String RAN = "script:";
  private static final String APPROVED = "check:";

  /**
   * @param always false if it only runs when its check fails
   */
  record Run(String text, @Nullable String check, boolean always) {
    /**
     * @param known the node's record, which gets what is true after these actions
     */
    List<String> actions(String name, Map<String, String> known) {
      String script = "script " + name + " " + SecretForm.base64(text);
      known.put(RAN + name, ScriptDigests.of(text));
      if (check == null) {
        known.remove(APPROVED + name);
        return List.of(script);
      }
      known.put(APPROVED + name, SecretForm.base64(check));
      String checked = name + " " + SecretForm.base64(check);
      return always
          ? List.of(script, "checked " + checked)
          : List.of("unless " + checked, script, "checked " + checked);
    }
  }

  @Override
  public List<Address> provides(ObjectDifference change) {
    return change.removes() ? List.of() : anything(change);
  }

  /** The node only runs the check if its record has the same text. */
  @Override
  public List<String> questions(String key, Map<String, String> wanted) {
    String check = wanted.getOrDefault(CHECK, "");
    return check.isEmpty() ? List.of() : List.of("check " + key + " " + SecretForm.base64(check));
  }

  @Override
  public SortedMap<String, Json.Obj> objects(NodeSystem system) {
    var all = new TreeMap<String, Json.Obj>();
    system
        .recorded(RAN)
        .forEach((name, version) ->
            all.put(
                name,
                Json.object()
                    .put(DeclaredContent.VERSION, version)
                    .putIfPresent(CHECK, approved(name, system))
                    .putIfPresent(IN_EFFECT, fails(name, system) ? "0" : null)
                    .build()));
    return all;
  }

  private static @Nullable String approved(String name, NodeSystem system) {
    String text = system.fact("record", APPROVED + name);
    return text.isEmpty()
        ? null
        : new String(Base64.getMimeDecoder().decode(text), StandardCharsets.UTF_8);
  }

  private static boolean fails(String name, NodeSystem system) {
    return system.fact("check", name).equals("fails");
  }

  /** A check ends with its field. Only a script whose check fails has to be put into effect. */
  @Override
  public DesiredObject complete(DesiredObject entry, ObjectFacts facts) {
    String id = entry.id();
    if (entry.absent() || entry.ignored().contains(CHECK)) {
      return entry;
    }
    if (entry.value(CHECK) == null) {
      return entry.with(CHECK, new Setting.Unset());
    }
    return entry.value(IN_EFFECT) == null
            && Reading.attempt(() -> fails(row().key(id), system(row().owner(id), facts.reader())))
                .orElse(false)
        ? entry.with(IN_EFFECT, Setting.of("1"))
        : entry;
  }

  @Override
  public boolean accepts(String field, Setting declared, Map<String, String> values) {
    return super.accepts(field, declared, values)
        || (field.equals(IN_EFFECT) && declared.equals(Setting.of("0")));
  }

  @Override
  public Json.Obj imported(Json.Obj entry) {
    return entry.without(IN_EFFECT);
  }

  @Override
  public boolean isSame(Map<String, String> planned, Map<String, String> now) {
    return Stream.of(DeclaredContent.VERSION, CHECK)
        .allMatch(name -> Objects.equals(planned.get(name), now.get(name)));
  }

  @Override
  void write(String key, ObjectDifference change, SystemDraft draft) {
    String text = draft.content(change.after().get(DeclaredContent.VERSION));
    boolean isNew = change.written().containsKey(DeclaredContent.VERSION);
    String check = change.after().get(CHECK);
    if (change.removes()) {
      draft.note("the node only forgets that it ran; what it did stays");
      draft.remember(RAN + key, null);
      draft.remember(APPROVED + key, null);
    } else if (change.action() == ChangeAction.CHANGE && !isNew && check == null) {
      draft.remember(APPROVED + key, null);
    } else if (text == null) {
      draft.refuse(
          "its text is missing or was just edited; declare source or text, without a version");
    } else if (reboots(text) || (check != null && reboots(check))) {
      draft.refuse(
          "it would reboot the node under its guests; take that line out, and use pivm node reboot");
    } else {
      draft.note(
          isNew
              ? "it runs as root; what it does can't be compared or undone"
              : change.changes(CHECK)
                  ? "it runs again as root if its new check fails"
                  : "its check fails, so it runs again as root");
      if (check != null && change.written().containsKey(CHECK)) {
        draft.note("from now on, each plan runs its check as root");
      }
      draft.script(key, new Run(text, check, isNew));
    }
  }

  private static boolean reboots(String text) {
    return text.lines().anyMatch(line -> line.matches("(systemctl )?reboot( now)?\\s*"));
  }

  @Override
  @Nullable FieldChange running(String key, NodeSystem system) {
    return system.fact("check", key).equals("hangs")
        ? new FieldChange(
            "running",
            "unknown",
            "in effect",
            ChangeEffect.PENDING,
            "its check didn't end within 10 seconds; try it on the node")
        : null;
  }

  @Override
  public UndoRemainder notUndone(ObjectRunChanges done, Json.@Nullable Obj now) {
    return done.remainder(
        done.removed() ? "it isn't run again" : "what this version of it did stays", "");
  }
}
