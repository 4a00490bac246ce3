package pivm.server.web;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.server.page.DatacenterPage;
import pivm.server.page.EditPage;
import pivm.server.page.Html;
import pivm.server.page.NewGuestPage;
import pivm.server.page.ObjectForm;
import pivm.server.page.PageFrame;
import pivm.server.page.SelectionPage;
import pivm.server.service.AccessRefused;
import pivm.server.service.ClusterService;
import pivm.server.service.DatacenterView;
import pivm.server.service.EditView;
import pivm.server.service.EntryEditRequest;
import pivm.server.service.EntryEditRequest.Kind;
import pivm.server.service.GuestSelection;
import pivm.server.service.LoggedInUser;
import pivm.server.service.NewGuestView;
import pivm.server.service.SelectionView;

/** Forms for changes that are proposed in git. */
record DeclarationForms(ClusterService service) {
  static final String ADD = "/new";
  private static final String EDIT = "/guests/\\d{1,9}/edit";

  static boolean isForm(String path) {
    return path.equals(ADD)
        || path.equals(SelectionPage.PATH)
        || path.equals(DatacenterPage.EDIT)
        || path.matches(EDIT);
  }

  /**
   * @param form the submitted form; null for a page view
   */
  Html page(String path, @Nullable FormData form, LoggedInUser visitor, PageFrame frame) {
    Map<String, String> sent = new HashMap<>();
    if (form != null) {
      form.fields().keySet().forEach(name -> sent.put(name, form.text(name)));
    }
    EntryEditRequest request = form == null ? null : request(form);
    if (path.equals(SelectionPage.PATH) && request != null) {
      SelectionView seen =
          service.guests().selection(visitor, GuestSelection.parse(request.object()));
      var draft = seen.followed() ? service.proposals().draft(visitor, request) : null;
      return SelectionPage.preview(seen, sent.getOrDefault("job", ""), request, draft, frame);
    }
    if (path.equals(ADD)) {
      NewGuestView seen = service.proposals().newGuest(visitor);
      var draft = request == null ? null : service.proposals().draft(visitor, request);
      return NewGuestPage.of(seen, sent, request, draft, frame);
    }
    EditView seen =
        service.proposals().edit(visitor, PageViews.number(path.replaceAll("\\D", ""), 0));
    var draft =
        request == null || !seen.followed() ? null : service.proposals().draft(visitor, request);
    return EditPage.of(seen, sent, request, draft, frame);
  }

  /**
   * Returns the form for editing a storage, pool or other datacenter object.
   *
   * @param given the query, or the submitted form
   */
  Html object(FormData given, boolean submitted, LoggedInUser visitor, PageFrame frame) {
    DatacenterView seen = service.datacenter(visitor, given.text("kind"));
    DatacenterView.ObjectList list =
        seen.lists().stream()
            .filter(one -> one.word().equals(given.text("kind")))
            .findFirst()
            .orElseThrow(AccessRefused::noPage);
    Map<String, String> sent = new HashMap<>();
    given.fields().keySet().stream()
        .filter(name -> submitted || name.equals("id"))
        .forEach(name -> sent.put(name, given.text(name)));
    EntryEditRequest request = submitted ? request(given) : null;
    var draft =
        request == null || !seen.followed() ? null : service.proposals().draft(visitor, request);
    return ObjectForm.of(list, sent, seen.followed(), request, draft, frame);
  }

