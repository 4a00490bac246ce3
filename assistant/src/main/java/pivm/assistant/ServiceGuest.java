package pivm.assistant;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.ConnectionQuery;
import pivm.engine.model.manifest.DeclaredFirewall;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.orders.FreeVmid;
import pivm.engine.orders.edit.NewGuestEntry;
import pivm.engine.plan.stored.Edit;
import pivm.engine.plan.stored.Order;
import pivm.engine.rails.rule.AutoName;
import pivm.proxmox.json.Json;

/**
 * Gives an assistant's new guest its VMID, and the name and packages of its service.
 *
 * @param planned VMIDs that other plans use
 * @param isOnlyChange true if the plan has no other changes
 */
record ServiceGuest(ToolContext context, Set<Integer> planned, boolean isOnlyChange) {
  private static final String SERVICE = "service";

  private static final String NAMING =
      "Guests that assistants create are named auto-SERVICE-VMID: ";

  /** Debian's packages for common services. */
  private static final Map<String, String> PACKAGES =
      Map.ofEntries(
          Map.entry("web", "nginx"),
          Map.entry("nginx", "nginx"),
          Map.entry("apache", "apache2"),
          Map.entry("proxy", "haproxy"),
          Map.entry("haproxy", "haproxy"),
          Map.entry("database", "postgresql"),
          Map.entry("db", "postgresql"),
          Map.entry("postgres", "postgresql"),
          Map.entry("postgresql", "postgresql"),
          Map.entry("mysql", "mariadb-server"),
          Map.entry("mariadb", "mariadb-server"),
          Map.entry("cache", "redis-server"),
          Map.entry("redis", "redis-server"),
          Map.entry("dns", "unbound"));

  /** Returns the changes that create the guest and fetch its image. */
  List<Edit> created(Edit change) throws InterruptedException {
    SequencedMap<String, String> set = new LinkedHashMap<>();
    // The firewall's fields are operations, which may repeat and whose order counts.
    List<String> moreRules = new ArrayList<>();
    for (String text : change.set()) {
      int equals = text.indexOf('=');
      if (equals < 1) {
        throw Order.refused(UntrustedText.value(text) + " is not FIELD=VALUE.");
      }
      String field = text.substring(0, equals);
      if (field.startsWith(DeclaredFirewall.FIELD + ".")
          && (set.containsKey(field) || !moreRules.isEmpty())) {
        moreRules.add(text);
      } else {
        set.put(field, text.substring(equals + 1));
      }
    }
    String called = set.remove("options.name");
    if (called != null && called.matches("auto-.+-\\d{3,}")) {
      set.putIfAbsent("hostname", called);
    } else if (called != null) {
      // Guests created by assistants are named after the service that they provide.
      String other = set.putIfAbsent(SERVICE, service(called));
      if (other != null && !other.equals(service(called))) {
        throw Order.refused(NAMING + "leave out either name or service.");
      }
    }
    DesiredGuest model = model(set);
    String id = Objects.requireNonNullElse(set.remove("vmid"), change.id());
    String named = set.getOrDefault("hostname", "");
    if (id.isEmpty() && named.matches("auto-.+-[1-9]\\d{2,8}")) {
      id = named.substring(named.lastIndexOf('-') + 1);
    }
    int vmid =
        id.matches("[1-9]\\d{2,8}")
            ? Integer.parseInt(id)
            : context.manager().ask(new FreeVmid.Lowest(context.seen(), planned));
    planned.add(vmid);
    if (!id.isEmpty() && !id.equals(String.valueOf(vmid))) {
      throw Order.refused(
          "The id of a new guest must be a VMID. Leave it out to get the next free one.");
    }
    if (context.seen().guest(vmid) != null) {
      throw Order.refused("VMID " + vmid + " is taken. Leave out id to get the next free one.");
    }
    String service = set.getOrDefault(SERVICE, "guest");
    if (!service.matches("[a-z][a-z0-9-]{0,30}")) {
      throw Order.refused(
          NAMING + "write service=WORD, such as web, with letters, digits and dashes.");
    }
    String hostname = set.get("hostname");
    if (hostname != null && !AutoName.isRight(hostname, vmid)) {
      throw Order.refused(
          NAMING
              + "write service="
              + UntrustedText.value(service(hostname))
              + " instead of hostname; "
              + AutoName.byPerson(vmid));
    }
    set.putIfAbsent("hostname", AutoName.of(service, vmid));
    set.remove(SERVICE);
    List<String> words = new ArrayList<>();
    set.forEach((name, value) -> words.add(name + "=" + value));
    words.addAll(moreRules);
    NewGuestEntry entry =
        context
            .manager()
            .ask(new NewGuestEntry.Of(context.seen(), words, model, isOnlyChange, false));
    List<Edit> all = new ArrayList<>();
    Json.Obj declaration = entry.image().declaration();
    if (declaration != null) {
      var image = ManifestChange.AddImage.of(declaration);
      all.add(new Edit(Edit.Verb.CREATE, "image", image.os(), image.fields()));
    }
    String name = PACKAGES.get(service);
    List<String> packages =
        name != null
                && entry.fields().stream().noneMatch(one -> one.startsWith("setup.packages="))
                && context.manager().ask(new ConnectionQuery()).hasRoot()
            ? List.of(name)
            : List.of();
    int port = !packages.isEmpty() && service.equals("web") ? 80 : 0;
    all.add(
        new Edit(
            Edit.Verb.CREATE, Edit.GUEST, String.valueOf(vmid), entry.fields(), packages, port));
    return all;
  }

  /** Derives the service name from a guest name that the user has chosen. */
  private static String service(String name) {
    return name.strip()
        .toLowerCase(Locale.ROOT)
        .replaceAll("^auto-|[.].*", "")
        .replaceAll("[ _]+", "-");
  }

  /**
   * Takes {@code like=GUEST} out, and returns that guest's entry; null if the request names none.
   */
  private @Nullable DesiredGuest model(SequencedMap<String, String> set) {
    String like = set.remove("like");
    if (like == null) {
      return null;
    }
    DesiredGuest model = context.manager().declared().guests().guest(context.manager().guest(like));
    if (model == null) {
      throw Order.refused("like requires a guest that is in git; add it with update_git.");
    }

    String purpose = PeerNotes.purpose(Objects.requireNonNullElse(model.hostname(), ""));
    if (!purpose.isEmpty()) {
      set.putIfAbsent(SERVICE, purpose);
    }
    return model;
  }
}
