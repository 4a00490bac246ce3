package pivm.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.datacenter.access.PermissionRows;
import pivm.engine.manifests.SafeFile;
import pivm.simulator.LocalRegistry;
import pivm.simulator.config.Kind;
import pivm.simulator.state.Access;

/** What people want git to declare otherwise, from the page. */
@Tag("user")
@Order(1)
class ProposalPageTest {
  private static final String MANIFEST = "compute/guest/proxmox_dsc_state.json";
  private static final String RUNNING =
      "{\"type\": \"lxc\", \"vmid\": 100, \"template\": \"EXISTING\", \"memory\": 640,"
          + " \"state\": \"running\"}";

  @TempDir Path folder;
  private Path repository;
  private Site site;

  @BeforeEach
  void start() throws Exception {
    site = new Site(folder, RUNNING);
    repository = Files.createDirectories(folder.resolve("work"));
    git("init", "-q", "-b", "main");
    Path manifest = repository.resolve(MANIFEST);
    Files.createDirectories(manifest.resolveSibling(""));
    Files.writeString(manifest, "[" + RUNNING + "]\n");
    git("add", "-A");
    git("commit", "-q", "-m", "First");
  }

  @AfterEach
  void end() {
    site.close();
  }

  private String git(String... words) throws IOException, InterruptedException {
    return Site.git(repository, words);
  }

  private void follow() throws IOException, InterruptedException {
    site.follow(repository, git("rev-parse", "HEAD").strip());
  }

  /** The only proposal: its message and its manifest. */
  private String proposed() throws IOException, InterruptedException {
    String branch = git("for-each-ref", "--format=%(refname:short)", "refs/heads/pivm").strip();
    assertThat(branch).doesNotContain("\n").isNotEmpty();
    return git("log", "-1", "--format=%B", branch) + git("show", branch + ":" + MANIFEST);
  }

  private void assertProposes(HttpResponse<String> answer) {
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(303);
    assertThat(answer.headers().firstValue("Location")).hasValue("/proposals");
  }

  @Test
  void aFieldIsChangedByAProposalInThePersonsName() throws Exception {
    follow();
    Visitor root = site.root();
    String page = "/guests/100/edit";
    assertThat(root.get(page).body()).contains("Change ct100", "name=\"f.memory\" value=\"640\"");
    String form =
        root.form(page)
            + "&what=set&of=100&f.memory=768&was.memory=640&f.cores=1&was.cores=1&title=More+for+it";
    assertThat(root.post(page, form).body())
        .contains("<ins>+", "&quot;memory&quot;: 768", "Open proposal", "memory 512 → 768 MiB");
    assertThat(git("branch", "--list", "pivm/*")).isEmpty();
    assertProposes(root.post("/propose", form));
    assertThat(proposed())
        .startsWith("More for it\n\nRequested-by: human:root@pam")
        .contains("\"memory\": 768")
        .doesNotContain("cores");
    assertThat(root.get("/proposals").body())
        .contains("1 open proposal", "More for it", "root@pam");
    assertThat(root.get(review(root, "More for it")).body())
        .contains(
            "by root@pam", "<del>-", "<ins>+", "memory 512 → 768 MiB", " merge pivm/more-for-it-")
        .doesNotContain("Conflicts");
    assertThat(root.get("/proposals").body()).contains("to change");
    site.await(() -> root.get("/guests?q=more+for").body().contains("<strong>Proposal</strong>"));
    assertThat(site.value(100, "memory")).isEqualTo("512");
  }

