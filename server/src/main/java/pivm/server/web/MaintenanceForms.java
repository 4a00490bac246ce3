package pivm.server.web;

import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import pivm.engine.model.action.Action;
import pivm.server.page.MaintenancePage;
import pivm.server.page.PageFrame;
import pivm.server.service.AccessRefused;
import pivm.server.service.ClusterService;
import pivm.server.service.LoggedInUser;
import pivm.server.service.MaintenanceChoices;
import pivm.server.service.MaintenanceView;
import pivm.server.service.PageRequest;
import pivm.server.service.RequestResult;

/** Serves {@code /nodes/NAME/empty} and {@code /nodes/NAME/back}, and handles their forms. */
record MaintenanceForms(ClusterService service) {
  private static final Pattern PATH = Pattern.compile("/nodes/([^/]+)/(empty|back)");

  static boolean serves(String path) {
    return PATH.matcher(path).matches();
  }

  /**
   * True if submitting the form starts a run immediately. Otherwise, the result is shown on the
   * same page.
   */
  static boolean runs(FormData form) {
    return form.text("do").isEmpty();
  }

  private static Matcher parts(String path) {
    Matcher parts = PATH.matcher(path);
    if (!parts.matches()) {
      throw AccessRefused.noPage();
    }
    return parts;
  }

  String page(String path, LoggedInUser visitor, PageFrame frame) {
    Matcher parts = parts(path);
    MaintenanceView seen =
        service.maintenance().forecast(visitor, parts.group(1), parts.group(2).equals("back"));
    return frame.page("/", parts.group(1), MaintenancePage.of(seen, frame));
  }

  /**
   * Each guest's choice is sent in the field {@code shutdown-VMID} as yes, no or move; the field
   * {@code stay} holds a list of guests.
   */
  RequestResult take(String path, FormData form, LoggedInUser visitor) {
    Matcher parts = parts(path);
    if (form.text("do").equals("cancel")) {
      return service.maintenance().cancel(visitor, parts.group(1));
    }
    SortedSet<Integer> moving = MaintenanceChoices.vmids(form.text("moving"));
    var shutDown = new TreeSet<Integer>();
    SortedSet<Integer> stay = MaintenanceChoices.vmids(String.join(",", form.all("stay")));
    form.fields()
        .forEach((name, values) -> {
          if (name.startsWith(MaintenancePage.CHOICE)) {
            (values.getFirst().equals("yes")
                    ? shutDown
                    : values.getFirst().equals("move") ? moving : stay)
                .addAll(MaintenanceChoices.vmids(name.substring(MaintenancePage.CHOICE.length())));
          }
        });
    var request =
        new PageRequest(
            parts.group(2).equals("back") ? Action.BRING_BACK_NODE : Action.EMPTY_NODE,
            parts.group(1),
            new MaintenanceChoices(
                    shutDown, stay, form.text("reason"), form.text("do").equals("window"))
                .detail());
    return service.maintenance().begin(visitor, request, moving);
  }
}
