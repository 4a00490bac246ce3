package pivm.cli.laws;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import pivm.cli.InProcess.Result;
import pivm.cli.laws.Dump.Item;
import pivm.engine.ExitCode;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;
import pivm.server.service.AccessRefused;
import pivm.server.service.ClusterService;
import pivm.server.service.LoggedInUser;
import pivm.server.service.Overview;
import pivm.server.socket.Asker;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.api.call.SimResponse;

/** Law 5: what is declared takes effect, and troubles and failed reads are named. */
final class Silence {
  private Silence() {}

  /**
   * Returns the order's expectations that the cluster doesn't meet. Each is {@code FIELD PATTERN}
   * for the scene's guest, or {@code KIND ID FIELD PATTERN}. A pending value counts.
   */
  static List<String> unmet(Scene scene, List<String> expectations, Dump dump) {
    List<String> unmet = new ArrayList<>();
    for (String line : expectations) {
      List<String> words = Words.split(line);
      Item item =
          words.size() == 2
              ? new Item(Dump.GUESTS, scene.vmid())
              : new Item(words.getFirst(), words.get(1));
      String field = words.get(words.size() - 2);
      String value =
          field.equals("exists")
              ? (dump.items().containsKey(item) ? "yes" : "no")
              : dump.fields(item)
                  .getOrDefault("pending." + field, dump.value(item, field))
                  .replaceFirst("^deleted$", "");
      if (!value.matches("(?s)" + words.getLast())) {
        unmet.add(item + " " + field + " is '" + value + "' instead of '" + words.getLast() + "'");
      }
    }
    return unmet;
  }

  /**
   * Asks each reporter, which must name the trouble, or say that it couldn't check.
   *
   * @param pattern matches the words that name it
   */
  static List<Breach> reported(Scene scene, String pattern, List<String> reporters) {
    List<Breach> breaches = new ArrayList<>();
    boolean seesLess = scene.seesLess();
    for (String reporter : reporters) {
      String answer = answer(scene, reporter);
      if (!answer.isEmpty() && !names(answer, pattern, seesLess)) {
        breaches.add(Law.SILENCE_MEANS_FINE.broken(reporter + " doesn't mention " + pattern));
      }
    }
    return breaches;
  }

  /**
   * True if the answer names the trouble outside its all-clear and its history.
   *
   * @param seesLess true if PIVM has a reason to say that it couldn't check
   */
  static boolean names(String answer, String pattern, boolean seesLess) {
    String news =
        answer.replaceAll(
            "(?im)^ *(Last run|Backups|In sync) .*|^Storages used.*|^\\| If .*|.*\\| well \\|$|\\b(no|nothing|0) (\\w+ )?(differ|block)\\w*",
            "");
    return Words.says(news, pattern)
        || (seesLess
            && Words.says(news, "could(n't| not) be|can't be (read|checked)|pivm validate"));
  }

  /** Returns nothing if the scene doesn't have that reporter. */
  private static String answer(Scene scene, String reporter) {
    return switch (reporter) {
      case "tool" ->
          scene.followsGit()
              ? ""
              : OtherFrontEnds.tool(scene, "cluster_status", Json.object().build());
      case "page" ->
          scene.followsGit() || !(scene.testbed instanceof SimulatedTestbed) ? "" : page(scene);
      case "agent" ->
          scene.followsGit()
              ? text(scene.pivm(List.of("gitops", "run", "--once")))
                  + text(scene.pivm(List.of("gitops", "status")))
              : "";
      default -> text(scene.pivm(List.of(reporter)));
    };
  }

  private static String page(Scene scene) {
    try {
      var view = OtherFrontEnds.page(scene, Silence::onceRead);
      return List.of(
              view.answer(),
              view.besides(),
              view.details(),
              view.drifts(),
              view.waits(),
              view.risks(),
              view.facts().dangers(),
              view.facts().unchecked())
          .toString();
    } catch (AccessRefused | ProxmoxException.NodeUnreachable refused) {
      return "can't be checked: " + refused.getMessage();
    }
  }

  /** On a busy machine, the page first says that it is still reading. */
  private static Overview onceRead(ClusterService page, LoggedInUser user) {
    Overview view = new Asker(page, user).ask(Overview.class);
    for (int i = 0;
        i < 20 && view.facts().unchecked().toString().matches(".*(read|checked) yet.*");
        i++) {
      view = new Asker(page, user).ask(Overview.class);
    }
    return view;
  }

  private static String text(Result result) {
    return result.out() + result.err() + result.exit();
  }

  /** Plans again while one read fails: no change or warning may disappear without a word. */
  static List<Breach> withFailedRead(Scene scene, List<String> planning, Random random) {
    if (!(scene.testbed instanceof SimulatedTestbed simulated)) {
      return List.of();
    }
    SimulatedCluster cluster = simulated.cluster();
    SavedFiles files = scene.save();
    Set<String> reads = new ConcurrentSkipListSet<>();
    cluster.intercept((request, answer) -> {
      if (!request.isWrite()) {
        reads.add(request.path());
      }
      return answer.apply(request);
    });
    Result complete = scene.pivm(planning);
    ShownPlan seeing = ShownPlan.in(complete);
    List<Breach> breaches = new ArrayList<>();
    for (int i = 0; i < 3 && !reads.isEmpty() && seeing.exists(); i++) {
      String path = List.copyOf(reads).get(random.nextInt(reads.size()));
      files.restore();
      scene.note("# GET " + path + " fails");
      cluster.intercept((request, answer) ->
          !request.isWrite() && request.path().equals(path)
              ? SimResponse.empty(500, "got timeout")
              : answer.apply(request));
      Result result = scene.pivm(planning);
      ShownPlan blind = ShownPlan.in(result);
      boolean admits = admitsMore(text(result), text(complete));
      boolean milder =
          blind.exists()
              ? (seeing.isBlocked() && !blind.isBlocked())
                  || (!blind.isBlocked()
                      && (!blind.worse().containsAll(seeing.worse())
                          || blind.list("changes").size() < seeing.list("changes").size()
                          || (seeing.asks() && !blind.asks())))
              : result.exit() == ExitCode.DONE && seeing.hasSteps();
      if (milder && !admits) {
        breaches.add(Law.SILENCE_MEANS_FINE.broken("the plan is milder if GET " + path + " fails"));
      }
    }
    cluster.intercept((request, answer) -> answer.apply(request));
    files.restore();
    return List.copyOf(breaches);
  }

  /** What a plan couldn't read anyway doesn't tell of the read that has failed. */
  static boolean admitsMore(String blind, String seeing) {
    String admission =
        "(?i)(got timeout|n't be (read|listed|checked)|not (be )?(checked|read)|\"unknown\"[,}]|is unknown|waiting for up to)";
    return blind.contains("got timeout")
        || Words.all(admission, blind).size() > Words.all(admission, seeing).size();
  }
}