  @Test
  void anotherTagIsProposedButNoOtherRegistry() throws Exception {
    try (var registry = new LocalRegistry();
        var other = new LocalRegistry()) {
      registry.push(site.simulation.cluster(), "2", "2", "/two", "");
      String entry =
          RUNNING.replace(
              "\"EXISTING\"",
              "\"oci:"
                  + registry.image("1")
                  + "\", \"hostname\": \"ct100\", \"storage\": \"local-lvm\"");
      site.close();
      site = new Site(Files.createDirectories(folder.resolve("following")), entry);
      Files.writeString(repository.resolve(MANIFEST), "[" + entry + "]\n");
      git("commit", "-q", "-am", "Follow an image");
      follow();
      Visitor root = site.root();
      String page = "/guests/100/edit";
      assertThat(root.get(page).body()).contains("name=\"f.template\" value=\"oci:");
      String form = root.form(page) + "&what=set&of=100&was.template=&f.template=oci:";
      assertThat(root.post(page, form + other.image("2")).body()).contains("Another registry");
      assertThat(other.requests()).isEmpty();
      assertThat(root.post(page, form + registry.image("2")).body())
          .contains("root disk is replaced");
      assertProposes(root.post("/propose", form + registry.image("2")));
      assertThat(proposed()).contains(registry.image("2"));
    }
  }

  @Test
  void aBackupJobIsListedAndChangedByAProposal() throws Exception {
    site.simulation
        .cluster()
        .change(cluster -> {
          cluster
              .backupJobs()
              .put("nightly", new TreeMap<>(Map.of("schedule", "02:00", "vmid", "101")));
          cluster.access().addUser("mara@pve").password("mara");
          cluster.access().grant(new Access.Entry("/", "user", "mara@pve", "PVEAuditor", true));
        });
    follow();
    Visitor root = site.root();
    assertThat(root.get("/datacenter").body())
        .contains("nightly", "not declared", "schedule 02:00", "local-lvm");
    String page = "/datacenter/edit?kind=backup-jobs&id=nightly";
    assertThat(root.get(page).body())
        .contains("Change backup job nightly", "value=\"02:00\" selected", "Next runs: ")
        .doesNotContain("f.script");
    String change = "&what=object&kind=backup-jobs&id=nightly&f.schedule=03:00&was.schedule=";

    Visitor mara = new Visitor(site);
    mara.login("mara@pve", "mara");
    assertThat(mara.post("/propose", mara.form("/datacenter") + change).body())
        .contains("Sys.Modify");
    assertThat(root.post("/propose", root.form(page) + change + "&f.script=/bin/sh").body())
        .contains("be changed here");
    assertThat(root.post("/datacenter/edit", root.form(page) + change).body())
        .contains("Open proposal", "02:00 → 03:00");
    assertThat(git("branch", "--list", "pivm/*")).isEmpty();

    assertProposes(root.post("/propose", root.form(page) + change));
    String branch = git("for-each-ref", "--format=%(refname:short)", "refs/heads/pivm").strip();
    assertThat(git("show", branch + ":cluster/backup-jobs.json")).contains("nightly", "03:00");
  }

  @Test
  void aGuestInNoBackupJobIsAddedToOneByAProposal() throws Exception {
    site.simulation
        .cluster()
        .change(cluster ->
            cluster
                .backupJobs()
                .put("nightly", new TreeMap<>(Map.of("schedule", "02:00", "vmid", "101"))));
    follow();
    site.lookAnew();
    Visitor root = site.root();
    assertThat(root.get("/backups").body()).containsOnlyOnce("Add ct100 to nightly");
    assertThat(root.get("/guests/selected?of=100&of=102").body())
        .contains("Add to backup job", "only ct100");
    String form = root.form("/backups") + "&what=job&of=100&job=nightly";
    assertThat(root.post("/guests/selected", form).body())
        .contains("vmid 101 → 100,101", "Open proposal");
    assertProposes(root.post("/propose", form));
    assertThat(proposed()).contains("\"backup_job\": \"nightly\"");
  }

  @Test
  void whoHasJustBegunImportsAllGuestsAndMergesThat() throws Exception {
    site.declare("");
    Files.writeString(repository.resolve(MANIFEST), "[]\n");
    git("commit", "-q", "-a", "-m", "Empty");
    Visitor root = site.root();
    assertThat(root.get("/").body())
        .contains("guests and doesn’t manage them yet", "pivm gitops enable git@HOST")
        .contains("value=\"import\"");
    follow();
    site.lookAnew();
    assertThat(root.get("/").body())
        .contains("This cluster follows <strong>work</strong>", "value=\"import\">Import all ");
    assertProposes(root.post("/propose", root.form("/new") + "&what=import"));
    assertThat(proposed())
        .startsWith("Import ")
        .contains("Requested-by: human:root@pam", "\"vmid\": 100", "\"vmid\": 101");
    site.await(() -> root.get("/").body().contains("Review 1 proposal"));
    assertThat(root.get("/history").body()).contains("waits for a merge", "“Import ");
    assertThat(site.value(100, "memory")).isEqualTo("512");
  }

