package pivm.assistant;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.kind.FirewallLikeness;
import pivm.engine.kinds.guest.create.DefaultStorage;
import pivm.engine.kinds.guest.create.TemplateNames;
import pivm.engine.kinds.guest.create.WizardFields;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.model.firewall.FirewallParts;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DeclaredFirewall;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.ImageReference;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.edit.GuestLikeness;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.manifest.edit.NewGuestDefaults;
import pivm.engine.plan.FoundImage;
import pivm.engine.plan.stored.Edit;
import pivm.engine.plan.stored.NextIdRange;
import pivm.engine.plan.stored.Order;
import pivm.engine.rails.rule.AutoName;
import pivm.proxmox.GuestType;
import pivm.proxmox.json.Json;

/**
 * Completes the request for a new guest by filling in its VMID, name, image and packages.
 *
 * @param planned VMIDs that other plans use
 * @param isOnlyChange true if the request has no other changes; the planner itself spreads several
 *     new guests over the nodes
 */
record NewGuestCompletion(ToolContext context, Set<Integer> planned, boolean isOnlyChange) {
  private static final String SERVICE = "service";
  private static final String IMAGE = "image";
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
  List<Edit> created(Edit change) {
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
    boolean placed =
        !Collections.disjoint(set.keySet(), List.of("node", "node_policy", "storage", "net0"));
    DesiredGuest model = copy(set);
    String id = Objects.requireNonNullElse(set.remove("vmid"), change.id());
    String named = set.getOrDefault("hostname", "");
    if (id.isEmpty() && named.matches("auto-.+-[1-9]\\d{2,8}")) {
      id = named.substring(named.lastIndexOf('-') + 1);
    }
    int vmid = id.matches("[1-9]\\d{2,8}") ? Integer.parseInt(id) : free();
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
    Map<String, String> defaults = defaults();
    String sample = sample(set, defaults);
    ObservedGuest source = set.containsKey("template") ? source(sample) : null;
    set.putIfAbsent("type", source == null ? "lxc" : source.type().manifestName());
    if (source != null) {
      set.putIfAbsent("options.tags", String.join(";", source.tags()));
    }
    GuestType type = set.get("type").equals("vm") ? GuestType.QEMU : GuestType.LXC;
    set.putIfAbsent("hostname", AutoName.of(service, vmid));
    List<Edit> all = new ArrayList<>();
    if (!set.containsKey("template") && !defaults.containsKey("template")) {
      FoundImage found =
          context
              .manager()
              .image(
                  set.getOrDefault(IMAGE, "debian-13"),
                  type,
                  set.getOrDefault("node", defaults.get("node")));
      set.put("template", found.template());
      sample = found.volume();
      if (found.declaration() != null) {
        all.add(image(found.declaration()));
      }
    }
    String template = set.getOrDefault("template", "");
    // A clone has to be made where its source is.
    if (model != null
        && isOnlyChange
        && !placed
        && !defaults.containsKey("node")
        && template.matches("[\\w.-]+:.+")) {
      String node =
          new TwinPlacement(context)
              .node(
                  model.vmid(),
                  all.isEmpty() && !template.startsWith(ImageReference.PREFIX) ? template : null);
      if (node != null) {
        set.put("node", node);
      }
    }
    usual(set, defaults, type, sample);
    set.remove(SERVICE);
    set.remove(IMAGE);
    partsLast(set);
    List<String> words = new ArrayList<>();
    set.forEach((name, value) -> words.add(name + "=" + value));
    words.addAll(moreRules);
    String name = PACKAGES.get(service);
    List<String> packages =
        name != null
                && !set.containsKey("setup.packages")
                && context.manager().connection().hasRoot()
            ? List.of(name)
            : List.of();
    int port = !packages.isEmpty() && service.equals("web") ? 80 : 0;
    all.add(new Edit(Edit.Verb.CREATE, Edit.GUEST, String.valueOf(vmid), words, packages, port));
    return all;
  }

  /** Returns the template, with a name replaced by what it means. A name also sets the type. */
  private String sample(Map<String, String> set, Map<String, String> defaults) {
    String template = set.getOrDefault("template", defaults.getOrDefault("template", ""));
    if (!Origin.Named.is(template)) {
      return template;
    }
    TemplateNames names = context.manager().declared().templates(context.seen().guests());
    set.putIfAbsent("type", names.typeOf(template, GuestType.LXC).manifestName());
    GuestType type = "vm".equals(set.get("type")) ? GuestType.QEMU : GuestType.LXC;
    return names.find(template, type, set.getOrDefault("node", defaults.get("node"))).sample();
  }

