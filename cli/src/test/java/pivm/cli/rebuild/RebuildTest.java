package pivm.cli.rebuild;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.InProcess;
import pivm.cli.fixture.GitFolder;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.datacenter.access.PermissionRows;
import pivm.engine.kinds.datacenter.pool.PoolRows;
import pivm.engine.kinds.datacenter.storage.StorageRows;
import pivm.engine.manifests.SafeFile;
import pivm.engine.plan.identity.IdentityFile;
import pivm.engine.store.OwnerOnly;
import pivm.engine.testing.ShortWaits;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.Simulation;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.config.Kind;
import pivm.simulator.fault.Faults;
import pivm.simulator.shape.Shape;
import pivm.simulator.state.Backups;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.Guest;
import pivm.simulator.state.User;
import pivm.simulator.state.Volume;

/** A simulated cluster is lost, and comes back on newly installed nodes. */
@SuppressWarnings("NullAway.Init") // Each test chooses its clusters.
@Order(1)
public class RebuildTest {
  private Simulation.Options pace = Simulation.Options.standard().withSpeed(1000);

  @TempDir public Path folder;
  Simulation old;
  Simulation fresh;

  @AfterEach
  void stop() {
    old.close();
    fresh.close();
  }

  private InProcess on(Simulation cluster, String machine) throws IOException {
    Path root = Objects.requireNonNull(cluster.offerRoot(folder.resolve(machine + "-bin")));
    return InProcess.in(Files.createDirectories(folder.resolve(machine)))
        .with(
            InProcess.over(
                cluster,
                "PIVM_SIMULATOR",
                root.toString(),
                "PIVM_SETUP_STATE_DIR",
                folder.resolve(machine + "-state").toString()));
  }

  private InProcess before() throws IOException {
    return on(old, "old");
  }

  private InProcess after() throws IOException {
    return on(fresh, "new");
  }

  private static InProcess.Result done(InProcess.Result result) {
    assertThat(result.exit()).as(result.toString()).isEqualTo(ExitCode.DONE);
    return result;
  }

  private void declare(Shape shape, Consumer<Cluster> change) throws IOException {
    old = Simulation.start(Simulation.Options.standard(), shape);
    fresh = old;
    old.cluster()
        .change(cluster -> cluster.backupJobs().values().forEach(job -> job.put("enabled", "0")));
    old.cluster().change(change);
    old.cluster()
        .loadFirewall(
            "firewall/cluster.fw", "[OPTIONS]\npolicy_in: ACCEPT\n[ALIASES]\noffice 10.1.0.0/16\n");
    SafeFile.write(folder.resolve("old").resolve(ResourceKinds.GUESTS.path()), "[]");
    Files.writeString(folder.resolve("key"), done(before().run("secret", "init")).out());
    done(before().run("import", "--all"));
  }

  private void lose(List<String> nodes, String... surviving) throws IOException {
    Path kits = Files.createDirectories(folder.resolve("kits"));
    done(before().run("kit", "--to", kits.toString()));
    Files.write(folder.resolve("lost.kit"), contents(kits).values().iterator().next());
    fresh = old.reinstalled(pace, nodes, Set.of(surviving));
  }

  private static String identity(Simulation cluster) {
    return cluster.cluster().with(one -> one.authority().fingerprint());
  }

  private InProcess.Result rebuild(InProcess where, String... more) {
    return where.run(
        Stream.concat(
                Stream.of(
                    "rebuild",
                    "--kit",
                    "../lost.kit",
                    "--key",
                    "../key",
                    "--identity",
                    identity(fresh)),
                Stream.of(more))
            .toArray(String[]::new));
  }

  private InProcess asRoot() throws IOException {
    var environment = new HashMap<>(after().environment());
    environment.put("PIVM_PROXMOX_VIA", "cli");
    environment.put(
        "PIVM_PROXMOX_PMXCFS", fresh.clusterFilesystem(folder.resolve("pve")).toString());
    return after().with(environment);
  }

  private InProcess inManifests(String... variables) throws IOException {
    var environment = new HashMap<>(after().environment());
    environment.putAll(SimulatedCluster.options(variables));
    return InProcess.in(Files.createDirectories(folder.resolve("new/manifests"))).with(environment);
  }

  private static List<Integer> guests(Simulation cluster, Predicate<Guest> wanted) {
    return cluster
        .cluster()
        .with(one -> one.guests().stream().filter(wanted).map(Guest::vmid).sorted().toList());
  }

  private static List<Volume> backups(Cluster cluster, int vmid, String storage) {
    return Backups.of(
        Objects.requireNonNull(cluster.findGuest(vmid)), cluster.storages().get(storage));
  }

  private Set<String> jobs() {
    return fresh.cluster().with(cluster -> Set.copyOf(cluster.backupJobs().keySet()));
  }

  /**
   * Copies PIVM's state at the moment of a call, and lets no later call change anything: what a
   * kill leaves.
   */
  private void killedAt(Predicate<SimRequest> moment) throws IOException {
    Path state = folder.resolve("new-state");
    var files = new ConcurrentHashMap<Path, byte[]>();
    fresh
        .cluster()
        .intercept((request, answer) -> {
          if (!files.isEmpty()
              && !request.method().equals("GET")
              && !request.path().startsWith("/pools")) {
            return answer.apply(SimRequest.of("POST", "/killed").root());
          }
          if (files.isEmpty() && moment.test(request)) {
            files.putAll(contents(state));
          }
          return answer.apply(request);
        });
    InProcess.Result result = rebuild(after());
    assertThat(files).as(result.toString()).isNotEmpty();
    fresh.cluster().intercept((request, answer) -> answer.apply(request));
    for (Path file : contents(state).keySet()) {
      Files.delete(file);
    }
    for (var file : files.entrySet()) {
      OwnerOnly.replace(file.getKey(), file.getValue());
    }
  }