  @Test
  void whatWasMergedIsNoOpenProposalAnyMore() throws Exception {
    follow();
    Visitor root = site.root();
    String form = root.form("/new") + "&what=set&of=100&f.memory=768&was.memory=640";
    assertProposes(root.post("/propose", form));
    git("merge", "-q", git("for-each-ref", "--format=%(refname:short)", "refs/heads/pivm").strip());
    site.lookAnew();
    assertThat(root.get("/proposals").body()).contains("No open proposals");
  }

  @Test
  void whatDiffersIsWrittenIntoGitOrComparedNoLonger() throws Exception {
    follow();
    Visitor root = site.root();
    assertThat(root.get("/guests/100").body())
        .contains(">Revert now</button>", ">Keep</button>", "Ignore");
    assertProposes(root.post("/propose", root.form("/new") + "&what=as-it-runs&of=100"));
    assertThat(proposed()).startsWith("ct100 as it runs").contains("\"memory\": 512");
    git("branch", "-D", git("branch", "--list", "--format=%(refname:short)", "pivm/*").strip());
    assertProposes(root.post("/propose", root.form("/new") + "&what=ignore&of=100"));
    assertThat(proposed()).startsWith("ct100: ignore memory").contains("\"ignore\": [\"memory\"]");
  }

  @Test
  void aGuestThatIsToStayOffForGoodIsProposedAsStopped() throws Exception {
    follow();
    Visitor root = site.root();
    assertThat(root.get("/guests/100").body()).contains("permanently");
    assertProposes(root.order(100, "shutdown", "git"));
    assertThat(proposed()).contains("\"state\": \"stopped\"");
    assertThat(site.runs(100)).isTrue();
  }

  @Test
  void allChangesAreHeldForAWhile() throws Exception {
    Visitor root = site.root();
    String form = root.form("/new");
    assertThat(root.post("/hold-all", form + "&with=4h").body()).contains("follow a repository");
    follow();
    assertThat(root.get("/").body()).contains("Hold all changes for a while");
    assertThat(root.post("/hold-all", form + "&with=4h").statusCode()).isEqualTo(303);
    assertThat(root.get("/").body()).contains("All changes are held by root@pam, until");
    assertThat(root.post("/hold-all", form + "&with=release").statusCode()).isEqualTo(303);
    assertThat(root.get("/").body()).doesNotContain("All changes are held");
  }

  @Test
  void aNewGuestIsProposedWithTheNameOfADeclaredImage() throws Exception {
    SafeFile.write(
        repository.resolve(ResourceKinds.IMAGES.path()),
        "[{\"os\": \"small\", \"source_page\": \"pveam\", \"pattern\": \"alpine-.*\"}]");
    git("add", "-A");
    git("commit", "-q", "-m", "An image");
    site.write(
        ResourceKinds.IMAGES.path(),
        Files.readString(repository.resolve(ResourceKinds.IMAGES.path())));
    follow();
    Visitor root = site.root();
    String form =
        root.form("/new")
            + "&what=add&of=420&hostname=registry&storage=local-lvm&disk=2&bridge=vmbr0&template="
            + Site.encoded(
                root.get("/new")
                    .body()
                    .replaceFirst("(?s).*<option value=\"([^\"]*)\">small, container.*", "$1"));
    assertThat(root.post("/new", form).body()).contains("created", "alpine-");
    assertProposes(root.post("/propose", form));
    assertThat(proposed()).contains("\"template\": \"small\"", "\"lxc\"");
  }

