package pivm.engine.kinds.datacenter.acme;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionRules;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.kinds.collection.ObjectRunChanges;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.RequiredPrivileges;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.UndoRemainder;
import pivm.proxmox.TaskEntry;
import pivm.proxmox.TaskQuery;

/** Keeps orders within the authority's limits, and PIVM's own connection working. */
final class CertificateRules implements CollectionRules {
  private static final String ORDERED = "ordered";

  /** Let's Encrypt refuses a name after five failed validations in an hour. */
  private static final int MOST_FAILURES = 3;

  private static final int HOUR = 3600;

  @Override
  public Map<String, String> problems(String id, Map<String, String> values) {
    List<AcmeDomain> domains = AcmeDomain.of(values);
    if (AcmeDomain.names(values).size() < domains.size()) {
      return Map.of("domains", "has the same name twice; remove one");
    }
    return domains.stream().filter(one -> !one.isPlain()).count() > AcmeDomain.KEYS
        ? Map.of(
            "domains",
            "has more than "
                + AcmeDomain.KEYS
                + " names with a plugin or an alias, which is Proxmox's limit")
        : Map.of();
  }

  @Override
  public void dropDerived(String id, SortedMap<String, String> values) {
    values.remove(ORDERED, "1");
  }

  @Override
  public DesiredObject complete(DesiredObject entry, ObjectFacts facts) {
    return withOrder(entry, facts.objects().getOrDefault(entry.id(), new TreeMap<>()));
  }

  /** Declared names ask for a certificate, and {@code "ordered": false} never takes one away. */
  private static DesiredObject withOrder(DesiredObject entry, Map<String, String> seen) {
    boolean named = entry.settings().containsKey("domains");
    Set<String> names = AcmeDomain.names(named ? Setting.values(entry.settings()) : seen);
    boolean asked =
        entry.settings().containsKey(ORDERED) ? "1".equals(entry.value(ORDERED)) : named;
    boolean kept = "1".equals(seen.get(ORDERED)) && names.equals(AcmeDomain.names(seen));
    return entry.with(ORDERED, Setting.of(!names.isEmpty() && (asked || kept) ? "1" : "0"));
  }

  @Override
  public List<UndoRemainder> lasting(ObjectRunChanges done) {
    FieldChange order =
        done.fields().stream()
            .filter(one -> one.path().equals(ORDERED) && "1".equals(one.to()))
            .findFirst()
            .orElse(null);
    if (order == null || done.failed()) {
      return List.of();
    }
    return order.from() == null
        ? done.lost(
            "if the order replaced an uploaded certificate, that one is lost",
            "to upload it again, run on the node: pvenode cert set CERTIFICATE KEY --force 1 --restart 1")
        : done.lost(
            "the ordered certificate stays, because Proxmox doesn't keep the one that it replaced",
            "to return to the cluster's own, run on the node: pvenode cert delete 1");
  }

  @Override
  public List<RequiredPrivileges> privileges(ObjectDifference change) {
    return List.of(
        RequiredPrivileges.on("/nodes/" + change.id(), "order certificates", "Sys.Modify"));
  }

  @Override
  public void review(ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    if (change.action() != ChangeAction.CHANGE) {
      return;
    }
    String path = AcmeRows.CERTIFICATES.path(change.id());
    NodeCertificate present = NodeCertificate.read(path, facts.reader());
    for (String plugin : AcmeDomain.plugins(change.after())) {
      if (AcmeRows.PLUGINS.toSee().holds(facts.inventory().rights())) {
        require(AcmeRows.PLUGINS, plugin, facts, review);
      }
    }
    String old =
        present.custom()
            ? "the certificate for " + String.join(", ", present.names())
            : "the node's certificate";
    if (CertificateShape.orders(change, present)) {
      require(AcmeRows.ACCOUNTS, CertificateShape.account(change.after()), facts, review);
      earlierOrders(path, facts.reader(), review);
      review.risk(
          "replace {} with one for "
              + String.join(", ", AcmeDomain.names(change.after()))
              + " (clients that pin the old one can't connect)",
          old);
    } else if (CertificateShape.deletes(change)) {
      review.risk("delete {} and return to one that browsers don't trust", old);
    } else {
      return;
    }
    ownConnection(change.id(), present, AcmeDomain.names(change.after()), facts.reader(), review);
  }

  /** Only lists the names, since a token can't read an account. */
  private static void require(
      ClusterCollection row, String id, ObjectFacts facts, ObjectReview review) {
    var planned = facts.inventory().objects().of(row.word());
    if (!(planned == null
        ? row.shape().list(row.path(""), facts.reader()).containsKey(id)
        : facts.objects(row).containsKey(id))) {
      review.block(
          row.notCreated(id)
              + (row.equals(AcmeRows.ACCOUNTS)
                  ? "; only root can register the accounts in "
                  : "; plugins are declared in ")
              + row.manifest());
    }
  }

  private static void ownConnection(
      String node,
      NodeCertificate present,
      Set<String> names,
      ObjectReader reader,
      ObjectReview review) {
    Set<String> trusted = reader.trusted();
    if (trusted.contains(ObjectReader.CLUSTER_AUTHORITY)) {
      if (!names.isEmpty() && Collections.disjoint(names, trusted) && mayAnswer(node, reader)) {
        review.block(
            "PIVM doesn't know this node by these names, and would lock itself out; apply this on the node, or apply them with ordered=false, run pivm login, and then set ordered=true");
      }
      return;
    }
    String advice = "; apply this on the node itself, or through another node";
    if (trusted.contains(present.fingerprint())) {
      review.block("PIVM pins this certificate's fingerprint, and would lock itself out" + advice);
    }
    for (String host : trusted) {
      if (covers(present.names(), host) && !names.contains(host)) {
        review.block(
            "PIVM connects to " + host + ", which the certificate would no longer name" + advice);
      }
    }
  }

  /** False if PIVM is known to be connected to another node. */
  private static boolean mayAnswer(String node, ObjectReader reader) {
    return reader.inventory().cluster().members().orElse(List.of()).stream()
        .noneMatch(one -> one.local() && !one.name().equals(node));
  }

  private static boolean covers(Set<String> names, String host) {
    return names.contains(host) || names.contains(host.replaceFirst("^[^.]+", "*"));
  }

  private static void earlierOrders(String path, ObjectReader reader, ObjectReview review) {
    TaskQuery query = TaskQuery.all(path.substring("/nodes/".length())).type("acmenewcert");
    List<TaskEntry> orders = TaskEntry.of(reader.call(query.call()));
    if (orders.stream().anyMatch(TaskEntry::running)) {
      review.block("the node is ordering a certificate; plan again when that task has ended");
    }
    List<TaskEntry> failed =
        orders.stream()
            .filter(task -> !task.succeeded())
            .filter(task ->
                task.endedSince(
                    Instant.ofEpochSecond(NodeCertificate.now(path, reader) - HOUR + 1)))
            .toList();
    if (failed.size() >= MOST_FAILURES) {
      review.block(
          failed.size()
              + " orders have failed within an hour, and more could reach the authority's rate limit; read their task logs, then wait, or run on the node: pvenode acme cert order");
    }
  }
}