  /** Returns the change that a form requests. */
  static EntryEditRequest request(FormData form) {
    int vmid = PageViews.number(form.text("of"), 0);
    String title = form.text("title");
    return switch (form.text("what")) {
      case "set" -> new EntryEditRequest(Kind.SET, vmid, changed(form), title);
      case "object" ->
          new EntryEditRequest(
              switch (form.text("verb")) {
                case "add" -> Kind.ADD_OBJECT;
                case "set" -> Kind.SET_OBJECT;
                default -> Kind.OBJECT;
              },
              0,
              changed(form),
              title,
              form.text("kind") + "/" + form.text("id").strip());
      case "job" ->
          new EntryEditRequest(
              Kind.JOIN_JOB, 0, List.of("backup_job=" + form.text("job")), title, form.text("of"));
      case "add" -> new EntryEditRequest(Kind.ADD, vmid, added(form), title);
      case "place" ->
          new EntryEditRequest(Kind.PLACE, vmid, List.of("node=" + form.text("with")), title);
      case "as-it-runs" -> new EntryEditRequest(Kind.AS_IT_RUNS, vmid, List.of(), title);
      case "keep-object" ->
          new EntryEditRequest(Kind.KEEP_OBJECT, 0, List.of(), title, form.text("of"));
      case "ignore-object" ->
          new EntryEditRequest(Kind.IGNORE_OBJECT, 0, List.of(), title, form.text("of"));
      case "import" -> new EntryEditRequest(Kind.IMPORT, 0, List.of(), title);
      case "ignore" -> new EntryEditRequest(Kind.IGNORE, vmid, List.of(), title);
      default -> throw new AccessRefused(false, "There is no such change. Nothing was proposed.");
    };
  }

  /** Unchanged fields are not part of the request. */
  private static List<String> changed(FormData form) {
    List<String> fields = new ArrayList<>();
    for (String name : form.fields().keySet().stream().sorted().toList()) {
      if (name.startsWith(EditPage.NEW)) {
        String field = name.substring(EditPage.NEW.length());
        String value = form.text(name).strip();
        if (!value.equals(form.text(EditPage.OLD + field))) {
          fields.add(field + "=" + value);
        }
      }
    }
    return fields;
  }

  private static List<String> added(FormData form) {
    String template = form.text("template");
    if (template.matches("(lxc|vm)/\\d+")) {
      return cloned(form, template.split("/", 2));
    }
    boolean container = template.contains(":vztmpl/");
    // A cloud image has no installer, so the login credentials must be set here.
    boolean cloud = template.contains(":import/");
    String tag = form.text("vlan").isBlank() ? "" : ",tag=" + form.text("vlan").strip();
    String bridge = "bridge=" + form.text("bridge") + tag;
    List<String> fields = new ArrayList<>();
    fields.add("type=" + (container ? "lxc" : "vm"));
    put(fields, "hostname", form.text("hostname"));
    put(fields, "template", template);
    put(fields, "memory", form.text("memory"));
    put(fields, "cores", form.text("cores"));
    if (!form.text("storage").isEmpty() && !form.text("disk").isBlank()) {
      put(fields, "storage", form.text("storage") + ":" + form.text("disk").strip());
    }
    put(fields, "net0", container ? "name=eth0," + bridge + ",ip=dhcp" : "virtio," + bridge);
    put(fields, "node", form.text("node"));
    fields.add("state=running");
    if (container) {
      // Without this setting, systemd delays each login by 25 seconds.
      fields.add("options.features=nesting=1");
      put(fields, "ssh_keys", form.text("key"));
    } else if (cloud) {
      fields.add("cloud_init.enable=true");
      fields.add("cloud_init.user=admin");
      fields.add("cloud_init.ipconfig0=ip=dhcp");
      put(fields, "cloud_init.sshkeys", form.text("key"));
    }
    return fields;
  }

  private static void put(List<String> fields, String name, String value) {
    if (!value.isBlank()) {
      fields.add(name + "=" + value.strip());
    }
  }

  /**
   * A clone keeps its template's sizes and network, so the form's are ignored.
   *
   * @param source the template's type and VMID
   */
  private static List<String> cloned(FormData form, String[] source) {
    List<String> fields = new ArrayList<>(List.of("type=" + source[0], "template=" + source[1]));
    put(fields, "hostname", form.text("hostname"));
    put(fields, "node", form.text("node"));
    fields.add("state=running");
    return fields;
  }
}