  @Test
  void aNewGuestIsProposedWithWhatTheClusterHas() throws Exception {
    follow();
    Visitor root = site.root();
    String page = root.get("/new").body();
    assertThat(page).contains("vztmpl/", "<option value=\"vmbr0\"", " free</option>");
    String template = page.replaceFirst("(?s).*<option value=\"([^\"]*vztmpl[^\"]*)\".*", "$1");
    String form =
        root.form("/new")
            + "&what=add&of=420&hostname=registry&memory=512&cores=1&storage=local-lvm&disk=8"
            + "&node=&bridge=vmbr0&vlan=30&key=&title=&template="
            + Site.encoded(template);
    assertThat(root.post("/new", form).body()).contains("created", "registry", "Open proposal");
    assertProposes(root.post("/propose", form));
    assertThat(proposed())
        .startsWith("Add guest 420")
        .contains("\"hostname\": \"registry\"", "name=eth0,bridge=vmbr0,tag=30,ip=dhcp");
    assertThat(root.post("/new", form.replace("of=420", "of=101")).body()).contains("101 is taken");
    String fixed =
        form.replace("of=420", "of=421").replace("registry", "mirror")
            + "&address=10.7.0.5/24&gateway=10.7.0.1";
    assertThat(root.post("/new", fixed).body()).contains("ip=10.7.0.5/24,gw=10.7.0.1");
  }

  @Test
  void onlyWhoCouldChangeAGuestProposesThatAndOnlyWhatAPageMay() throws Exception {
    follow();
    site.simulation
        .cluster()
        .change(cluster -> {
          cluster.access().addUser("viewer@pve").password("viewer");
          cluster
              .access()
              .grant(new Access.Entry("/vms/100", "user", "viewer@pve", "PVEAuditor", true));
        });
    Visitor root = site.root();
    Visitor viewer = new Visitor(site);
    viewer.login("viewer@pve", "viewer");
    assertThat(viewer.get("/guests/100").body()).doesNotContain("as-it-runs", "/edit\"");
    String token = viewer.form("/guests/100");
    for (String what :
        new String[] {"set&f.memory=768", "as-it-runs", "ignore", "add", "job&job=nightly"}) {
      assertThat(viewer.post("/propose", token + "&of=100&what=" + what).body())
          .as(what)
          .contains("You don&#39;t have permission to propose");
    }
    for (String field : new String[] {"options.hookscript", "setup.script", "password", "ignore"}) {
      String form = root.form("/new") + "&what=set&of=100&f." + field + "=x";
      assertThat(root.post("/propose", form).body())
          .as(field)
          .contains("can&#39;t be changed here");
    }
    assertThat(git("branch", "--list", "pivm/*")).isEmpty();
    assertThat(viewer.get("/proposals").body()).contains("You have no open proposals");
  }

  private static String review(Visitor reader, String title) throws Exception {
    return reader
        .get("/proposals")
        .body()
        .replaceFirst("(?s).*href=\"([^\"]*)\" aria-label=\"Review: " + title + "\".*", "$1");
  }

  private void push(String title, String entry) throws Exception {
    git("checkout", "-q", "-b", "pivm/" + title, "main");
    Files.writeString(repository.resolve(MANIFEST), "[" + entry + "]\n");
    git("add", "-A");
    git("commit", "-q", "-m", title);
    git("checkout", "-q", "main");
  }

  @Test
  void conflictsAreNamedToThoseWhoMaySeeBothProposals() throws Exception {
    follow();
    push("Rival", RUNNING.replace("640", "896"));
    Visitor mara = site.user("mara", "/vms/100", "PVEVMAdmin");
    assertProposes(
        mara.post("/propose", mara.form("/guests") + "&what=set&of=100&f.memory=768&title=Mine"));
    Visitor root = site.root();
    assertThat(root.get("/proposals").body())
        .contains("2 with a conflict", "by Anna", "by mara@pve");
    String mine = review(root, "Mine");
    String rival = review(root, "Rival");
    assertThat(root.get(mine).body()).contains("Conflicts with <a href=\"" + rival);
    assertThat(mara.get(mine).body()).contains("768 MiB").doesNotContain("Rival", "<ins>");
    assertThat(mara.get(rival).body()).contains("isn’t open").doesNotContain("Rival");

    git("merge", "-q", "pivm/Rival");
    site.lookAnew();
    assertThat(root.get(mine).body()).contains("Conflicts with changes that were merged", "<ins>");
    assertThat(root.get(rival).body()).contains("isn’t open");
  }

