package pivm.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.engine.kinds.collection.Family;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.server.page.FieldInputs;
import pivm.server.page.FormValues;
import pivm.server.service.EntryEditRequest;
import pivm.server.service.PageRequest;

/** Forms end in the cluster, with a plain folder and with git. */
@Order(1)
@Execution(ExecutionMode.CONCURRENT)
class FinishedFormsTest {
  private static final String MANIFEST = "compute/guest/proxmox_dsc_state.json";
  private static final String ENTRY =
      "{\"type\": \"lxc\", \"vmid\": 100, \"template\": \"EXISTING\", \"memory\": 640, \"state\": \"running\"}";
  private static final String GUEST = "/guests/100/edit";
  private static final String OBJECT = "/datacenter/edit?kind=";
  private static final Map<String, String> MERGES = Map.of("PIVM_GITOPS_MERGE", "true");

  @TempDir Path folder;
  private Path manifests;
  private Site site;
  private Visitor root;

  @BeforeEach
  void start() throws Exception {
    site = new Site(folder, ENTRY);
    manifests = folder;
    root = site.root();
  }

  @AfterEach
  void end() {
    site.close();
  }

  private String git(String... words) throws Exception {
    return Site.git(manifests, words);
  }

  private void follow(Map<String, String> settings) throws Exception {
    manifests = folder.resolve("work");
    site.write("work/" + MANIFEST, "[" + ENTRY + "]\n");
    git("init", "-q", "-b", "main");
    git("add", "-A");
    git("commit", "-q", "-m", "First");
    site.followWithAgent(manifests, settings);
  }

  private PageForm form(Visitor user, String address) throws Exception {
    return PageForm.of(user.get(address).body(), address.replaceFirst("\\?.*", ""));
  }

  private PageForm preview(Visitor user, PageForm form) throws Exception {
    return PageForm.of(form.send(user).body(), "/apply");
  }

  private void finish(Visitor user, PageForm plan) throws Exception {
    HttpResponse<String> answer = plan.send(user);
    assertThat(answer.headers().firstValue("Location")).as(answer.body()).hasValue("/run");
    site.awaitIdle();
  }

  private void apply(PageForm form) throws Exception {
    finish(root, preview(root, form));
  }

  private String declared() throws IOException {
    return Files.readString(manifests.resolve(MANIFEST));
  }