  /** Derives the service name from a guest name that the user has chosen. */
  private static String service(String name) {
    return name.strip()
        .toLowerCase(Locale.ROOT)
        .replaceAll("^auto-|[.].*", "")
        .replaceAll("[ _]+", "-");
  }

  /**
   * Replaces {@code like=GUEST} with that guest's fields. Fields that the request sets explicitly
   * take precedence.
   *
   * @return that guest; null if the request names none
   */
  private @Nullable DesiredGuest copy(SequencedMap<String, String> set) {
    String like = set.remove("like");
    if (like == null) {
      return null;
    }
    DesiredGuest model = context.manager().declared().guests().guest(context.manager().guest(like));
    if (model == null) {
      throw Order.refused("like requires a guest that is in git; add it with update_git.");
    }
    Map<String, String> fields = GuestLikeness.of(model);
    if (set.containsKey(IMAGE)) {
      fields.remove("template");
    }
    fields.forEach(set::putIfAbsent);
    SequencedMap<String, String> firewall = FirewallLikeness.of(context.manager(), model);
    if (set.containsKey(DeclaredFirewall.FIELD)) {
      firewall.remove(DeclaredFirewall.path(FirewallParts.RULES));
    }
    // The request's own fields, such as firewall.add, edit the copy.
    firewall.keySet().removeAll(set.keySet());
    firewall.reversed().forEach(set::putFirst);
    String purpose = PeerNotes.purpose(Objects.requireNonNullElse(model.hostname(), ""));
    if (!purpose.isEmpty()) {
      set.putIfAbsent(SERVICE, purpose);
    }
    return model;
  }

  /** A default or copied {@code net0} must not overwrite a requested {@code net0.tag}. */
  private static void partsLast(SequencedMap<String, String> set) {
    for (Map.Entry<String, String> field : new LinkedHashMap<>(set).entrySet()) {
      int dot = field.getKey().lastIndexOf('.');
      if (dot > 0
          && !field.getKey().startsWith(DeclaredFirewall.FIELD)
          && set.containsKey(field.getKey().substring(0, dot))) {
        set.putLast(field.getKey(), field.getValue());
      }
    }
  }

  private static Edit image(Json.Obj declaration) {
    var image = ManifestChange.AddImage.of(declaration);
    return new Edit(Edit.Verb.CREATE, "image", image.os(), image.fields());
  }

  /** Adds required fields that the defaults don't contain. */
  private void usual(
      Map<String, String> set, Map<String, String> defaults, GuestType type, String template) {
    if (type == GuestType.QEMU && !NewGuestDefaults.isClone(template)) {
      String storage =
          defaults.getOrDefault(
              "storage",
              DefaultStorage.suggestions(context.seen()).stream().findFirst().orElse("local"));

      // A cloud image's own disk has little free space.
      if (!storage.contains(":") && !template.contains(":iso/")) {
        set.putIfAbsent("storage", storage + ":" + WizardFields.DISK_GIB);
      }
    }
    List<String> requested =
        set.entrySet().stream().map(one -> one.getKey() + "=" + one.getValue()).toList();
    new NewGuestDefaults(defaults)
        .forAssistant(type, template, requested)
        .forEach(set::putIfAbsent);
    String tags = set.getOrDefault("options.tags", "");
    if (!List.of(tags.split("[;,]")).contains(AutoName.TAG)) {
      set.put("options.tags", tags.isEmpty() ? AutoName.TAG : tags + ";" + AutoName.TAG);
    }
  }

  /**
   * Returns the defaults from the guest manifest. Lists and objects are returned as empty values.
   */
  private Map<String, String> defaults() {
    try {
      return GuestManifests.of(context.workspace()).defaults().declared();
    } catch (IOException unreadable) {
      throw new UncheckedIOException("the guest manifest can't be read", unreadable);
    }
  }

  /** Returns the same VMID for the same request, so that asking twice creates only one plan. */
  private int free() {
    var seen = context.seen();
    if (!seen.rights().everything() && !seen.rights().has("/vms", "VM.Audit")) {
      throw Order.refused(
          "This account can't see every guest, so a free VMID can't be determined.");
    }
    var taken = new TreeSet<>(seen.guests().keySet());
    taken.addAll(seen.cluster().claims().keySet());
    taken.addAll(planned);
    context.manager().declared().guests().guests().forEach(one -> taken.add(one.vmid()));
    int id =
        NextIdRange.of(context.workspace().settings(), context.manager().connection().proxmox())
            .lowest(one -> !taken.contains(one));
    planned.add(id);
    return id;
  }

  /** Returns the guest that is cloned; null if the template is an image or doesn't exist. */
  private @Nullable ObservedGuest source(String template) {
    return NewGuestDefaults.isClone(template)
        ? context.seen().guest(Integer.parseInt(template))
        : null;
  }
}
