package pivm.server.web;

import java.time.Instant;
import java.util.Objects;
import org.eclipse.jetty.server.Request;
import org.jspecify.annotations.Nullable;
import pivm.server.page.AssistantPlanPage;
import pivm.server.page.BackupsPage;
import pivm.server.page.DatacenterPage;
import pivm.server.page.FormValues;
import pivm.server.page.GuestPage;
import pivm.server.page.GuestStateText;
import pivm.server.page.GuestsPage;
import pivm.server.page.HistoryPage;
import pivm.server.page.Html;
import pivm.server.page.ImagesPage;
import pivm.server.page.MapPage;
import pivm.server.page.NetworksPage;
import pivm.server.page.NodePage;
import pivm.server.page.OutagesPage;
import pivm.server.page.PageFrame;
import pivm.server.page.PageRequestForm;
import pivm.server.page.PlanPage;
import pivm.server.page.ProposalsPage;
import pivm.server.page.RehearsalPage;
import pivm.server.page.RunPage;
import pivm.server.page.StoragePage;
import pivm.server.page.UpdatesPage;
import pivm.server.service.AccessRefused;
import pivm.server.service.AssistantPlan;
import pivm.server.service.ClusterService;
import pivm.server.service.HistorySearch;
import pivm.server.service.LoggedInUser;
import pivm.server.service.NetworksView;
import pivm.server.service.Overview;
import pivm.server.service.PageHeader.Unconfirmed;
import pivm.server.service.PageRequest;
import pivm.server.service.RunView;
import pivm.server.service.SearchQuery;
import pivm.server.web.LoginSessions.Session;

/** Renders the pages. */
record PageViews(ClusterService service) {
  private static final String GUESTS = "/guests";
  private static final String NODES = "/nodes/";
  private static final String NETWORKS = "/networks";

  /** Prefix of the address of an assistant's plan. */
  static final String PLANS = "/plans/";

  /** Returns a page without a tab. */
  String around(Html body, Request request, Session session) {
    return frame(request, session).page("/problem", "PIVM", body);
  }

  String page(String path, Request request, Session session) {
    LoggedInUser visitor = session.visitor();
    FormData query = FormData.of(request.getHttpURI().getQuery());
    PageFrame frame = frame(request, session);
    return switch (path) {
      case "/" -> frame.page(path, "Map", MapPage.of(service.overview(visitor), frame));
      case GUESTS ->
          frame.page(
              path,
              "Guests",
              GuestsPage.of(
                  service.find(
                      visitor,
                      new SearchQuery(
                          query.text("q"),
                          GuestStateText.find(query.text("state")),
                          number(query.text("page"), 1)))));
      case "/plan" -> plan(visitor, request(query), frame, FormValues.NOTHING);
      case "/run" -> frame.page(path, "Run", RunPage.of(service.runs().run(visitor, ""), frame));
      case "/proposals" ->
          frame.page(path, "Proposals", ProposalsPage.of(service.proposals().all(visitor)));
      case "/outages" -> frame.page(path, "Outages", OutagesPage.of(service.outages(visitor)));
      case "/images" -> frame.page(path, "Images", ImagesPage.of(service.images(visitor)));
      case NETWORKS -> frame.page(path, "Networks", NetworksPage.of(service.networks(visitor)));
      case "/updates" -> frame.page(path, "Updates", UpdatesPage.of(service.updates(visitor)));
      case "/backups" ->
          frame.page(path, "Backups", BackupsPage.of(service.backups(visitor), frame));
      case DatacenterPage.PATH ->
          frame.page("/backups", "Datacenter", DatacenterPage.of(service.datacenter(visitor)));
      case "/history" ->
          frame.page(
              path,
              "History",
              HistoryPage.of(
                  service.history(
                      visitor,
                      new HistorySearch(
                          query.text("q"), query.text("by"), number(query.text("days"), 0)))));
      default -> {
        if (path.equals(DatacenterPage.EDIT)) {
          yield frame.page(
              "/backups",
              "Datacenter",
              new DeclarationForms(service).object(query, false, visitor, frame));
        }
        if (DeclarationForms.isForm(path)) {
          yield declaring(path, null, visitor, frame);
        }
        if (path.startsWith(NETWORKS + "/")) {
          yield confirm(path.substring(NETWORKS.length() + 1), visitor, frame);
        }
        if (MaintenanceForms.serves(path)) {
          yield new MaintenanceForms(service).page(path, visitor, frame);
        }
        if (path.startsWith(StoragePage.PATH)) {
          String name = path.substring(StoragePage.PATH.length());
          yield frame.page(
              "/backups", "Storage " + name, StoragePage.of(service.storage(visitor, name)));
        }
        if (path.startsWith(NODES)) {
          String node = path.substring(NODES.length());
          yield frame.page("/", node, NodePage.of(service.nodes().node(visitor, node)));
        }
        if (path.startsWith(RehearsalPage.PATH)) {
          int rehearsed = number(path.substring(RehearsalPage.PATH.length()), 0);
          yield frame.page(
              "/backups", "Rehearsal", RehearsalPage.of(service.rehearsal(visitor, rehearsed)));
        }
        if (path.startsWith("/run/")) {
          RunView run = service.runs().run(visitor, path.substring(5));
          yield frame.page("/history", "Run", RunPage.of(run, frame));
        }
        if (path.startsWith(PLANS)) {
          AssistantPlan asked = service.assistantPlan(visitor, path.substring(PLANS.length()));
          yield frame.page("/", "Approve a plan", AssistantPlanPage.of(asked, frame));
        }
        int vmid = path.startsWith("/guests/") ? number(path.substring(8), 0) : 0;
        if (vmid == 0) {
          throw AccessRefused.noPage();
        }
        yield frame.page(
            GUESTS, "Guest " + vmid, GuestPage.of(service.guests().guest(visitor, vmid), frame));
      }
    };
  }