  @Test
  void aProposalShowsItsErrorsButNoSettingsOrPasswords() throws Exception {
    follow();
    Files.writeString(repository.resolve("variables.json"), "{\"endpoint\": \"hunter2\"}");
    Files.writeString(repository.resolve(".mcp.json"), "{\"Authorization\": \"hunter2\"}");
    push(
        "Broken",
        RUNNING.replace(
            "640",
            "\"<much>\", \"password\": \"hunter2\", \"options\": {\"env\": \"DB_PASS=hunter2\"}"));
    Visitor root = site.root();
    assertThat(root.get(review(root, "Broken")).body())
        .contains("Its manifests have errors", "password must not be stored", "2 other files")
        .doesNotContain("hunter2", "<much>");
  }

  @Test
  void aNewGuestsFormNamesEveryWrongValue() throws Exception {
    Visitor root = site.root();
    String form =
        root.form("/new")
            + "&what=add&template=local:vztmpl/a.tar.zst&storage=local-lvm&bridge=vmbr0";
    String page =
        root.post("/new", form + "&of=101&hostname=a_b!&memory=lots&cores=-1&disk=big&vlan=5000")
            .body();
    assertThat(page.substring(page.indexOf("role=\"alert\"")))
        .contains("101 is taken", "a_b!", "lots", "cores", "big", "5000");
    for (String image :
        List.of("local:vztmpl/a.tar.zst", "local:iso/a.iso", "local:import/a.qcow2", "vm/101")) {
      String valid =
          "template=" + image + "&" + form + "&of=420&hostname=ok&memory=2G&cores=2&disk=8&vlan=30";
      assertThat(root.post("/new", valid).body()).as(image).contains("Changes in the manifests");
    }
  }

  @Test
  void aNewGuestGetsTheManifestsDefaultsAsOnTheCommandLine() throws Exception {
    Visitor root = site.root();
    String form =
        root.form("/new")
            + "&what=add&of=420&hostname=ok&memory=512&bridge=vmbr0&template=local:import/debian-13.qcow2";
    String usual = "&quot;user&quot;: &quot;admin&quot;";
    assertThat(root.post("/new", form).body()).contains(usual);

    site.write(MANIFEST, "{\"defaults\": {\"cloud_init\": {\"user\": \"anna\"}}, \"guests\": []}");
    site.lookAnew();
    assertThat(root.post("/new", form).body())
        .contains("Changes in the manifests")
        .doesNotContain(usual);
  }

  @Test
  void aNewGuestsAddressIsUsedOrRefusedButNeverDropped() throws Exception {
    Visitor root = site.root();
    String form =
        root.form("/new") + "&what=add&of=420&hostname=ok&memory=512&bridge=vmbr0&template=";
    for (var sent :
        Map.of(
                "vm/101&address=10.7.0.5/24&gateway=10.7.0.1",
                "ip=10.7.0.5/24,gw=10.7.0.1",
                "lxc/100&address=10.7.0.5/24",
                "ip=10.7.0.5/24",
                "lxc/100&key=ssh-ed25519+AAAA",
                "so leave out the key",
                "local:iso/a.iso&address=10.7.0.5/24",
                "so leave the address empty",
                "local:import/a.qcow2&address=fd00::5/64&gateway=fd00::1",
                "ip6=fd00::5/64,gw6=fd00::1",
                "local:vztmpl/a.tar.zst&address=10.7.0.5",
                "such as 10.7.0.5/24",
                "local:vztmpl/a.tar.zst&gateway=10.7.0.1",
                "needs a static IP address")
            .entrySet()) {
      assertThat(root.post("/new", form + sent.getKey()).body()).contains(sent.getValue());
    }
  }

