package pivm.engine.rebuild;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import pivm.engine.PivmException;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.engine.kinds.datacenter.access.AccessRows;
import pivm.engine.kinds.datacenter.notification.NotificationRows;
import pivm.engine.kinds.datacenter.storage.StorageRows;
import pivm.engine.manifests.StateFolder;
import pivm.engine.plan.pipeline.PipelineContext;
import pivm.engine.plan.record.RebuildChoices;
import pivm.engine.procedures.kit.DirectoryRestore;
import pivm.engine.procedures.kit.Kit;
import pivm.engine.procedures.kit.KitRestore;
import pivm.engine.procedures.kit.KitSummary;
import pivm.engine.procedures.kit.LeaseRestore;
import pivm.engine.procedures.kit.NodeRestore;
import pivm.engine.procedures.kit.WebhookRestore;
import pivm.engine.store.RecordCodec;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/**
 * The parts of a rebuild that come from the kit. They carry secrets, so they aren't steps of a
 * plan.
 */
record KitStages(Stages stages, Kit kit) {
  static final String NO_LOGINS = "no-logins";
  private static final String SOME_LOGINS = "some-logins";

  private static final String NEW_LOGINS = "new-logins";

  private interface Part {
    List<String> run() throws IOException, InterruptedException;
  }

  /** A repetition would revert what people have changed since, such as a password. */
  private void once(String name, Part part) throws IOException, InterruptedException {
    if (!stages.record().done().containsKey(name)) {
      List<String> notes = part.run();
      stages.keep(stages.record().after(name, notes));
    }
  }

  private PipelineContext context() {
    return stages.manager().context();
  }

  void store() throws IOException, InterruptedException {
    once(
        "store",
        () -> {
          var restore = new KitRestore(kit);
          restore.store(context().store());
          stages.manager().books().hold(kit.holds());
          try {
            restore.namedFiles();
            return List.of();
          } catch (IOException unwritable) {
            return List.of("a secret's file can't be written: " + unwritable.getMessage());
          }
        });
  }

  /** Returns the problems. A storage that fails only concerns the guests that need it. */
  List<String> storages() {
    RebuildChoices choices = stages.record().choices();
    var declared = declared(StorageRows.STORAGES).objects();
    List<String> problems = new ArrayList<>();
    // LVM can lie on an iSCSI storage.
    for (KitSummary.KeptStorage storage :
        kit.summary().storages().stream()
            .sorted(Comparator.comparing(one -> one.type().equals("lvm")))
            .toList()) {
      DesiredObject entry = declared.get(storage.id());
      // An entry may be newer than the kit, which is then only needed for its secrets.
      boolean wanted =
          entry == null || (!entry.absent() && (storage.password() || storage.key() != null));
      try {
        if (wanted && !choices.storages().containsKey(storage.id())) {
          new KitRestore(kit)
              .storage(context().proxmox(), storage.id(), choices.renaming()::nodeList);
        }
      } catch (PivmException refused) {
        problems.add(String.join(" ", refused.lines()));
      } catch (ProxmoxException refused) {
        refused.rethrowIfGeneral();
        problems.add("storage " + storage.id() + ": " + refused.getMessage());
      }
    }
    return problems;
  }

  /** Returns the problems. A missing file only concerns the guests and jobs that use it. */
  List<String> nodeFiles(Set<String> nodes) throws InterruptedException {
    List<String> problems = new ArrayList<>();
    for (KitSummary.Member former : kit.summary().nodes()) {
      String node = stages.record().choices().node(former.name());
      try {
        if (nodes.contains(node) && context().shell().reaches(node)) {
          once(
              "files/" + former.name() + "/" + node,
              () ->
                  new NodeRestore(kit, former.name(), context().shell(), node)
                      .run(StateFolder.of(stages.manager().workspace()).resolve("former-nodes")));
        }
      } catch (IOException failed) {
        problems.add("the files of " + node + ": " + failed.getMessage());
      }
    }
    return problems;
  }

  void acme(String node) throws IOException, InterruptedException {
    if (context().shell().reaches(node)) {
      new KitRestore(kit).acme(context().shell(), node);
    }
  }

  void serviceSecrets(String node) throws IOException, InterruptedException {
    if (context().shell().reaches(node)) {
      new KitRestore(kit).serviceSecrets(context().shell(), node);
    }
  }

  List<String> webhooks() {
    return permitted(
        () -> new WebhookRestore(kit, context().proxmox()).run(declared(NotificationRows.TARGETS)));
  }

  List<String> leases() {
    return stages.record().choices().onlyDeclared()
        ? List.of()
        : permitted(new LeaseRestore(kit, context().proxmox())::run);
  }

  List<String> directories() {
    RebuildChoices choices = stages.record().choices();
    return permitted(() ->
        new DirectoryRestore(kit, context().proxmox())
            .run(declared(AccessRows.USERS), !choices.onlyDeclared() && !choices.freshSecrets()));
  }

  private DesiredObjects declared(ClusterCollection row) {
    return stages.manager().declared().of(ResourceKinds.of(row));
  }

  /** A token that may not read a list can still bring the guests back. */
  private static List<String> permitted(Supplier<List<String>> problems) {
    try {
      return problems.get();
    } catch (ProxmoxException.Forbidden denied) {
      return List.of(String.valueOf(denied.getMessage()));
    }
  }

  /** Records the cluster's own logins, which must keep working, before the rebuild creates any. */
  void keepLogins(String node) throws IOException, InterruptedException {
    if (context().shell().reaches(node) && context().store().read(NEW_LOGINS).isNull()) {
      Json present =
          RecordCodec.COMMON.write(new Logins(KitRestore.presentLogins(context().shell(), node)));
      context().store().change(NEW_LOGINS, _ -> present);
    }
  }

  record Logins(List<String> names) {}

  private Set<String> newLogins() {
    var names =
        new HashSet<>(
            RecordCodec.COMMON
                .read(Logins.class, context().store().read(NEW_LOGINS).asObject())
                .names());
    Optional.ofNullable(stages.manager().connection().user())
        .filter(user -> user.contains("!"))
        .ifPresent(names::add);
    Optional.ofNullable(stages.manager().workspace().login())
        .ifPresent(login -> names.addAll(login.tokens()));
    return names;
  }

  /**
   * @param complete false if users may be missing, who get their logins once all of them exist
   */
  void logins(String node, boolean complete) throws IOException, InterruptedException {
    stages.keep(stages.record().before(NO_LOGINS));
    if (complete) {
      stages.keep(stages.record().before(SOME_LOGINS));
    }
    once(
        complete ? "logins" : SOME_LOGINS,
        () -> {
          if (!context().shell().reaches(node)) {
            return List.of(
                "Passwords, second factors and token secrets weren't restored: that takes root on a node.");
          }
          var restore = new KitRestore(kit);

          return stages.record().choices().freshSecrets()
              ? List.of(
                  "Users need new passwords, second factors and tokens. Storages' secrets and PIVM's key are the former ones: replace them too.")
              : restore.logins(context().shell(), node, newLogins());
        });
  }
}
