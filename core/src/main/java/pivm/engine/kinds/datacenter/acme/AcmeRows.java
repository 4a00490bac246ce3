package pivm.engine.kinds.datacenter.acme;

import java.util.List;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.Family;
import pivm.engine.kinds.collection.FieldFormat;
import pivm.engine.kinds.collection.KeyedShape;
import pivm.engine.model.reference.Link;
import pivm.proxmox.json.Json;
import pivm.proxmox.schema.ValueKind;

/** ACME accounts and plugins, and the certificates that nodes order with them. */
public final class AcmeRows {

  /** From pve-manager, {@code PVE/API2/ACMEAccount.pm}. */
  public static final ClusterCollection ACCOUNTS =
      new ClusterCollection("ACME account", "/cluster/acme/account", new AccountShape())
          .listedAs("accounts")
          .changedByRoot()
          .example("default contact=ops@example.org tos_url=URL")
          .field(
              "contact",
              "Mail addresses for the certificate authority",
              FieldFormat.matching(
                      "[\\w+~-]+(\\.[\\w+~-]+)*+@[a-zA-Z0-9-]+(\\.[a-zA-Z0-9-]+)*+",
                      "a mail address")
                  .each())
          .field("directory", "URL of the authority's ACME directory; default: Let's Encrypt")
          .field("tos_url", "URL of the terms of service that you accept by registering")
          .field("eab-kid", "Key id for external account binding")
          .secret("eab-hmac-key", "Key for external account binding", seen -> seen.has("eab-kid"))
          .secretsGoTo("directory")
          .unsetMeans("directory", AccountRules.LETS_ENCRYPT)
          .rules(new AccountRules());

  /** From pve-manager, {@code PVE/API2/ACMEPlugin.pm}, and proxmox-acme's challenges. */
  public static final ClusterCollection PLUGINS =
      new ClusterCollection(
              "ACME plugin",
              "/cluster/acme/plugins",
              new KeyedShape("id") {
                @Override
                protected String key(Json.Obj listed) {
                  return listed.text("plugin", "");
                }
              })
          .listedAs("plugins")
          .example("cloudflare type=dns api=cf data=file:cloudflare.txt")
          .seenWith("/", "Sys.Modify")
          .field("type", "Kind of challenge")
          .field(
              "api",
              "DNS provider, by its name in acme.sh without dns_",
              FieldFormat.matching(
                  "(?!dns_|cloudflare$)[a-z0-9_]+",
                  "a provider's name in acme.sh without dns_, such as cf"))
          .secret("data", "The provider's settings, one KEY=VALUE per line", new PluginData())
          .field("validation-delay", "Seconds to wait for the DNS record to spread")
          .field("nodes", "Nodes that it is meant for; default: all")
          .field("disable", "true: the plugin is marked as disabled")
          .secretsGoTo("api")
          .computed("plugin")
          .withType("dns", "api* data validation-delay nodes disable")
          .withType("standalone", "nodes disable")
          .links(Link.toNodes("nodes"))
          .rules(new PluginRules());

  /** From pve-manager, {@code PVE/NodeConfig.pm} and {@code PVE/API2/ACME.pm}. */
  public static final ClusterCollection CERTIFICATES =
      new ClusterCollection("certificate", "/nodes/{node}", new CertificateShape())
          .onEachNode()
          .seenWith("/", "Sys.Audit")
          .changedWith("/", "Sys.Modify")
          .example("pve-1 domains=pve-1.example.org,plugin=cloudflare")
          .ownText(
              "domains",
              "Its names, each as NAME, NAME,plugin=ID or NAME,alias=NAME,plugin=ID",
              AcmeDomain.FORMAT)
          .ownField("account", ValueKind.TEXT, "ACME account that orders it; default: default")
          .ownField("ordered", ValueKind.BOOLEAN, "false: only set the names, and order nothing")
          .form("domains", CollectionField.Form.LINES)
          .format("account", FieldFormat.matching(AcmeDomain.ID, "the name of an ACME account"))
          .unsetMeans("account", "default")
          .links(
              Link.to(ACCOUNTS.word(), "account")
                  .optional()
                  .by((_, values) -> List.of(CertificateShape.account(values)))
                  .when(values -> values.containsKey("domains")),
              Link.to(PLUGINS.word(), "domains.plugin")
                  .optional()
                  .by((_, values) -> AcmeDomain.plugins(values)))
          .rules(new CertificateRules())
          .outcome("ordered")
          .alternatives("domains", "ordered");

  public static final Family FAMILY =
      Family.of("acme", "Certificates", "docs/guides/options.md", ACCOUNTS, PLUGINS, CERTIFICATES);

  private AcmeRows() {}
}
