package pivm.engine.kinds.datacenter.node;

import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.Family;
import pivm.engine.kinds.collection.FieldFormat;
import pivm.engine.kinds.collection.SingleShape;
import pivm.engine.kinds.datacenter.system.SystemCommit;
import pivm.engine.kinds.datacenter.system.SystemRows;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.manifest.DesiredNetwork;
import pivm.engine.model.reference.Link;
import pivm.proxmox.schema.ValueKind;

/**
 * The nodes' own settings (pve-manager, {@code Nodes.pm}, {@code NodeConfig.pm} and {@code APT.pm}
 * in {@code PVE/API2}).
 */
public final class NodeRows {
  public static final ClusterCollection OPTIONS =
      new ClusterCollection("node options", "/nodes/{node}/config", new NodeOptionsShape())
          .onEachNode()
          .listedAs("options")
          .seenWith("/", "Sys.Audit")
          .example("pve-1 timezone=Europe/Vienna")
          .ownText(
              "timezone",
              "Time zone, which the schedules of jobs follow too: Europe/Vienna",
              NodeOptionsRules.TIME_ZONE)
          .alwaysSet("timezone")
          .field("startall-onboot-delay", "Seconds to wait after booting before guests are started")
          .field(
              "ballooning-target",
              "Share of the memory, in percent, up to which VMs get more of it")
          .field(
              "wakeonlan",
              "MAC address that wakes the node, with optional bind-interface and broadcast-address",
              NodeOptionsRules.WAKE_ON_LAN)
          .field("location", "Where the node stands: latitude=48.2,longitude=16.4,name=Vienna")
          .field("description", "Notes on the node")
          .prose("description", NodeOptionsRules.NOTES)
          .computed(
              "acme",
              "acmedomain0",
              "acmedomain1",
              "acmedomain2",
              "acmedomain3",
              "acmedomain4",
              "acmedomain5")
          .links(Link.loose(Address.NETWORK, "wakeonlan.bind-interface").each(name -> "*/" + name))
          .rules(new NodeOptionsRules());

  public static final ClusterCollection DNS =
      new ClusterCollection("node DNS", "/nodes/{node}/dns", new SingleShape())
          .onEachNode()
          .listedAs("dns")
          .example("pve-1 search=example.org dns1=10.0.0.1")
          .field(
              "search",
              "Search domain",
              FieldFormat.matching(
                  "(?!0$)[\\w.-]+( [\\w.-]+)*+",
                  "domains with a space between them, such as example.org"))
          .field("dns1", "First name server", DnsRules.SERVER)
          .field("dns2", "Second name server", DnsRules.SERVER)
          .field("dns3", "Third name server", DnsRules.SERVER)
          .alwaysSent("dns1", "dns2", "dns3")
          .rules(new DnsRules());

  public static final ClusterCollection HOSTS =
      new ClusterCollection("hosts entry", "/nodes/{node}/hosts", new HostsShape())
          .onEachNode()
          .listedAs("hosts")
          .seenWith("/", "Sys.Audit")
          .keys("[0-9A-Fa-f.:]+", "an IP address")
          .example("pve-1/10.0.0.5 names=nas.example.org,nas")
          .ownText(
              "names",
              "Names of the address in /etc/hosts, the full name first",
              FieldFormat.of(
                      DesiredNetwork.Host::isName,
                      "a host name of letters, digits, dots and dashes")
                  .normalized(names -> names.replaceAll("[\\s,;]+", "\n").strip()))
          .form("names", CollectionField.Form.LINES)
          .needed("names")
          .rules(new HostsRules());

  public static final ClusterCollection PACKAGE_SOURCES =
      new ClusterCollection("package source", "/nodes/{node}/apt/repositories", new SourcesShape())
          .onEachNode()
          .permanent()
          .keys(
              "(ceph-[a-z]+-)?(enterprise|no-subscription|test)|[A-Za-z0-9_.-]+\\.(list|sources):[0-9]+",
              "enterprise, no-subscription or test (for Ceph: ceph-squid-test), or FILE:INDEX such as debian.sources:0")
          .example("pve-1/no-subscription enabled=true")
          .ownField(
              "enabled",
              ValueKind.BOOLEAN,
              "true: the node gets packages from it; a missing source of Proxmox is added")
          .alwaysSet("enabled")
          .ownField(
              "uri",
              ValueKind.TEXT,
              "For FILE:INDEX, the address that the source at this position must have")
          .ownField(
              "suites", ValueKind.TEXT, "For FILE:INDEX, the Debian releases that it must name")
          .fixed("uri", "suites")
          .computed(PackageSources.CONFIGURED)
          .rules(new SourcesRules());

  public static final Family FAMILY =
      Family.of(
              "nodes",
              "Node settings",
              "docs/guides/options.md",
              OPTIONS,
              DNS,
              HOSTS,
              PACKAGE_SOURCES,
              SystemRows.PACKAGES,
              SystemRows.DATASETS,
              SystemRows.MOUNTS,
              SystemRows.FOLDERS,
              SystemRows.FILES,
              SystemRows.MODULES,
              SystemRows.SYSCTLS,
              SystemRows.KERNEL_ARGS,
              SystemRows.SERVICES,
              SystemRows.ROOT_KEYS,
              SystemRows.SCRIPTS)
          .committedBy(new SystemCommit());

  private NodeRows() {}
}
