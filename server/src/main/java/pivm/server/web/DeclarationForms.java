package pivm.server.web;

import java.util.List;
import java.util.Map;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.server.page.DatacenterPage;
import pivm.server.page.DraftPreview;
import pivm.server.page.EditPage;
import pivm.server.page.FieldInputs;
import pivm.server.page.FirewallPage;
import pivm.server.page.FormValues;
import pivm.server.page.NewGuestPage;
import pivm.server.page.ObjectForm;
import pivm.server.page.PageFrame;
import pivm.server.page.RuleForm;
import pivm.server.page.SelectionPage;
import pivm.server.service.AccessRefused;
import pivm.server.service.ClusterService;
import pivm.server.service.DraftView;
import pivm.server.service.EditEnding;
import pivm.server.service.EditView;
import pivm.server.service.EntryEditRequest;
import pivm.server.service.EntryEditRequest.Kind;
import pivm.server.service.FirewallView;
import pivm.server.service.GuestSelection;
import pivm.server.service.Hardware;
import pivm.server.service.LoggedInUser;
import pivm.server.service.NewGuestView;
import pivm.server.service.PageRequest;
import pivm.server.service.SelectionView;
import pivm.server.socket.Asker;

/** The forms that edit the manifests. */
record DeclarationForms(ClusterService service, LoggedInUser visitor, PageFrame frame) {
  static final String ADD = "/new";
  private static final String GUESTS = "/guests";
  private static final String EDIT = "/guests/\\d{1,9}/edit";

  static boolean isForm(String path) {
    return path.equals(ADD)
        || path.equals(SelectionPage.PATH)
        || path.equals(DatacenterPage.EDIT)
        || path.equals(RuleForm.PATH)
        || path.matches(EDIT);
  }

  /**
   * @param given the submitted form, or else the query
   */
  String page(String path, FormData given, boolean submitted) {
    var asker = new Asker(service, visitor);
    return switch (path) {
      case DatacenterPage.EDIT -> {
        String type = given.text(submitted ? "f.type" : "type");
        EditView seen =
            service
                .proposals()
                .editObject(
                    visitor,
                    given.text("kind"),
                    given.text("verb").equals("add") ? "" : given.text("id").strip(),
                    type);
        yield frame.page(
            DatacenterPage.address(ClusterCollections.get(given.text("kind")).family().word()),
            "Datacenter",
            ObjectForm.of(given.text("kind"), type, seen, preview(given, submitted)));
      }
      case RuleForm.PATH ->
          frame.page(
              FirewallPage.PATH,
              "Add a rule",
              RuleForm.of(asker.ask(FirewallView.RuleChoices.class), preview(given, submitted)));
      case SelectionPage.PATH ->
          frame.page(
              GUESTS,
              "Change a guest",
              SelectionPage.preview(
                  asker.ask(SelectionView.class, GuestSelection.parse(given.text("of"))),
                  given.text("job"),
                  preview(given, true)));
      case ADD ->
          frame.page(
              GUESTS,
              "New guest",
              NewGuestPage.of(asker.ask(NewGuestView.class), preview(given, submitted)));
      default -> {
        int vmid = PageViews.number(path.replaceAll("\\D", ""), 0);
        if (!given.text(EditPage.ADD).isEmpty()) {
          Hardware hardware = Hardware.of(given.text(EditPage.ADD));
          yield frame.page(
              GUESTS,
              "Add a " + hardware.noun(),
              EditPage.adding(
                  vmid,
                  hardware,
                  service.proposals().newHardware(visitor, vmid, hardware),
                  preview(given, submitted)));
        }
        yield frame.page(
            GUESTS,
            "Change a guest",
            EditPage.of(vmid, service.proposals().edit(visitor, vmid), preview(given, submitted)));
      }
    };
  }

  private DraftPreview preview(FormData given, boolean submitted) {
    EditEnding ending = service.proposals().ending(visitor);
    if (!submitted) {
      return new DraftPreview(
          ending,
          new FormValues(Map.of(RuleForm.OWNER, List.of(given.text(RuleForm.OWNER))), ""),
          null,
          null,
          null,
          frame);
    }
    EntryEditRequest request = null;
    FormData form = given;
    try {
      form = NewGuestForm.encrypted(given, service.proposals(), visitor);
      request = request(form);
      return ending == EditEnding.PROPOSE
          ? new DraftPreview(
              ending,
              values(form),
              request,
              service.proposals().draft(visitor, request),
              null,
              frame)
          : new DraftPreview(
              ending,
              values(form),
              request,
              null,
              service.plans().plan(visitor, PageRequest.of(request)),
              frame);
    } catch (AccessRefused refused) {
      if (refused.unknown()) {
        throw refused;
      }
      return new DraftPreview(
          ending,
          values(form),
          request,
          DraftView.refused(refused.sentence().lines().toList()),
          null,
          frame);
    }
  }

  private static FormValues values(FormData form) {
    return new FormValues(form.fields(), "");
  }

  /** Returns the change that a form requests. */
  static EntryEditRequest request(FormData form, ClusterService service, LoggedInUser visitor) {
    return request(NewGuestForm.encrypted(form, service.proposals(), visitor));
  }

  private static EntryEditRequest request(FormData form) {
    int vmid = PageViews.number(form.text("of"), 0);
    String title = form.text("title");
    var inputs = new FieldInputs(values(form));
    return switch (form.text("what")) {
      case "set" -> new EntryEditRequest(Kind.SET, vmid, inputs.changed(), title);
      case "object" ->
          new EntryEditRequest(
              switch (form.text("verb")) {
                case "add" -> Kind.ADD_OBJECT;
                case "set" -> Kind.SET_OBJECT;
                default -> Kind.OBJECT;
              },
              0,
              inputs.changed(),
              title,
              form.text("kind")
                  + "/"
                  + (form.text("id").isBlank() ? inputs.value("id") : form.text("id").strip()));
      case "hardware" -> EditPage.addition(vmid, values(form));
      case "rule" -> RuleForm.request(values(form));
      case "job" ->
          new EntryEditRequest(
              Kind.JOIN_JOB, 0, List.of("backup_job=" + form.text("job")), title, form.text("of"));
      case "add" -> new EntryEditRequest(Kind.ADD, vmid, NewGuestForm.fields(form), title);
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
}