  @Test
  void aGuestThatAJobsEntryExcludesIsAddedThere() throws Exception {
    site.simulation
        .cluster()
        .change(cluster ->
            cluster
                .backupJobs()
                .put(
                    "nightly",
                    new TreeMap<>(Map.of("schedule", "02:00", "all", "1", "exclude", "100,101"))));
    String jobs = "{\"backup_jobs\": [{\"id\": \"nightly\", \"exclude\": [100, 101]}]}\n";
    site.write("cluster/backup-jobs.json", jobs);
    site.write("work/cluster/backup-jobs.json", jobs);
    git("add", "-A");
    git("commit", "-q", "-m", "Job");
    follow();
    Visitor root = site.root();
    assertThat(
            root.post("/guests/selected", root.form("/backups") + "&what=job&of=100&job=nightly")
                .body())
        .contains("exclude 100,101 → 101", "Open proposal");
  }

  @Test
  void aGuestThatJoinsASecondJobStaysInTheOneThatItsEntryNames() throws Exception {
    site.simulation
        .cluster()
        .change(cluster ->
            Map.of("nightly", "100", "weekly", "101", "undeclared", "101")
                .forEach((id, vmid) ->
                    cluster
                        .backupJobs()
                        .put(id, new TreeMap<>(Map.of("schedule", "02:00", "vmid", vmid)))));
    for (String copy : List.of("", "work/")) {
      site.write(copy + MANIFEST, "[" + RUNNING.replace("}", ", \"backup_job\": \"nightly\"}]\n"));
      site.write(
          copy + "cluster/backup-jobs.json",
          "{\"backup_jobs\": [{\"id\": \"weekly\", \"vmid\": [101]}]}\n");
    }
    git("add", "-A");
    git("commit", "-q", "-m", "Jobs");
    follow();
    Visitor root = site.root();
    String form = root.form("/backups") + "&what=job&of=100&job=";
    assertThat(root.post("/guests/selected", form + "undeclared").body())
        .contains("names another backup_job")
        .doesNotContain("Open proposal");
    assertThat(root.post("/guests/selected", form + "weekly").body())
        .contains("vmid 101 → 100,101");
    assertProposes(root.post("/propose", form + "weekly"));
    assertThat(proposed()).contains("\"backup_job\": \"nightly\"");
  }

  @Test
  void aPreviewTellsNothingAboutTheHiddenGuestsThatARuleNames() throws Exception {
    site.simulation
        .cluster()
        .addGuest(
            Kind.LXC,
            300,
            "pve-1",
            "hostname: dns\ntags: app\nnet0: name=eth0,bridge=vmbr0,ip=10.9.8.7/24\n",
            true);
    site.simulation.cluster().loadFirewall("firewall/cluster.fw", "[OPTIONS]\nenable: 1\n");
    Files.writeString(
        repository.resolve(MANIFEST), "[" + RUNNING.replace("}", ", \"firewall\": []}") + "]");
    git("commit", "-q", "-am", "Close it");
    follow();
    Visitor mara = site.user("mara", "/vms/100", "PVEVMAdmin");

    assertThat(preview(site.root(), "@dns")).contains("10.9.8.7");
    for (String set : List.of("@dns", "@tag:app", "@300", "@nobody", "@nodes")) {
      assertThat(preview(mara, set))
          .contains("rule 1: IN ACCEPT")
          .doesNotContain("10.9.8.7", "no members", "@another", "# node");
    }
  }

  private static String preview(Visitor user, String source) throws Exception {
    return user.post(
            "/guests/100/edit",
            user.form("/guests")
                + "&what=set&of=100&f.firewall.add="
                + Site.encoded("IN ACCEPT -source " + source + " -p tcp -dport 53"))
        .body();
  }

  @Test
  void aPermissionDoesNotNameAHiddenGuest() throws Exception {
    Visitor auditor = site.user("audrey", "/access", "PVEAuditor");
    site.write(
        ResourceKinds.of(PermissionRows.PERMISSIONS).path(),
        "{\"permissions\": [{\"user\": \"audrey@pve\", \"guest\": \"ct104\", \"roles\": [\"PVEAuditor\"]}]}");
    site.lookAnew();

    assertThat(auditor.get("/datacenter/permissions").body())
        .contains("/vms/104")
        .doesNotContain("ct104");
  }
}