  private PageFrame frame(Request request, Session session) {
    LoggedInUser visitor = session.visitor();
    return new PageFrame(service.banner(visitor), visitor, host(request), session.token());
  }

  /** Returns the submitted form with a preview of the proposal. */
  String preview(String path, FormData form, Request request, Session session) {
    PageFrame frame = frame(request, session);
    return path.equals(DatacenterPage.EDIT)
        ? frame.page(
            "/backups",
            "Datacenter",
            new DeclarationForms(service).object(form, true, session.visitor(), frame))
        : declaring(path, form, session.visitor(), frame);
  }

  private String declaring(
      String path, @Nullable FormData form, LoggedInUser visitor, PageFrame frame) {
    Html page = new DeclarationForms(service).page(path, form, visitor, frame);
    return frame.page(
        GUESTS, path.equals(DeclarationForms.ADD) ? "New guest" : "Change a guest", page);
  }

  /** Returns the plan's page, prefilled with the answers from a rejected form. */
  String plan(FormData form, String refusal, Request request, Session session) {
    var filled = new FormValues(form.fields(), refusal);
    return plan(session.visitor(), request(form), frame(request, session), filled);
  }

  private String plan(
      LoggedInUser visitor, PageRequest request, PageFrame frame, FormValues filled) {
    Overview seen = request.isAll() ? service.overview(visitor) : null;
    return frame.page(
        "/plan", "Plan", PlanPage.of(service.plans().plan(visitor, request), seen, frame, filled));
  }

  /** Builds the confirmation page, without the banner that links to it from other pages. */
  private String confirm(String node, LoggedInUser visitor, PageFrame frame) {
    Unconfirmed open =
        service.networks(visitor).nodes().stream()
            .filter(one -> one.name().equals(node))
            .map(NetworksView.Node::unconfirmed)
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
    return frame.page("", "Confirm", NetworksPage.confirm(node, open, frame));
  }

  /** Only requests with an accepted host name reach this method. */
  private static String host(Request request) {
    String host = String.valueOf(Request.getServerName(request));
    return host.indexOf(':') < 0 || host.startsWith("[") ? host : "[" + host + "]";
  }

  /** Parses the request that a URL or form contains. */
  static PageRequest request(FormData form) {
    PageRequest request =
        PageRequestForm.read(form.text("do"), form.text("of"), form.text("with"), Instant.now());
    if (request == null) {
      throw new AccessRefused(false, "There is no such action.");
    }
    return request;
  }

  static int number(String text, int otherwise) {
    return text.matches("\\d{1,9}") ? Integer.parseInt(text) : otherwise;
  }
}
