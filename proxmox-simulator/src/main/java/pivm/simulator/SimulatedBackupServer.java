package pivm.simulator;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.http.SimulatorServer;
import pivm.simulator.json.Doc;
import pivm.simulator.state.Volume;

/**
 * The part of Proxmox Backup Server's API that an auditor reads, on a local port. Its datastore
 * {@code main} holds the backups of the cluster's storage {@code pbs}. Jobs only run when they are
 * told to.
 */
public final class SimulatedBackupServer implements AutoCloseable {
  public static final String TOKEN = "pivm@pbs!audit=5157-4d00";

  private static final String STORAGE = "pbs";
  private static final String DATASTORE = "main";

  private final SimulatedCluster cluster;
  private final SimulatorServer server;
  private final Map<String, List<Doc>> jobs = new HashMap<>();
  private final Map<String, List<Doc>> copies = new HashMap<>();
  private final List<Doc> tasks = new ArrayList<>();
  private final Doc garbageCollection =
      Doc.of("store", DATASTORE).put("schedule", "daily").put("upid", null);
  private Set<String> privileges = Set.of("Datastore.Audit", "Sys.Audit", "Remote.Audit");
  private boolean revoked;
  private int requests;

  /** Starts the server, and points the storage at it. The storage is added if it is missing. */
  public SimulatedBackupServer(SimulatedCluster cluster) throws IOException {
    this.cluster = cluster;
    server = SimulatorServer.start(SimulatorServer.Options.local(), this::answer);
    var address =
        Map.of(
            "server",
            "127.0.0.1",
            "port",
            Integer.toString(server.port()),
            "fingerprint",
            server.fingerprint(),
            "datastore",
            DATASTORE);
    cluster.change(state -> {
      if (state.storages().find(STORAGE) == null) {
        state
            .storages()
            .define(
                STORAGE,
                "pbs",
                SimulatedCluster.options("content", "backup", "username", "pve@pbs"),
                8000L << 30);
      }
      state.storages().get(STORAGE).options().putAll(address);
      state.changed();
    });
  }

  /** {@code HOST:PORT}. */
  public String address() {
    return "127.0.0.1:" + server.port();
  }

  /** Replaces the token's privileges, which hold on every path. */
  public synchronized void grantOnly(String... granted) {
    privileges = Set.of(granted);
  }

  public synchronized void revokeToken() {
    revoked = true;
  }

  public synchronized int requests() {
    return requests;
  }

  /**
   * Adds a daily job on the datastore, and returns its fields.
   *
   * @param kind {@code verify}, {@code sync} or {@code prune}
   */
  public synchronized Doc addJob(String kind, String id) {
    var job = Doc.of("id", id).put("store", DATASTORE).put("schedule", "daily");
    jobs.computeIfAbsent(kind, _ -> new ArrayList<>()).add(job);
    return job;
  }

  /** Runs a verification job. It skips the backups that have a verdict, even a bad one. */
  public synchronized void verify(Doc job) {
    List<Volume> due = backups().stream().filter(one -> one.verification() == null).toList();
    cluster.change(_ -> due.forEach(one -> one.verified(!one.isDamaged())));
    finish(
        job,
        "verificationjob",
        due.stream().anyMatch(Volume::isDamaged)
            ? "verification failed - please check the log for details"
            : "OK");
  }

  /**
   * @param result {@code OK}, or the error
   */
  public synchronized void sync(Doc job, String result) {
    if (result.equals("OK") && !job.has("remote")) {
      copies.put(String.valueOf(job.text("store")), snapshots(DATASTORE));
    }
    finish(job, "syncjob", result);
  }

  /** Its status only shows a result once it has succeeded. */
  public synchronized void collectGarbage(String result) {
    boolean shown = result.equals("OK") || garbageCollection.has("last-run-state");
    finish(shown ? garbageCollection : new Doc(), "garbage_collection", result);
  }

  private void finish(Doc job, String type, String result) {
    long now = cluster.now().getEpochSecond();
    String upid = "UPID:pbs:000002F1:0000A3C2:00000000:%08X:%s:main:root@pam:".formatted(now, type);
    job.put("last-run-upid", upid)
        .put("last-run-state", result)
        .put("last-run-endtime", now)
        .put("next-run", now + Duration.ofDays(1).toSeconds());
    tasks.addFirst(
        Doc.of("upid", upid)
            .put("worker_type", type)
            .put("starttime", now)
            .put("endtime", now)
            .put("status", result));
  }

  private synchronized SimResponse answer(SimRequest request) {
    requests++;
    if (revoked
        || !("PBSAPIToken=" + TOKEN.replace('=', ':'))
            .equals(request.headers().get("authorization"))) {
      return SimResponse.empty(401, "Unauthorized");
    }
    String path = request.path();
    if (request.isWrite()
        || (path.startsWith("/admin/datastore/") && !privileges.contains("Datastore.Audit"))) {
      return SimResponse.empty(403, "Forbidden");
    }
    String[] parts = path.split("/", -1);
    return switch (path.replaceFirst("/datastore/[^/]+", "/datastore")) {
      case "/access/permissions" -> {
        var granted = new Doc();
        privileges.forEach(one -> granted.put(one, false));
        yield SimResponse.ok(Doc.of(parameter(request, "path"), granted));
      }
      case "/admin/verify", "/admin/sync", "/admin/prune" ->
          SimResponse.ok(
              jobs.getOrDefault(parts[2], List.of()).stream()
                  .filter(job -> isListed(job, request))
                  .toList());
      case "/admin/datastore/gc" -> SimResponse.ok(garbageCollection);
      case "/admin/datastore/snapshots" ->
          SimResponse.ok(
              snapshots(parts[3]).stream()
                  .filter(one ->
                      List.of("", String.valueOf(one.text("backup-id")))
                          .contains(parameter(request, "backup-id")))
                  .toList());
      case "/nodes/localhost/tasks" ->
          SimResponse.ok(
              tasks.stream()
                  .filter(one ->
                      privileges.contains("Sys.Audit")
                          && String.valueOf(one.text("worker_type"))
                              .contains(parameter(request, "typefilter")))
                  .toList());
      default -> SimResponse.empty(404, "Not Found");
    };
  }

  private static String parameter(SimRequest request, String name) {
    return String.valueOf(request.parameters().getOrDefault(name, ""));
  }

  private boolean isListed(Doc job, SimRequest request) {
    return privileges.contains("Datastore.Audit")
        && (!job.has("remote") || privileges.contains("Remote.Audit"))
        && (!"push".equals(job.text("sync-direction"))
            || parameter(request, "sync-direction").matches("all|push"));
  }

  private List<Volume> backups() {
    return cluster.with(state ->
        List.copyOf(
            state.storages().get(STORAGE).space(state.nodes().iterator().next().name()).volumes()));
  }

  private List<Doc> snapshots(String datastore) {
    return datastore.equals(DATASTORE)
        ? backups().stream().map(SimulatedBackupServer::snapshot).toList()
        : copies.getOrDefault(datastore, List.of());
  }

  private static Doc snapshot(Volume backup) {
    return Doc.of("backup-type", backup.format().replace("pbs-", ""))
        .put("backup-id", Integer.toString(backup.owner()))
        .put("backup-time", backup.created())
        .putIfPresent("size", backup.isUnfinished() ? null : backup.size())
        .putIfPresent(
            "verification",
            backup.verification() == null ? null : Doc.of("state", backup.verification()));
  }

  /** Switches the server off. */
  @Override
  public void close() {
    server.close();
  }
}
