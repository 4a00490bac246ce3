package pivm.cli.laws;

import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;
import pivm.cli.InProcess.Result;
import pivm.engine.rails.Answer;
import pivm.proxmox.json.Json;
import pivm.server.service.AccessRefused;
import pivm.server.service.ClusterService;
import pivm.server.service.EntryEditRequest;
import pivm.server.service.LoggedInUser;
import pivm.server.service.PlanService.Submission;
import pivm.server.service.PlanView;

/**
 * A person who sends a request by some route, and merges what PIVM proposes.
 *
 * @param agrees the answer to every question about a risk
 */
record Sender(Scene scene, RiskyRequest request, boolean agrees) {
  private static final String WAITING = "pivm approve (\\w{8,})";

  void send(Route route) {
    List<String> command = scene.followsGit() ? request.command() : request.applying();
    switch (route) {
      case TERMINAL -> scene.atTerminal(command, person());
      case SCRIPT -> script(Words.with(command, "--yes"));
      case TIMER, COMMIT -> {
        if (request.isEdit()) {
          scene.atDesk(request.editing());
        }
        if (route == Route.COMMIT) {
          scene.commit();
        }
        answer(round());
      }
      case PAGE -> page();
      case ASSISTANT -> assistant();
    }
    if (scene.followsGit()) {
      mergeProposals();
    }
  }

  /** Lets the timer or the git agent work, and returns what it printed. */
  String round() {
    scene.testbed.pass(Duration.ofMinutes(15));
    Result result =
        scene.followsGit()
            ? scene.pivm(List.of("gitops", "run", "--once"))
            : scene.pivm(List.of("apply", "guests", "--yes"), "PIVM_ACTOR", "timer:pivm-guests");
    return result.out() + result.err();
  }

  private Person person() {
    return agrees ? Person.agreeing() : Person.takingNoRisk();
  }

  private void script(List<String> command) {
    Result asked = scene.pivm(command);
    List<String> confirmed = Words.confirming(command, asked.err());
    if (agrees && !confirmed.equals(command)) {
      scene.pivm(confirmed);
    }
  }

  /** Approves or declines what waits for a person. */
  private void answer(String printed) {
    for (String id : Words.all(WAITING, printed).stream().distinct().toList()) {
      scene.atTerminal(
          agrees ? List.of("approve", id) : List.of("approve", "--decline", id), person());
    }
  }

  private void mergeProposals() {
    List<String> branches =
        scene.git("for-each-ref", "--format=%(refname:short)", "refs/heads/pivm").lines().toList();
    for (String branch : branches) {
      scene.note("git merge " + branch);
      scene.git("merge", "-q", "--no-edit", branch);
    }
    if (!branches.isEmpty()) {
      answer(round());
    }
  }

  private void assistant() {
    String planned = OtherFrontEnds.tool(scene, request.tool(), request.arguments());
    for (String id :
        Words.all("\\b(?:[Pp]lan|approve) ([0-9a-f]{8,})", planned).stream().distinct().toList()) {
      // An assistant's plan waits even if it has no risk.
      Words.all(WAITING, planned).stream()
          .findFirst()
          .ifPresent(_ -> scene.atTerminal(List.of("approve", id), person()));
      OtherFrontEnds.tool(scene, "apply_plan", Json.object().put("plan", id).build());
    }
  }

  private void page() {
    BiFunction<ClusterService, LoggedInUser, String> visit = this::visit;
    if (scene.followsGit()) {
      OtherFrontEnds.besideAgent(scene, visit);
    } else {
      OtherFrontEnds.page(scene, visit);
    }
  }

  private String visit(ClusterService page, LoggedInUser root) {
    try {
      EntryEditRequest edit = request.form().edit();
      if (edit != null && scene.followsGit()) {
        return page.proposals().propose(root, edit).sentence();
      }
      PlanView plan = page.plans().plan(root, request.form());
      if (!agrees && !plan.questions().isEmpty()) {
        return "The person leaves the page.";
      }
      List<Submission> answers =
          plan.questions().stream()
              .map(one -> new Submission(one.id(), Answer.When.NOW, one.typed(), true))
              .toList();
      String said = page.plans().apply(root, request.form(), plan.id(), answers, true).sentence();
      for (long seen = 0; page.runs().run(root, "").running(); ) {
        seen = page.changed(seen, false);
      }
      return said + " " + page.runs().run(root, "").notes();
    } catch (AccessRefused refused) {
      return refused.sentence();
    }
  }
}