  public static Map<Path, byte[]> contents(Path folder) {
    var all = new HashMap<Path, byte[]>();
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        all.put(file, Files.readAllBytes(file));
      }
      return all;
    } catch (IOException | UncheckedIOException replacedMeanwhile) {
      return contents(folder);
    }
  }

  @ParameterizedTest
  @EnumSource(Shape.class)
  void aKilledRebuildBringsBackWhatTheDryRunPredicted(Shape shape) throws IOException {
    declare(
        shape,
        cluster ->
            Stream.ofNullable(cluster.storages().find("pbs"))
                .forEach(server -> server.options().put("password", "swordfish")));
    // The other shapes keep their backups inside the cluster.
    boolean survives = shape == Shape.ZFS || shape == Shape.CEPH;
    lose(shape.nodes(), survives ? shape.backupStorage() : "local");
    List<Json.Obj> predicted =
        JsonText.read(before().run("rebuild", "--dry-run", "--json").out())
            .asObject()
            .get("guests")
            .objects()
            .stream()
            .filter(one -> one.text("backup") != null)
            .toList();

    killedAt(call ->
        survives
            ? call.path().contains("restore") && guests(fresh, _ -> true).size() == predicted.size()
            : call.path().endsWith("/content"));
    assertThat(inManifests().run("status").toString()).contains("rebuild");
    assertThat(inManifests().run("apply", "--yes").exit()).isEqualTo(ExitCode.BLOCKED);
    InProcess.Result result = after().run("resume");

    assertThat(guests(fresh, _ -> true))
        .as(result.toString())
        .isEqualTo(predicted.stream().map(one -> (int) one.integer("vmid", 0)).toList())
        .isEqualTo(guests(fresh, Guest::isRunning));
    predicted.forEach(one ->
        assertThat(result.out()).contains(one.text("name") + ", from " + one.text("backup")));
    assertThat(jobs()).hasSize(survives ? 1 : 0);
    Function<Cluster, List<?>> ha =
        cluster ->
            List.of(
                Set.copyOf(cluster.haResources().keySet()), Set.copyOf(cluster.haRules().keySet()));
    assertThat(fresh.cluster().with(ha)).isEqualTo(old.cluster().with(ha));
  }

  @Test
  void survivingDisksAreAttachedAndThePlanEndsEmpty() throws IOException {
    declare(Shape.ZFS, _ -> {});
    old.cluster()
        .addGuest(
            Kind.LXC,
            200,
            "pve-1",
            "hostname: undeclared\nrootfs: local-zfs:subvol-200-disk-0,size=4G\n",
            false);
    old.cluster().loadFirewall("firewall/200.fw", "[OPTIONS]\nenable: 1\n");
    SafeFile.write(
        folder.resolve("old").resolve(ResourceKinds.NETWORK.path()),
        "{\"nodes\": {\"pve-1\": {\"interfaces\": [{\"iface\": \"vmbr1\", \"type\": \"bridge\"}]}}}");
    // The node reverts a new bridge by its own clock.
    pace = pace.withSpeed(4);
    lose(Shape.ZFS.nodes(), "nas", "local-zfs");

    assertThat(done(rebuild(after())).out())
        .contains("6 of 6 guests", "build, from surviving disks");

    assertThat(guests(fresh, Guest::isRunning)).containsExactly(100, 101, 102, 103, 104);
    assertThat(guests(fresh, one -> one.config().snapshotNames().contains("clean")))
        .containsExactly(104);
    assertThat(fresh.cluster().firewallText("firewall/200.fw")).contains("enable: 1");
    done(inManifests().run("plan", "--detailed-exitcode"));
  }

  @Test
  void survivingDisksAreNeitherPassedOverNorMixedUp() throws IOException {
    declare(Shape.ZFS, _ -> {});
    old.cluster()
        .addGuest(
            Kind.QEMU,
            200,
            "pve-1",
            "name: raw\nonboot: 1\nscsi0: local-zfs:vm-200-disk-0,size=4G\nscsi1: /dev/sdb\n",
            true);
    lose(Shape.ZFS.nodes(), "nas", "local-zfs");
    fresh
        .cluster()
        .change(cluster -> {
          var zfs = cluster.storages().get("local-zfs");
          for (Volume disk : List.copyOf(zfs.space("pve-1").volumes())) {
            if (disk.id().contains("vm-100-")) {
              cluster.storages().reassign(zfs, "pve-1", disk, 200);
            }
          }
        });

    assertThat(rebuild(after()).out())
        .contains(
            "pve-2 has copies of its disks",
            "/dev/sdb, which may be another disk",
            "vm-200-disk-1 isn't attached");
    assertThat(guests(fresh, _ -> true)).contains(200).doesNotContain(100);
    assertThat(guests(fresh, Guest::isRunning)).doesNotContain(200);
  }

  @Test
  void newerBackupsThatWereUnreachableAreProtectedBeforeTheJobsReturn() throws IOException {
    declare(
        Shape.ZFS,
        cluster ->
            Backups.add(
                cluster,
                Objects.requireNonNull(cluster.findGuest(100)),
                cluster
                    .storages()
                    .define(
                        "far",
                        "nfs",
                        Map.of("server", "192.0.2.9", "export", "/b", "content", "backup"),
                        1L << 42),
                Duration.ZERO));
    old.cluster()
        .change(cluster -> cluster.storages().get("far").inactiveOn().addAll(Shape.ZFS.nodes()));
    lose(Shape.ZFS.nodes(), "nas", "far");

    assertThat(rebuild(after(), "--skip", "101,102,103,104").out()).contains("no backup jobs yet");
    assertThat(jobs()).isEmpty();

    fresh.cluster().change(cluster -> cluster.storages().get("far").inactiveOn().clear());
    assertThat(after().run("rebuild").out()).contains("it has a newer backup");
    assertThat(old.cluster().<List<Volume>>with(cluster -> backups(cluster, 100, "far")))
        .singleElement()
        .matches(Volume::isProtected);
  }

  @Test
  void aKitOnlyWritesFilesThatAPersonHasAgreedTo() throws IOException {
    declare(Shape.SINGLE, _ -> {});
    Path secret = Files.writeString(folder.resolve("password"), "word");
    SafeFile.write(folder.resolve("old/notes/more.json"), "{\"secret\": \"file:" + secret + "\"}");
    lose(List.of("pve-1"));
    Files.delete(secret);

    assertThat(rebuild(after()).err()).contains("The kit writes " + secret, "--write-files");
    assertThat(secret).doesNotExist();
    rebuild(after(), "--write-files");
    assertThat(secret).hasContent("word");
  }

  @Test
  void aUserWhoIsCreatedOnTheSecondAttemptGetsTheirLogins() throws IOException {
    declare(Shape.SINGLE, _ -> {});
    old.cluster()
        .handle(
            SimRequest.of("POST", "/access/users")
                .with("userid", "ann@pve")
                .with("password", "long enough")
                .root());
    done(before().run("import", "--all"));
    lose(List.of("pve-1"));
    fresh
        .cluster()
        .intercept((request, answer) ->
            answer.apply(
                request.method().equals("POST") && request.path().equals("/access/users")
                    ? SimRequest.of("POST", "/broken").root()
                    : request));
    assertThat(rebuild(after()).out()).contains("The logins of ann@pve weren't restored");

    fresh.cluster().intercept((request, answer) -> answer.apply(request));
    assertThat(after().run("rebuild").out())
        .contains("keeps its new login")
        .doesNotContain("ann@pve weren't restored");
  }

  @Test
  void aDamagedBackupOnlyStopsItsGuestAndThoseThatNeedIt() throws IOException {
    declare(Shape.ZFS, cluster -> backups(cluster, 100, "nas").getFirst().damaged(true));
    done(before().run("guest", "set", "101", "needs=db", "memory=2048"));
    add(
        "/cluster/backup",
        "id",
        "both",
        "vmid",
        "100,102",
        "storage",
        "nas",
        "schedule",
        "01:00",
        "enabled",
        "0");
    add(
        "/cluster/backup",
        "id",
        "alone",
        "vmid",
        "100",
        "storage",
        "nas",
        "schedule",
        "01:00",
        "enabled",
        "0");
    add("/access/users", "userid", "ann@pve");
    SafeFile.write(
        folder.resolve("old").resolve(ResourceKinds.of(PermissionRows.PERMISSIONS).path()),
        "{\"permissions\": [{\"guest\": \"db\", \"user\": \"ann@pve\", \"roles\": [\"PVEAuditor\"]}]}");
    lose(Shape.ZFS.nodes(), "nas");
    List<Volume> backups = old.cluster().with(cluster -> backups(cluster, 100, "nas"));

    assertThat(rebuild(asRoot()).out())
        .contains("--backup " + backups.get(1).id(), "not started: it needs guest 100");
    assertThat(guests(fresh, Guest::isRunning)).containsExactly(102, 103);
    assertThat(backups).allMatch(Volume::isProtected);
    // As if the node had lost power during another attempt.
    fresh.cluster().addGuest(Kind.QEMU, 100, "pve-1", "lock: create\n", false);
    InProcess.Result again = after().run("rebuild", "--backup", backups.get(1).id());
    assertThat(guests(fresh, Guest::isRunning))
        .as(again.toString())
        .containsExactly(100, 101, 102, 103)
        .isEqualTo(guests(fresh, _ -> true));
    assertThat(guests(fresh, one -> one.config().number("memory", 0) == 2048)).containsExactly(101);
    assertThat(listed("/cluster/backup/both")).contains("100,102");
    assertThat(jobs()).contains("alone");
    assertThat(listed("/access/acl")).contains("/vms/100");
  }

  @Test
  void guestsMoveToAnotherStorageOnceTheirBackupsAreMounted() throws IOException {
    declare(
        Shape.SINGLE,
        cluster -> {
          Objects.requireNonNull(cluster.findGuest(100))
              .config()
              .put("ide2", "local:iso/gone.iso,media=cdrom");
          Backups.add(
              cluster,
              Objects.requireNonNull(cluster.findGuest(100)),
              cluster.storages().get("usb-disk"),
              Duration.ZERO);
        });
    old.cluster().change(cluster -> cluster.storages().get("usb-disk").inactiveOn().add("pve-1"));
    lose(List.of("pve-1"), "usb-disk");
    fresh
        .cluster()
        .change(cluster -> {
          cluster.storages().remove("local-lvm");
          cluster
              .storages()
              .define(
                  "local-zfs", "zfspool", Map.of("pool", "rpool/data", "sparse", "1"), 900L << 30);
        });

    assertThat(rebuild(after(), "--storage", "local-lvm=local-zfs").out())
        .contains("usb-disk can't be listed", "unfinished");
    assertThat(jobs()).isEmpty();
    fresh.cluster().change(cluster -> cluster.storages().get("usb-disk").inactiveOn().clear());
    InProcess.Result result = asRoot().run("rebuild");

    assertThat(result.out())
        .contains("5 of 5 guests", "ide2 was emptied", "the data of scsi1 isn't in its backup")
        .doesNotContain("local-lvm");
    assertThat(guests(fresh, one -> one.isRunning() && one.config().text().contains("local-zfs:")))
        .hasSize(5);
  }

  @Test
  void aSurvivingManagerRebuildsOntoOneNodeWithATokenAndKeepsAnExistingGuest() throws IOException {
    declare(Shape.ZFS, _ -> {});
    done(before().run("cluster", "accept"));
    fresh = old.reinstalled(pace, List.of("solo"), Set.of("nas"));
    fresh
        .cluster()
        .addGuest(
            Kind.LXC,
            103,
            "solo",
            "hostname: other\nunprivileged: 1\nrootfs: local-zfs:subvol-103-disk-0,size=1G\n",
            false);
    InProcess manager =
        before()
            .with(
                InProcess.over(
                    fresh, "PIVM_SETUP_STATE_DIR", folder.resolve("old-state").toString()));

    assertThat(manager.run("rebuild").err()).contains("--node pve-1=solo --node pve-2=solo");
    InProcess.Result result =
        manager.run(
            "rebuild",
            "--node",
            "pve-1=solo,pve-2=solo",
            "--identity",
            identity(fresh).toLowerCase(Locale.ROOT));

    assertThat(guests(fresh, Guest::isRunning))
        .as(result.toString())
        .containsExactly(100, 101, 102);
    done(manager.run("guest", "start", "103", "--yes"));
    assertThat(manager.run("apply", "103", "--yes").toString()).contains("is another guest");
    done(manager.run("guest", "set", "103", "net0=name=eth0,bridge=vmbr0,ip=dhcp"));
    assertThat(manager.run("apply", "103", "--yes").toString()).contains("has the VMID of");
    assertThat(guests(fresh, one -> one.name().equals("other"))).containsExactly(103);
    assertThat(old.cluster().<List<Volume>>with(cluster -> backups(cluster, 103, "nas")))
        .allMatch(Volume::isProtected);
  }

  @Test
  void nothingChangesUntilAPersonConfirmsANewCluster() throws IOException {
    declare(Shape.SINGLE, _ -> {});
    lose(List.of("pve-1"), "usb-disk");
    Faults calls = Faults.in(fresh.cluster());

    assertThat(rebuild(before()).err()).contains("this very cluster");
    assertThat(before().run("rebuild").err()).contains("isn't new");
    for (String actor : List.of("timer", "assistant")) {
      assertThat(rebuild(inManifests("PIVM_ACTOR", actor)).err()).contains("person");
    }
    assertThat(after().run("rebuild", "--kit", "../lost.kit", "--key", "../key").err())
        .contains(identity(fresh), "vm 100 db on pve-1", "--identity");
    assertThat(
            after()
                .run(
                    "rebuild",
                    "--kit",
                    "../lost.kit",
                    "--key",
                    "../key",
                    "--identity",
                    identity(old))
                .exit())
        .isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(rebuild(after(), "--storage", "local-lvm=tank").err()).contains("no storage");
    assertThat(calls.writes()).isZero();
  }

  @Test
  void guestsWaitForTheFirewallAndOnlyAPersonCreatesOneEmpty() throws IOException {
    declare(Shape.ZFS, _ -> {});
    SafeFile.write(
        folder.resolve("old").resolve(ResourceKinds.GUESTS.path()),
        "[{\"type\": \"vm\", \"vmid\": 104, \"hostname\": \"build\", \"memory\": 512, \"template\": \"local:iso/a.iso\", \"storage\": \"local-zfs:4\"}]");
    old.cluster().loadFirewall("firewall/cluster.fw", "[OPTIONS]\nenable: 1\n");
    lose(Shape.ZFS.nodes(), "nas");
    fresh
        .cluster()
        .change(cluster ->
            cluster
                .nodes()
                .forEach(node ->
                    cluster
                        .storages()
                        .putFile(
                            cluster.storages().get("local"),
                            node.name(),
                            "iso",
                            "a.iso",
                            "iso",
                            1)));

    assertThat(rebuild(after(), "--only-declared").toString()).contains("The firewall isn't back");
    assertThat(guests(fresh, Guest::isRunning)).isEmpty();
    assertThat(after().run("rebuild", "--finish", "--json").out().lines().toList().getLast())
        .contains("\"ended\":true");

    assertThat(inManifests().run("apply", "--yes").toString())
        .contains("lost with the former cluster");
    assertThat(
            inManifests("PIVM_ACTOR", "timer").run("guest", "recreate", "104", "--yes").toString())
        .contains("lost with the former cluster");
    done(inManifests().run("guest", "recreate", "104", "--yes"));
    assertThat(guests(fresh, _ -> true)).contains(104);
    assertThat(after().run("rebuild").out()).contains("a person has created it empty");
  }

  private void add(String path, String... fields) {
    SimRequest request = SimRequest.of("POST", path).root();
    for (var field : SimulatedCluster.options(fields).entrySet()) {
      request = request.with(field.getKey(), field.getValue());
    }
    assertThat(old.cluster().complete(request)).matches(answer -> answer.status() == 200);
  }

  private static void addShare(Cluster cluster, String id, String content) {
    cluster
        .storages()
        .define(
            id,
            "nfs",
            Map.of("server", "192.0.2.9", "export", "/" + id, "content", content),
            1L << 42);
  }

  private String listed(String path) {
    return String.valueOf(fresh.cluster().handle(SimRequest.of("GET", path).root()));
  }

  @Test
  void whatWasNeverDeclaredComesBackAndGetsEntries() throws IOException {
    declare(Shape.ZFS, _ -> {});
    old.cluster()
        .addGuest(
            Kind.LXC,
            200,
            "pve-1",
            "hostname: late\nrootfs: local-zfs:subvol-200-disk-0,size=4G\n",
            true);
    add("/access/users", "userid", "ann@pve");
    add("/pools", "poolid", "late");
    add("/cluster/sdn/zones", "zone", "lab", "type", "simple");
    old.cluster().complete(SimRequest.of("PUT", "/cluster/sdn").root());
    add("/cluster/ha/resources", "sid", "ct:200", "max_restart", "3");
    add(
        "/cluster/backup",
        "id",
        "weekly",
        "vmid",
        "200",
        "storage",
        "nas",
        "schedule",
        "sun 01:00",
        "enabled",
        "0");
    add("/cluster/firewall/groups", "group", "web");
    lose(Shape.ZFS.nodes(), "nas", "local-zfs");
    var installed = new HashMap<>(after().environment());
    installed.put("PIVM_SETUP_INSTALL_DIR", folder.resolve("old").toString());
    done(
        after()
            .with(installed)
            .run("rebuild", "--kit", "../kits", "--key", "../key", "--identity", identity(fresh)));

    assertThat(folder.resolve("new")).isEmptyDirectory();
    assertThat(listed("/access/users")).contains("ann@pve");
    assertThat(listed("/pools")).contains("late");
    assertThat(listed("/cluster/ha/resources/ct:200")).containsPattern("max_restart\\W+3");
    assertThat(jobs()).contains("weekly");
    assertThat(fresh.cluster().firewallText("firewall/cluster.fw")).contains("[group web]");
  }

  @Test
  void aSurvivingDiskThatTheBackupLacksIsAttached() throws IOException {
    declare(Shape.ZFS, cluster -> addShare(cluster, "data", "images,rootdir"));
    old.cluster()
        .addGuest(
            Kind.QEMU,
            200,
            "pve-1",
            "name: files\nscsi0: local-zfs:vm-200-disk-0,size=4G\nscsi1: data:200/vm-200-disk-7.raw,backup=0,size=4G\n",
            true);
    old.cluster()
        .addGuest(
            Kind.LXC,
            201,
            "pve-1",
            "hostname: media\nprotection: 1\nonboot: 1\nrootfs: local-zfs:subvol-201-disk-0,size=4G\nmp0: data:201/vm-201-disk-0.raw,mp=/a,size=3T\nmp1: /mnt/pve/nas,mp=/b\n",
            true);
    List.of(200, 201).forEach(vmid -> old.cluster().addBackup(vmid, "nas", Duration.ZERO));
    old.cluster()
        .change(cluster -> cluster.storages().get("data").inactiveOn().addAll(Shape.ZFS.nodes()));
    lose(Shape.ZFS.nodes(), "nas", "data");
    assertThat(rebuild(after(), "--skip", "100,101,102,103,104").out())
        .contains("can't read data, which had scsi1");
    assertThat(guests(fresh, _ -> true)).isEmpty();
    fresh.cluster().change(cluster -> cluster.storages().get("data").inactiveOn().clear());
    InProcess.Result result = asRoot().run("rebuild");
    assertThat(guests(fresh, Guest::isRunning)).as(result.toString()).containsExactly(200, 201);
    assertThat(config(200)).contains("scsi1: data:200/vm-200-disk-7.raw");
    assertThat(config(201))
        .contains(
            "mp0: data:201/vm-201-disk-0.raw", "mp1: /mnt/pve/nas", "protection: 1", "onboot: 1")
        .doesNotContain("unused");
  }

  private String config(int vmid) {
    return fresh
        .cluster()
        .with(cluster -> Objects.requireNonNull(cluster.findGuest(vmid)).config().text());
  }

  @Test
  void aGuestWaitsForThePoolOfItsReplicaAndItsJobFollowsLater() throws IOException {
    declare(Shape.ZFS, _ -> {});
    lose(Shape.ZFS.nodes(), "nas");
    fresh
        .cluster()
        .change(cluster -> cluster.storages().get("local-zfs").inactiveOn().add("pve-2"));
    assertThat(rebuild(after(), "--skip", "101,102,103,104", "--finish").out())
        .contains("pve-2 can't read the storage of its replica");
    assertThat(guests(fresh, _ -> true)).isEmpty();
    fresh.cluster().change(cluster -> cluster.storages().get("local-zfs").inactiveOn().clear());
    assertThat(after().run("rebuild", "--fresh-secrets").err())
        .contains("once a rebuild has begun");
    after().run("rebuild");
    assertThat(listed("/cluster/replication")).contains("100-0");
  }

  @Test
  void afterABreakInNoPasswordAndNoUndeclaredUserComesBack() throws IOException {
    declare(Shape.SINGLE, _ -> {});
    add("/access/users", "userid", "ann@pve", "password", "long enough");
    done(before().run("import", "--all"));
    add("/access/users", "userid", "eve@pve");
    lose(List.of("pve-1"));
    assertThat(rebuild(after(), "--fresh-secrets").err()).contains("undeclared users: eve@pve");
    assertThat(listed("/access/users")).contains("ann@pve").doesNotContain("eve@pve");
    assertThat(user("ann@pve").password()).isNull();
  }

  @Test
  @ShortWaits
  void aGuestThatTookTheVmidDuringAnInterruptionIsLeftAlone() throws IOException {
    declare(Shape.ZFS, _ -> {});
    add("/access/users", "userid", "ann@pve");
    for (String path : List.of("/vms/101", "/vms/103")) {
      old.cluster()
          .handle(
              SimRequest.of("PUT", "/access/acl")
                  .with("path", path)
                  .with("users", "ann@pve")
                  .with("roles", "PVEVMAdmin")
                  .root());
    }
    lose(Shape.ZFS.nodes(), "nas");
    killedAt(
        call -> call.method().equals("POST") && call.path().matches("/nodes/[^/]+/(qemu|lxc)"));
    fresh
        .cluster()
        .change(
            cluster -> Optional.ofNullable(cluster.findGuest(103)).ifPresent(cluster::removeGuest));
    fresh
        .cluster()
        .addGuest(
            Kind.LXC,
            103,
            "pve-1",
            "hostname: other\nrootfs: local-zfs:subvol-103-disk-5,size=4G\n",
            false);
    assertThat(after().run("rebuild").out()).contains("has its VMID");
    assertThat(listed("/access/acl")).contains("/vms/101").doesNotContain("/vms/103");
    assertThat(listed("/cluster/replication")).contains("101-0").doesNotContain("103-0");
    done(inManifests().run("guest", "restore", "103", "--as", "next", "--yes"));
    assertThat(guests(fresh, one -> one.name().equals("other") && !one.isRunning()))
        .containsExactly(103);
  }

  @Test
  void theNewClustersOwnLoginsKeepWorking() throws IOException {
    declare(Shape.SINGLE, _ -> {});
    add("/access/users", "userid", "ann@pve", "password", "the former one");
    add("/access/users", "userid", "bob@pve", "password", "the only one");
    add("/access/users/ann@pve/token/ci");
    lose(List.of("pve-1"));
    fresh
        .cluster()
        .handle(
            SimRequest.of("POST", "/access/users")
                .with("userid", "ann@pve")
                .with("password", "the new one")
                .root());
    fresh.cluster().handle(SimRequest.of("POST", "/access/users/ann@pve/token/ci").root());
    var tokens = Map.copyOf(user("ann@pve").tokens());

    assertThat(rebuild(after()).out()).contains("ann@pve!ci keeps its new login");
    assertThat(user("ann@pve").tokens()).isEqualTo(tokens);
    assertThat(user("ann@pve").password()).isEqualTo("the new one");
    assertThat(user("bob@pve").password()).isEqualTo("the only one");
  }

  private User user(String id) {
    return fresh
        .cluster()
        .with(cluster -> Objects.requireNonNull(cluster.access().users().get(id)));
  }

  @Test
  void aJobWithAScriptComesBackAndNewerSettingsAreNamed() throws IOException {
    declare(Shape.ZFS, _ -> {});
    add("/nodes/pve-1/qemu/100/config", "description", "password: newer");
    old.cluster()
        .change(cluster ->
            Objects.requireNonNull(cluster.findGuest(100)).config().put("cpuunits", "77"));
    add(
        "/cluster/backup",
        "id",
        "hooked",
        "vmid",
        "100",
        "storage",
        "nas",
        "schedule",
        "sun 01:00",
        "enabled",
        "0",
        "script",
        "/usr/local/bin/hook");
    lose(Shape.ZFS.nodes(), "nas");

    assertThat(rebuild(asRoot(), "--skip", "101,102,103,104").out())
        .contains(
            "in the kit, it had cpuunits=77 description=(another text)\n",
            "hooked fails on pve-2 until /usr/local/bin/hook exists");
    assertThat(listed("/cluster/backup/hooked")).contains("/usr/local/bin/hook");
  }

  @Test
  void whatNoEntryCanDescribeComesFromTheKit() throws IOException {
    declare(Shape.ZFS, _ -> {});
    add(
        "/access/domains",
        "realm",
        "corp",
        "type",
        "ldap",
        "server1",
        "ldap.example",
        "base_dn",
        "dc=corp",
        "user_attr",
        "uid");
    add("/access/groups", "groupid", "ops-corp");
    add("/access/groups", "groupid", "local");
    add("/access/users", "userid", "ann@corp", "groups", "ops-corp");
    add("/access/users", "userid", "left@corp", "groups", "local", "enable", "0");
    add("/cluster/jobs/realm-sync/nightly-sync", "realm", "corp", "schedule", "daily");
    add(
        "/cluster/notifications/endpoints/webhook",
        "name",
        "chat",
        "method",
        "post",
        "url",
        "https://chat.example/api/webhooks/1/s3cret",
        "secret",
        "name=key,value=YQ==");
    old.cluster()
        .change(cluster ->
            cluster
                .privateFiles()
                .put("priv/notifications.cfg", "webhook: chat\n\tsecret name=key,value=YQ==\n"));
    add("/cluster/sdn/zones", "zone", "lab", "type", "simple", "ipam", "pve", "dhcp", "dnsmasq");
    add("/cluster/sdn/vnets", "vnet", "lan", "zone", "lab");
    add("/cluster/sdn/vnets/lan/subnets", "subnet", "10.7.0.0/24", "type", "subnet");
    old.cluster().complete(SimRequest.of("PUT", "/cluster/sdn").root());
    add("/cluster/sdn/vnets/lan/ips", "zone", "lab", "ip", "10.7.0.77", "mac", "BC:24:11:00:00:77");
    Files.delete(folder.resolve("old").resolve(ResourceKinds.of(StorageRows.STORAGES).path()));
    old.cluster()
        .change(cluster ->
            cluster.storages().get("local").options().put("prune-backups", "keep-last=4"));
    lose(Shape.ZFS.nodes(), "nas", "local-zfs");

    assertThat(done(rebuild(after())).toString()).doesNotContain("s3cret", "the kit lacks");
    assertThat(listed("/access/groups/ops-corp")).contains("ann@corp");
    assertThat(listed("/access/users/left@corp")).containsPattern("enable\\W+0").contains("local");
    assertThat(listed("/cluster/jobs/realm-sync")).contains("nightly-sync");
    assertThat(listed("/cluster/notifications/endpoints/webhook")).contains("s3cret", "name=key");
    assertThat(listed("/cluster/sdn/ipams/pve/status")).contains("10.7.0.77");
    assertThat(listed("/storage/local")).contains("keep-last=4");
  }

  @Test
  void disksReturnToTheirPlacesAndGuestsStartInTheirOrder() throws IOException {
    declare(Shape.ZFS, cluster -> addShare(cluster, "data", "rootdir"));
    old.cluster()
        .addGuest(
            Kind.QEMU,
            200,
            "pve-1",
            "name: files\nscsi0: local-zfs:vm-200-disk-0,size=4G\nscsi1: /dev/disk/by-id/ata-1,backup=0\n",
            true);
    old.cluster()
        .addGuest(
            Kind.LXC,
            201,
            "pve-1",
            "hostname: media\nstartup: order=2\nrootfs: local-zfs:subvol-201-disk-0,size=4G\nmp0: data:201/vm-201-disk-0.raw,mp=/a,backup=1,size=4G\nmp1: /mnt/pve/nas,mp=/b\n",
            true);
    old.cluster()
        .addGuest(
            Kind.LXC,
            202,
            "pve-1",
            "hostname: first\nstartup: order=1\nrootfs: data:202/vm-202-disk-0.raw,size=4G\n",
            true);
    List.of(200, 201, 202).forEach(vmid -> old.cluster().addBackup(vmid, "nas", Duration.ZERO));
    lose(Shape.ZFS.nodes(), "nas", "data");
    List<String> starts = new CopyOnWriteArrayList<>();
    fresh
        .cluster()
        .intercept((request, answer) -> {
          if (request.path().endsWith("/start")) {
            starts.add(request.path().replaceAll(".*/(\\d+)/.*", "$1"));
          }
          return answer.apply(request);
        });

    assertThat(rebuild(asRoot(), "--skip", "100,101,102,103,104").out())
        .contains("first, from surviving disks");
    assertThat(config(200)).contains("scsi1: /dev/disk/by-id/ata-1");
    assertThat(config(201)).contains("mp0: data:", "mp1: /mnt/pve/nas");
    assertThat(starts).containsExactly("202", "201", "200");
  }

  @Test
  void backupsOnADisabledStorageAreAwaitedAndAGuestRestoredByHandIsBack() throws IOException {
    declare(Shape.ZFS, cluster -> cluster.storages().get("nas").options().put("disable", "1"));
    lose(Shape.ZFS.nodes(), "nas");
    assertThat(before().run("rebuild", "--dry-run").out()).contains("nas, which is disabled");
    assertThat(rebuild(after(), "--skip", "101,102,104").out())
        .contains("pvesm set nas --disable 0")
        .doesNotContain("no backup");

    fresh.cluster().change(cluster -> cluster.storages().get("nas").options().remove("disable"));
    done(inManifests().run("guest", "restore", "103", "--yes"));
    assertThat(after().run("rebuild").out())
        .contains("db, from nas:", "dns, restored by hand")
        .doesNotContain("is disabled");
  }

  @Test
  void configurationsAreFittedToWhatHasSurvived() throws IOException {
    declare(
        Shape.ZFS,
        cluster -> List.of("data", "gone").forEach(id -> addShare(cluster, id, "images")));
    Map.of(
            200,
            "lock: suspended\nvmstate: gone:200/vm-200-state-x.raw\nscsi0: data:200/vm-200-disk-0.raw,size=4G\nide2: gone:200/vm-200-cloudinit.qcow2,media=cdrom\n",
            201,
            "scsi0: local-zfs:vm-201-disk-0,size=4G\nide2: data:201/vm-201-cloudinit.qcow2,media=cdrom\n",
            202,
            "scsi0: data:202/vm-202-disk-0.raw,size=4G\n")
        .forEach((vmid, text) ->
            old.cluster()
                .addGuest(Kind.QEMU, vmid, "pve-1", "name: vm" + vmid + "\n" + text, false));

    old.cluster().addBackup(201, "nas", Duration.ZERO);
    lose(Shape.ZFS.nodes(), "nas", "data");
    // Its disk was moved after the kit, and the source was kept.
    old.cluster()
        .change(cluster ->
            Objects.requireNonNull(cluster.findGuest(202))
                .config()
                .put("scsi0", "local-zfs:vm-202-disk-0,size=4G"));
    old.cluster().addBackup(202, "nas", Duration.ofHours(-1));

    assertThat(
            rebuild(after(), "--skip", "100,101,102,103,104", "--storage", "gone=local-zfs").out())
        .contains("pvesm free data:201/vm-201-cloudinit", "vm202, from nas:");
    assertThat(config(200))
        .contains("ide2: local-zfs:vm-200-cloudinit,")
        .doesNotContain("lock", "vmstate");
  }

  @Test
  void withoutAKitNothingIsGuessed() throws IOException {
    declare(Shape.ZFS, _ -> {});
    done(before().run("cluster", "accept"));
    done(before().run("guest", "set", "102", "hostname=successor"));
    fresh = old.reinstalled(pace, Shape.ZFS.nodes(), Set.of("nas", "local-zfs"));
    for (String node : Shape.ZFS.nodes()) {
      fresh
          .cluster()
          .complete(
              SimRequest.of("DELETE", "/nodes/" + node + "/storage/local-zfs/content/vm-102-disk-0")
                  .root());
    }

    assertThat(
            on(fresh, "old")
                .run("rebuild", "--identity", identity(fresh), "--skip", "101,103")
                .out())
        .contains(
            "vm-104-disk-0 has survived",
            "may hold another guest, mail",
            "db, from surviving disks");
    assertThat(guests(fresh, _ -> true)).containsExactly(100);
    assertThat(config(100)).doesNotContain("qmdump");
    for (String vmid : List.of("101", "104")) {
      assertThat(on(fresh, "old").run("guest", "restore", vmid).toString())
          .containsPattern("its surviving \\S+-" + vmid + "-disk-0");
    }
  }

  @Test
  void aGuestStaysStoppedWhileItsCopyRuns() throws IOException {
    declare(Shape.ZFS, _ -> {});
    lose(Shape.ZFS.nodes(), "nas");
    String copy =
        old.cluster()
            .with(cluster -> Objects.requireNonNull(cluster.findGuest(101)).config().text());
    fresh.cluster().addGuest(Kind.LXC, 300, "pve-1", copy.replace("-101-", "-300-"), true);

    assertThat(rebuild(after(), "--skip", "100,102,103,104").out())
        .contains("lxc 300 wiki runs with its MAC address");
    assertThat(guests(fresh, Guest::isRunning)).containsExactly(300);
  }

  @Test
  void theAgentAppliesCommitsAgainAfterwards() throws Exception {
    declare(Shape.ZFS, _ -> {});
    done(before().run("cluster", "accept"));
    GitFolder git = GitFolder.in(folder.resolve("old"));
    git.commit("First");
    done(before().run("gitops", "enable", git.folder().toString(), "--yes"));
    done(before().run("gitops", "run", "--once"));
    lose(Shape.ZFS.nodes(), "nas", "local-zfs");
    assertThat(done(rebuild(after(), "--write-files")).out()).contains("pivm gitops enable");

    git.write(
        IdentityFile.PATH,
        Files.readString(folder.resolve("new/manifests").resolve(IdentityFile.PATH)));
    git.commit("Name the new cluster");
    done(inManifests().run("gitops", "enable", git.folder().toString(), "--yes"));
    git.write(ResourceKinds.of(PoolRows.POOLS).path(), "{\"pools\": [{\"id\": \"later\"}]}");
    git.commit("Add a pool");
    done(inManifests().run("gitops", "run", "--once"));
    assertThat(listed("/pools")).contains("later");
  }

  @Test
  void theGuestsOfAnOvercommittedNodeAllStartAgain() throws IOException {
    declare(Shape.HOMELAB, _ -> {});
    lose(List.of("pve-1"), "tank");
    InProcess.Result result = rebuild(asRoot());
    assertThat(result.toString()).doesNotContain("must stay free");
    assertThat(guests(fresh, Guest::isRunning))
        .as(result.toString())
        .contains(100, 101, 103, 105, 106);
  }

  @ParameterizedTest
  @ValueSource(strings = {"--write-files", "--only-declared"})
  void aFirewallNewerThanTheBackupComesBackOrIsNamedLikeWhatElseIsMissing(String option)
      throws IOException {
    declare(Shape.ZFS, _ -> {});
    old.cluster()
        .loadFirewall("firewall/101.fw", "[OPTIONS]\nenable: 1\n[RULES]\nIN SSH(ACCEPT)\n");
    old.cluster().handle(SimRequest.of("POST", "/access/users").root().with("userid", "pivm@pve"));
    old.cluster()
        .handle(
            SimRequest.of("PUT", "/access/acl")
                .root()
                .with("users", "pivm@pve")
                .with("path", "/sdn")
                .with("roles", "PVESDNAdmin"));
    old.cluster()
        .change(cluster ->
            Objects.requireNonNull(cluster.findGuest(101)).config().put("mp5", "/srv,mp=/srv"));
    lose(Shape.ZFS.nodes(), "nas");

    String result = rebuild(after(), "--skip", "100,102,103,104", option).out();

    assertThat(result).contains("PVESDNAdmin on /sdn", "1 of them without some data");
    if (option.equals("--only-declared")) {
      assertThat(result).contains("it has its backup's firewall");
    } else {
      assertThat(fresh.cluster().firewallText("firewall/101.fw")).contains("enable: 1", "SSH");
    }
  }

  @Test
  void followingGitAgainNamesAGuestThatIsNotBack() throws Exception {
    declare(Shape.ZFS, _ -> {});
    done(before().run("cluster", "accept"));
    GitFolder git = GitFolder.in(folder.resolve("old"));
    git.commit("First");
    git.run("config", "receive.denyCurrentBranch", "ignore");
    done(before().run("gitops", "enable", git.folder().toString(), "--yes"));
    done(before().run("gitops", "run", "--once"));
    lose(Shape.ZFS.nodes(), "nas", "local-zfs");
    rebuild(after(), "--write-files", "--skip", "101");
    GitFolder unpacked = GitFolder.in(folder.resolve("new/manifests"));
    unpacked.commit("Name the new cluster");
    unpacked.run("push");

    for (int time = 0; time < 2; time++) {
      assertThat(
              done(inManifests().run("gitops", "enable", git.folder().toString(), "--yes"))
                  .toString())
          .contains("101 wiki")
          .doesNotContain("in sync");
    }
  }

  @Test
  void aGuestGetsItsFilesFromTheManifestsBeforeItStarts() throws IOException {
    declare(Shape.ZFS, _ -> {});
    int vmid = guests(old, one -> one.kind() == Kind.QEMU && one.isRunning()).getFirst();
    SafeFile.write(folder.resolve("old/a.yaml"), "#cloud-config\n");
    done(
        before()
            .run(
                "guest",
                "set",
                "" + vmid,
                "cloud_init.enable=true",
                "cloud_init.vendor_data=a.yaml"));
    done(before().confirmed("apply", "" + vmid, "--ask-restarts", "--yes"));
    old.cluster().addBackup(vmid, Shape.ZFS.backupStorage(), Duration.ZERO);
    String volume =
        old.cluster()
            .with(all -> Objects.requireNonNull(all.findGuest(vmid)).config().get("cicustom", ""))
            .substring("vendor=".length());
    // Otherwise, the kit would bring them back.
    Shape.ZFS.nodes().forEach(node -> old.cluster().removeVolume(node, volume));
    lose(Shape.ZFS.nodes(), Shape.ZFS.backupStorage());
    assertThat(before().run("rebuild", "--dry-run", "--json").out())
        .doesNotContain("start without " + volume);

    InProcess.Result result = rebuild(after());

    assertThat(guests(fresh, Guest::isRunning)).as(result.toString()).contains(vmid);
    fresh
        .cluster()
        .change(all ->
            assertThat(all.storages().find(Shape.ZFS.nodes().getLast(), volume)).isNotNull());
  }
}
