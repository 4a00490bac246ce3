package pivm.engine.kinds.datacenter.options;

import pivm.engine.kinds.collection.Base64Text;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.Family;
import pivm.engine.kinds.collection.FieldFormat;
import pivm.proxmox.schema.ValueKind;

/** The datacenter's options. */
public final class OptionRows {
  /** From pve-cluster, {@code src/PVE/DataCenterConfig.pm}. */
  public static final ClusterCollection OPTIONS =
      new ClusterCollection("datacenter options", "/cluster/options", new OptionsShape())
          .listedAs("options")
          .example("cluster keyboard=de")
          .field("keyboard", "Keyboard layout of consoles")
          .field("language", "Default language of Proxmox's web interface")
          .field("console", "Default viewer for consoles", OptionFormats.CONSOLE)
          .field(
              "email_from",
              "Sender of notification mails",
              FieldFormat.matching("(?=.*@)" + FieldFormat.MAIL, "a mail address"))
          .field(
              "migration",
              "Encryption and network of migrations: type=secure,network=10.0.1.0/24",
              OptionFormats.TRANSFER)
          .field(
              "replication",
              "Encryption and network of replications; default: those of migrations",
              OptionFormats.TRANSFER)
          .field("bwlimit", "Bandwidth limits in KiB/s: default=100000,restore=50000")
          .field("ha", "What HA does when a node shuts down: shutdown_policy=migrate")
          .field("crs", "How HA chooses nodes: ha=static,ha-rebalance-on-start=1")
          .field("fencing", "How HA makes sure that a lost node is off")
          .field(
              "max_workers",
              "Guests that a node starts, stops or moves at once in bulk actions and HA")
          .field("next-id", "Range of the VMIDs for new guests: lower=1000,upper=2000")
          .ownField(
              "token-policy",
              ValueKind.TEXT,
              "Rules for new API tokens: max-lifetime=SECONDS,require-privilege-separation=1")
          .field("mac_prefix", "Start of generated MAC addresses", OptionFormats.MAC_PREFIX)
          // A problem with the schema's own pattern would quote the credentials.
          .ownText(
              "http_proxy",
              "Proxy for downloads, without credentials: http://proxy:3128",
              OptionFormats.PROXY)
          .ownField(ProxyLogin.FIELD, ValueKind.TEXT, "")
          .secret(ProxyLogin.FIELD, "USER:PASSWORD for that proxy", new ProxyLogin(), "http_proxy")
          .secretsGoTo("http_proxy")
          .field("tag-style", "How tags look: shape=full,color-map=prod:ff0000;test:00ff00")
          .field("registered-tags", "Tags that only administrators may set or remove")
          .field(
              "user-tag-access",
              "Tags that other users may set: user-allow=list,user-allow-list=web;db",
              OptionFormats.TAG_ACCESS)
          .field(
              "webauthn",
              "Site that security keys are registered for: rp=NAME,id=DOMAIN,origin=URL")
          .field("u2f", "The same for older U2F keys: appid=URL,origin=URL")
          .field("notify", "When package updates are reported: package-updates=always")
          .field("location", "Where the cluster stands: latitude=48.2,longitude=16.4,name=Vienna")
          .field("consent-text", "Shown before the login; plain text, not Base64")
          .field("description", "Notes on the datacenter")
          .parts("ha", "shutdown_policy")
          .parts("token-policy", "")
          .format("token-policy", OptionFormats.TOKEN_POLICY)
          .format("next-id", OptionFormats.VMID_RANGE)
          .unsetMeans("mac_prefix", OptionsShape.USUAL_PREFIX)
          .format("tag-style", OptionFormats.TAG_STYLE)
          .form("registered-tags", CollectionField.Form.SET)
          .format("registered-tags", OptionFormats.TAGS)
          .prose("consent-text", Base64Text.FORMAT)
          .prose("description", FieldFormat.COMMENT)
          .computed("allowed-tags", "migration_unsecure")
          .rules(new OptionRules());

  public static final Family FAMILY =
      Family.of("datacenter-options", "Datacenter options", "docs/guides/options.md", OPTIONS);

  private OptionRows() {}
}