  private String propose(String memory) throws Exception {
    form(root, GUEST).type("f.memory", memory).sendTo("/propose", root);
    return root.get("/proposals").body().replaceFirst("(?s)^.*?href=\"(/proposals/\\w+).*", "$1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onePreviewAndOneClickFinishEachJob(boolean withGit) throws Exception {
    site.user("mara", "/vms/101", "PVEAuditor");
    if (withGit) {
      follow(MERGES);
    }
    apply(form(root, GUEST).type("f.memory", "768").type("p.net0.tag", "30"));
    assertThat(site.value(100, "memory")).isEqualTo("768");
    assertThat(site.value(100, "net0")).contains("tag=30", "bridge=vmbr0");
    assertThat(declared()).contains("768").doesNotContain("cores");

    apply(
        form(root, OBJECT + "backup-jobs")
            .type("f.id", "weekly")
            .choose("p.schedule", "sat ", "03:00")
            .choose("f.storage", "local")
            .choose("p.vmid", "100", "101")
            .type("p.prune-backups.keep-weekly", "4"));
    assertThat(root.get("/datacenter/backup-jobs").body())
        .contains("in sync", "schedule sat 03:00", "2 guests", "keep-weekly=4");

    apply(
        form(root, OBJECT + "permissions")
            .choose("p.id", "mara@pve", ":", "/vms/100")
            .choose("p.roles", "PVEVMUser"));
    site.await(() ->
        root.get("/datacenter/permissions")
            .body()
            .contains("mara@pve:/vms/100</strong> <span class=\"soft\">in sync"));

    apply(
        form(root, "/firewall/rule")
            .choose("owner", "101")
            .type("address", "192.0.2.0/24")
            .type("ports", "80; 5000 - 5010"));
    String rule = "IN ACCEPT -source 192.0.2.0/24 -p tcp -dport 80,5000:5010";
    site.await(
        () -> root.get("/firewall").body().contains("Allows tcp 80,5000-5010 from 192.0.2.0/24"));
    String plan =
        root.post(
                "/change",
                root.form("/") + "&what=rule&owner=101&edit=" + Site.encoded("remove=" + rule))
            .headers()
            .firstValue("Location")
            .orElseThrow();
    assertThat(declared()).contains(rule);
    finish(root, PageForm.of(root.get(plan).body(), "/apply"));
    assertThat(declared()).doesNotContain(rule);

    apply(form(root, GUEST).choose("f.state", "stopped"));
    assertThat(site.runs(100)).isFalse();
    assertThat(root.get("/plan").body()).contains("There is nothing to do");
  }

  @Test
  void anUntouchedFormChangesNothing() throws Exception {
    List<String> forms = new ArrayList<>(List.of(GUEST));
    for (Family family : ClusterCollections.FAMILIES) {
      Pattern.compile("href=\"(/datacenter/edit[^\"]*id=[^\"]+)")
          .matcher(root.get("/datacenter/" + family.word()).body())
          .results()
          .forEach(one -> forms.add(one.group(1).replace("&amp;", "&")));
    }
    assertThat(forms).hasSizeGreaterThan(20);
    for (String address : forms) {
      assertThat(new FieldInputs(new FormValues(form(root, address).values(), "")).changed())
          .as(address)
          .isEmpty();
    }
  }

  @Test
  void anEditIsOnlySavedAsItWasShown() throws Exception {
    PageForm shown = preview(root, form(root, GUEST).type("f.memory", "768"));
    site.declare(ENTRY.replace("640", "512"));
    assertThat(shown.send(root).body()).contains("The plan has changed");
    assertThat(form(root, GUEST).type("f.memory", "900G").send(root).body())
        .contains("while it is blocked")
        .doesNotContain("action=\"/apply\"");
    assertThat(preview(root, form(root, GUEST).choose("f.state", "absent")).send(root).body())
        .contains("each of its questions needs an answer");
    assertThat(declared()).contains("512", "running");
    assertThat(site.value(100, "memory")).isEqualTo("512");
  }

  @Test
  void nobodyDeclaresWhatTheyCouldNotDoInProxmox() throws Exception {
    Visitor mara = site.user("mara", "/vms/100", "PVEVMUser");
    String before = declared();
    for (String field :
        List.of("memory=768", "state=absent", "cores=" + site.value(100, "cores"))) {
      PageRequest edit =
          PageRequest.of(new EntryEditRequest(EntryEditRequest.Kind.SET, 100, List.of(field), ""));
      assertThat(mara.get(edit.address()).body()).as(field).doesNotContain("action=\"/apply\"");
      PageForm borrowed =
          PageForm.of(root.get(edit.address()).body(), "/apply")
              .type(
                  "token", form(mara, GUEST).values().getOrDefault("token", List.of()).getFirst());
      assertThat(borrowed.send(mara).statusCode()).as(field).isEqualTo(409);
    }
    assertThat(
            mara.post("/firewall/rule", mara.form("/") + "&what=rule&owner=100&edit=enable%3Dfalse")
                .body())
        .contains("have permission");
    assertThat(declared()).isEqualTo(before);

    Visitor owner = site.user("olga", "/vms/100", "PVEVMAdmin");
    finish(owner, preview(owner, form(owner, GUEST).type("f.memory", "768")));
    assertThat(site.value(100, "memory")).isEqualTo("768");
  }

  @Test
  void theSameEditIsProposedOnceAndABlockedOneIsNotMerged() throws Exception {
    follow(MERGES);
    propose("900G");
    String page = propose("900G");

    assertThat(git("branch", "--list", "pivm/*").lines()).hasSize(1);
    assertThat(root.get(page).body())
        .contains("merged here while it is blocked", "/discard")
        .doesNotContain("action=\"/apply\"");
  }

  @Test
  void aReasonThatIsTypedAfterThePreviewTitlesTheCommit() throws Exception {
    Assumptions.assumeTrue(Files.isExecutable(Browser.PROGRAM), "Chromium isn't installed");
    follow(MERGES);
    try (var browser = new Browser(folder.resolve("browser"))) {
      browser.use(browser.open(site.address() + GUEST));
      browser.logIn(site);
      browser.tabTo("name=\"f.memory\"");
      browser.type("768");
      browser.enter();
      site.await(() -> browser.page().contains("name=\"answer\""));
      browser.tabTo("name=\"title\"");
      browser.type("More for the cache");
      browser.tabTo("name=\"answer\"");
      browser.enter();

      site.await(() -> site.value(100, "memory").equals("768"));
      site.awaitIdle();
      assertThat(git("log")).contains("More for the cache");
    }
  }

  @Test
  void aProposalIsMergedOrDiscarded() throws Exception {
    follow(MERGES);
    PageForm.of(root.get(propose("700")).body(), "/discard").send(root);
    assertThat(git("branch", "--list", "pivm/*")).isEmpty();

    String page = propose("768");
    Visitor auditor = site.user("mara", "/", "PVEAdmin");
    assertThat(auditor.get(page).body())
        .contains("the role Administrator")
        .doesNotContain("/discard", "/apply");
    PageForm merge = PageForm.of(root.get(page).body(), "/apply");
    site.write("work/" + MANIFEST, "[]");
    assertThat(merge.send(root).body()).contains("changes that aren");
    assertThat(declared()).isEqualTo("[]");
    git("checkout", "-q", ".");
    finish(root, merge);
    assertThat(site.value(100, "memory")).isEqualTo("768");
    assertThat(git("log", "-1")).contains("Merged-by: human:root@pam");
    assertThat(git("status", "--short") + git("branch", "--list", "pivm/*")).isEmpty();
    assertThat(root.get("/proposals").body()).contains("No open proposals");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void mergingIsOffUnlessAllowedAndWhereCommitsMustBeSigned(boolean signed) throws Exception {
    follow(Map.of());
    String page = propose("768");
    if (signed) {
      site.write("signers", "");
      site.followWithAgent(
          manifests,
          Map.of(
              "PIVM_GITOPS_MERGE",
              "true",
              "PIVM_GITOPS_SIGNERS",
              folder.resolve("signers").toString()));
    }
    assertThat(root.get(page).body())
        .contains(signed ? "signed commits" : "with --merge")
        .doesNotContain("/discard", "/apply");
    assertThat(
            root.post(
                    "/apply",
                    root.form("/") + "&do=apply&of=proposal&with=" + page.replaceFirst(".*/", ""))
                .statusCode())
        .isEqualTo(403);
    assertThat(declared()).contains("640");
  }

  @Test
  void aRedrawnFormKeepsAnothersEditAndCanClearTags() throws Exception {
    PageForm old = form(root, GUEST);
    apply(form(root, GUEST).type("f.memory", "768").type("f.options.tags", "lab"));
    apply(PageForm.of(old.type("f.swap", "128").send(root).body(), GUEST));
    apply(form(root, GUEST).type("f.options.tags", ""));
    assertThat(site.value(100, "memory")).isEqualTo("768");
    assertThat(site.value(100, "swap")).isEqualTo("128");
    assertThat(site.value(100, "tags")).isNotEqualTo("lab");
    Visitor owner = site.user("olga", "/vms/101", "PVEVMAdmin");
    assertThat(form(owner, "/firewall/rule?owner=101").send(owner).body())
        .contains("adding it needs VM.Allocate");
  }
}
