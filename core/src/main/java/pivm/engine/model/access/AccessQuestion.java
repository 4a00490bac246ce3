package pivm.engine.model.access;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.GuestSelector;

/**
 * Something that one may be allowed to do: {@code delete tag:prod}, {@code VM.Clone /pool/shop}.
 *
 * @param action the phrase of an {@link AccessVerb}, or a privilege's name
 * @param target a {@link GuestSelector}, or a path
 */
public record AccessQuestion(String action, String target) {
  public static final AccessQuestion ADMINISTER =
      new AccessQuestion(AccessVerb.GRANT.phrase(), "/");

  /**
   * @throws IllegalArgumentException with a message for users
   */
  public static AccessQuestion parse(String text) {
    String words = text.strip().replaceAll("\\s+", " ");
    if (words.matches("(?i)become[ -](an )?admin(istrator)?")) {
      return ADMINISTER;
    }
    int last = words.lastIndexOf(' ');
    if (last < 0 || AccessVerb.find(words) != null) {
      throw new IllegalArgumentException(
          "expected a verb and what it acts on, such as: delete db-1");
    }
    String action = words.substring(0, last).replaceFirst("(?i)^use (\\S+) on$", "$1");
    String target = target(words.substring(last + 1));
    AccessVerb verb = AccessVerb.find(action);
    String sample = target.startsWith("/") ? target : "/vms";
    if (verb == null
        ? !action.matches("[A-Za-z]+\\.[A-Za-z.]+")
        : verb.privileges(sample).isEmpty()) {
      throw new IllegalArgumentException(
          "\""
              + action
              + "\" is not a verb for "
              + target
              + "; use a privilege's name, or one of: "
              + Stream.of(AccessVerb.values())
                  .filter(one -> !one.privileges(sample).isEmpty())
                  .map(AccessVerb::word)
                  .collect(Collectors.joining(", ")));
    }
    return new AccessQuestion(verb == null ? action : verb.phrase(), target);
  }

  /**
   * Normalizes a target.
   *
   * @throws IllegalArgumentException with a message for users
   */
  public static String target(String typed) {
    int colon = typed.indexOf(':') + 1;
    String word =
        (typed.substring(0, colon).toLowerCase(Locale.ROOT) + typed.substring(colon))
            .replaceFirst("^storage:(?=.)", "/storage/")
            .replaceFirst("^guest:", "");
    String path = AccessPaths.normalize(word);
    if (word.startsWith("/")
        && path.matches(
            "/|/vms(/\\d{3,9})?|/(access|mapping|nodes|pool|sdn|storage)(/[\\w./-]+)?")) {
      return path;
    }
    if (!word.matches("((tag|pool|node|name):)?[^:,/][^:,]*")) {
      throw new IllegalArgumentException(
          "\""
              + typed
              + "\" is neither a guest, tag:NAME, pool:NAME, storage:NAME, nor a path such as /nodes/NAME, /pool/NAME or /vms/100");
    }
    return word;
  }

  /** Returns the paths of the objects that a target stands for. */
  public static List<String> paths(String target, Inventory inventory) {
    if (target.startsWith("/")) {
      return List.of(target);
    }
    GuestSelector selector = GuestSelector.of(target);
    return inventory.guests().values().stream()
        .filter(guest ->
            selector.selects(guest.vmid(), guest.name(), guest.tags(), guest.pool(), guest.node()))
        .map(guest -> AccessPaths.guest(guest.vmid()))
        .toList();
  }

  /** False if the target selects no guest, or is the path of something that doesn't exist. */
  boolean hasObject(AccessState state, Inventory inventory) {
    if (!target.startsWith("/")) {
      return !paths(target, inventory).isEmpty();
    }
    String name = AccessPaths.name(target);
    String last = name.substring(name.indexOf('/') + 1);
    return name.isEmpty()
        || switch (AccessPaths.kind(target)) {
          case "vms" -> inventory.guest(AccessPaths.vmid(target)) != null;
          case "nodes" -> inventory.node(name) != null;
          case "storage" -> inventory.storage(name) != null;
          case "pool" -> state.pools().containsKey(name);
          case "access" ->
              name.matches("groups|realm")
                  || (name.startsWith("groups/") && state.groups().contains(last))
                  || (name.startsWith("realm/") && state.realms().containsKey(last));
          default -> true;
        };
  }

  public boolean isAboutStorage() {
    return target.startsWith("/storage/");
  }

  /**
   * Returns the privileges of which any one is enough; empty if the cluster has no such privilege.
   */
  public List<String> privileges(AccessState state) {
    AccessVerb verb = AccessVerb.find(action);
    return verb != null
        ? verb.privileges(target.startsWith("/") ? target : "/vms")
        : state.roles().getOrDefault(AccessState.ADMINISTRATOR, Set.of()).stream()
            .filter(action::equalsIgnoreCase)
            .toList();
  }

  /** Returns the words after "can", for some objects: {@code delete 14 guests}. */
  public String text(String objects) {
    return equals(ADMINISTER)
        ? "become administrator"
        : (AccessVerb.find(action) == null ? "use " + action + " on" : action) + " " + objects;
  }
}
