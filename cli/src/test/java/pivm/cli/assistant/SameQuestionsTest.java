package pivm.cli.assistant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.connect.ConfiguredEndpoints;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.engine.manifests.Workspace;
import pivm.engine.orders.ClusterManager;
import pivm.engine.orders.PlanDraft;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.plan.PlanApprovals;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.plan.stored.OrderForm;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.rails.Question;
import pivm.engine.request.Request;
import pivm.engine.run.workers.network.NetworkConfirmation;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.server.manager.ClusterApi;
import pivm.server.service.AssistantPlan;
import pivm.server.service.LoggedInUser;
import pivm.server.service.PageRequest;
import pivm.server.service.PlanService.Submission;
import pivm.server.service.PlanView;
import pivm.simulator.Simulation;

/** The same loss takes the same answer at the terminal, on the page and for an assistant's plan. */
class SameQuestionsTest {
  private static final Terminal PERSON = new Terminal(true, true, true, 200, false);
  private static final Pattern TYPE = Pattern.compile("Type (\\S+?),? (?:to approve|or no)");

  @TempDir Path folder;
  private Simulation simulation;
  private Map<String, String> environment;
  private ClusterApi page;
  private LoggedInUser visitor;

  @BeforeEach
  void start() throws Exception {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(200));
    environment =
        InProcess.over(
            simulation,
            "PIVM_ACTOR",
            "human",
            "PIVM_SETUP_STATE_DIR",
            folder.resolve("state").toString());
    page =
        new ClusterApi(
            this::manager, ConfiguredEndpoints.named(workspace()), "test", TimeSource.system());
    visitor = Objects.requireNonNull(page.login("root@pam", "simulated", "").visitor());
  }

  @AfterEach
  void end() {
    page.close();
    simulation.close();
  }

  private void declare(int vmid, String state) throws IOException {
    SafeFile.write(
        folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE),
        """
        [{"type": "lxc", "vmid": %d, "template": "local:vztmpl/EXISTING", "state": "%s"}]
        """
            .formatted(vmid, state));
  }

  private Workspace workspace() {
    return new Workspace(folder, folder, folder, environment, Map.of(), _ -> {});
  }

  private static ManagerCaller caller(Actor actor) {
    return new ManagerCaller(actor, "test", NetworkConfirmation.NOBODY);
  }

  private ClusterManager manager(Actor actor) {
    return ClusterManager.open(workspace(), caller(actor));
  }

  private InProcess.Result run(Terminal terminal, String typed, String... line) {
    return new InProcess(folder, environment, terminal, typed).run(line);
  }

  /** The words that a terminal asks for. */
  private static List<String> asked(InProcess.Result result) {
    assertThat(result.exit()).as(result.toString()).isEqualTo(ExitCode.UNCONFIRMED);
    List<String> words = new ArrayList<>();
    Matcher asked = TYPE.matcher(result.err());
    while (asked.find()) {
      words.add(asked.group(1));
    }
    return words;
  }

  /** Plans something for an assistant, and returns the plan's id. */
  private String ofAssistant(String resolved) throws InterruptedException {
    var assistant = new Actor.Assistant("gemini");
    Json.Obj asked = JsonText.read(resolved.replace('\'', '"')).asObject();
    try (PlanDraft draft =
        PlanDraft.of(workspace(), List.of(OrderForm.read(asked)), caller(assistant))) {
      return draft.keep(workspace(), OrderForm.read(asked), "").id();
    }
  }

  private List<String> onPage() {
    return page.plans().plan(visitor, PageRequest.ALL).questions().stream()
        .map(question -> question.typed().isEmpty() ? "yes" : question.typed())
        .toList();
  }

  private List<String> onPage(String assistantPlan) {
    AssistantPlan.Effect effect =
        Objects.requireNonNull(page.assistantPlan(visitor, assistantPlan).effect());
    return effect.lost().isEmpty() ? List.of("yes") : effect.lost();
  }

  private void everyFaceAsksFor(String word, String resolved) throws InterruptedException {
    assertThat(asked(run(PERSON, "\n", "apply"))).containsExactly(word);
    Matcher id =
        Pattern.compile("pivm approve (\\w+)").matcher(run(Terminal.none(), "", "apply").err());
    assertThat(id.find()).isTrue();
    run(PERSON, "", "approve", "--withdraw", id.group(1));
    assertThat(asked(run(PERSON, "\n", "approve", id.group(1)))).containsExactly(word);
    assertThat(onPage()).containsExactly(word);
    String plan = ofAssistant(resolved);
    assertThat(asked(run(PERSON, "\n", "approve", plan))).containsExactly(word);
    assertThat(onPage(plan)).containsExactly(word);
  }

  @Test
  void theNameOfAGuestThatIsDestroyed() throws Exception {
    declare(102, "absent");
    String remove = "{'changes': [{'action': 'remove', 'kind': 'guest', 'id': '102'}]}";
    everyFaceAsksFor("ct102", remove);

    String plan = ofAssistant(remove);
    assertThat(run(PERSON, "yes\n", "approve", plan).exit()).isEqualTo(ExitCode.UNCONFIRMED);
    String seen = Objects.requireNonNull(page.assistantPlan(visitor, plan).effect()).seen();
    assertThat(page.answerAssistant(visitor, plan, seen, List.of("yes"), false).sentence())
        .contains("Type the name ct102");
    PlanView shown = page.plans().plan(visitor, PageRequest.ALL);
    var ticked = new Submission(shown.questions().getFirst().id(), Answer.When.NOW, "yes", false);
    assertThat(
            page.plans()
                .apply(visitor, PageRequest.ALL, shown.id(), List.of(ticked), false)
                .sentence())
        .contains("doesn't match the name ct102");

    assertThat(run(PERSON, "ct102 without backup\n", "approve", plan).exit())
        .isEqualTo(ExitCode.DONE);
  }

  @Test
  void aYesWhereNoDataIsLost() throws Exception {
    declare(100, "stopped");
    everyFaceAsksFor("yes", "{'task': 'shut_down', 'targets': ['100']}");
  }

  @Test
  void onlyAPersonApprovesAndOnlyWithTheName() throws Exception {
    declare(102, "absent");
    Instant now = TimeSource.system().now();
    try (ClusterManager assistant = manager(new Actor.Assistant("gemini"));
        ClusterManager person = manager(new Actor.Human("mara"))) {
      PreparedPlan shown = person.plan(Request.Reconcile.of(ResourceKinds.GUESTS));
      List<Question> asked = shown.planned().questions();
      List<Answer> named =
          asked.stream()
              .map(question -> Answer.typed(question, Answer.When.NOW, question.word()))
              .toList();
      PlanApprovals theirs = assistant.approvals();
      List<ThrowingCallable> refused =
          List.of(
              () -> person.approvals().approve(shown, List.of()),
              () -> person.approvals().approve(asked, List.of(), now),
              () -> theirs.approve(shown, named),
              () -> theirs.approve(asked, named, now),
              () -> theirs.decline(asked),
              () -> theirs.approveOmissions(new TreeSet<>(List.of(102))));
      assertThat(refused)
          .allSatisfy(one -> assertThatThrownBy(one).isInstanceOf(IllegalArgumentException.class));
      assertThat(person.answers().answers()).isEmpty();
      person.approvals().approve(asked, named, now);
      assertThat(person.answers().approvals()).hasSize(1);
    }
  }
}
