package pivm.engine.kinds.datacenter.access;

import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.Family;
import pivm.engine.kinds.collection.FieldFormat;
import pivm.engine.kinds.collection.IdPart;
import pivm.engine.kinds.collection.KeyedShape;
import pivm.engine.kinds.collection.SecretForm;
import pivm.engine.model.access.AccessHolder;
import pivm.engine.model.access.KnownPrivileges;
import pivm.engine.model.reference.Link;

/** Roles, realms, groups, users and API tokens, from pve-access-control's {@code PVE/API2}. */
public final class AccessRows {
  private static final String KEY = "(?!\\.+$)" + AccessNames.NAME;
  private static final String KEY_IN_WORDS = "a name made up of letters, digits, dots and dashes";
  private static final String DIRECTORY =
      " server1* server2 port mode secure sslversion verify capath cert certkey bind_dn password"
          + " filter sync_attributes user_classes group_dn group_name_attr group_filter group_classes"
          + " sync-defaults-options case-sensitive default comment tfa";

  public static final ClusterCollection ROLES =
      new ClusterCollection("role", "/access/roles", new KeyedShape("roleid"))
          .example("Operator privs=VM.Audit,VM.PowerMgmt")
          .keys(KEY, KEY_IN_WORDS)
          .newIds("(?![Pp][Vv][Ee]).+", "a name that doesn't begin with PVE")
          .seenWith("/access", "Sys.Audit")
          .changedWith("/access", "Sys.Modify")
          .field(
              "privs",
              "All its privileges, such as VM.Audit (see), VM.PowerMgmt (start and stop) and VM.Console",
              FieldFormat.matching("[A-Z]\\w*(\\.[A-Z]\\w*)+", "a privilege such as VM.PowerMgmt")
                  .each())
          .offers("privs", KnownPrivileges.ALL.stream().sorted().distinct().toList())
          .computed("special")
          .rules(new RoleRules());

  public static final ClusterCollection REALMS =
      new ClusterCollection("realm", "/access/domains", new RealmShape())
          .example("corp type=ad domain=example.com server1=10.0.0.7")
          .keys(
              "[A-Za-z][A-Za-z0-9._-]{1,31}",
              "2 to 32 letters, digits, dots or dashes, a letter first")
          .seenWith("/access/realm", "Sys.Audit", "Realm.Allocate")
          .changedWith("/access/realm", "Realm.Allocate")
          .field("type", "Where its users log in")
          .comment("comment", "Description on the login page")
          .field("default", "true: the login page selects it")
          .field("server1", "For ldap and ad: the directory's address")
          .field("issuer-url", "For openid: the provider's URL")
          .field(
              "tfa",
              "The second factor that all its users need: type=oath",
              new FieldFormat(
                  "type=oath",
                  value ->
                      value.contains("yubico") || value.contains("key=")
                          ? "needs Yubico's API key, which must not be stored in a manifest; set it in Proxmox"
                          : null))
          .secret("password", "Password of bind_dn", seen -> seen.has("bind_dn"), "bind_dn")
          .secret("client-key", "For openid: the client's key", SecretForm.clear())
          .secretsGoTo(
              "server1", "server2", "port", "mode", "secure", "verify", "capath", "issuer-url")
          .withType("pam", "default comment tfa")
          .withType("pve", "default comment tfa")
          .withType("ldap", "base_dn* user_attr*" + DIRECTORY)
          .withType("ad", "domain* base_dn user_attr" + DIRECTORY)
          .withType(
              "openid",
              "issuer-url* client-id* client-key autocreate username-claim! groups-claim groups-autocreate"
                  + " groups-overwrite prompt scopes acr-values audiences query-userinfo default comment")
          .changesByItself("default")
          .without("check-connection")
          .computed("plugin")
          .rules(new RealmRules());

  public static final ClusterCollection GROUPS =
      new ClusterCollection("group", "/access/groups", new GroupShape())
          .example("ops comment=Operations")
          .keys(KEY, KEY_IN_WORDS)
          .seenWith("/access/groups/{id}", "Sys.Audit", "User.Modify", "Group.Allocate")
          .changedWith("/access/groups", "Group.Allocate")
          .comment("comment", "Description")
          .computed("users", AccessNames.PROVIDED)
          .rules(new HolderRules());

  public static final ClusterCollection USERS =
      Expiry.addTo(
          new ClusterCollection("user", "/access/users", new UserShape())
              .example("maria@pve email=maria@example.com")
              .idParts(IdPart.of("", "Name"), IdPart.of("@", "Realm", "realms").usually("pve"))
              .keys(AccessNames.USER, "NAME@REALM, such as maria@pve")
              .newIds("[^,;]{3,64}", "at most 64 characters, without commas and semicolons")
              .seenWith("/access/groups", "Sys.Audit", "User.Modify")
              .changedWith("/access/groups", "User.Modify")
              .field(
                  "groups",
                  "All its groups, apart from those that its directory assigns",
                  FieldFormat.matching(AccessNames.NAME, "the name of a group").each())
              .links(
                  Link.to(GROUPS.word(), "groups"),
                  Link.to(REALMS.word(), Link.ID)
                      .each(".+@(?!(?:pam|pve)$)([^@]+)")
                      .onRemoval(Link.OnRemoval.WARNS))
              .field("enable", "false: neither the user nor its tokens can log in")
              .comment("firstname", "First name")
              .comment("lastname", "Last name")
              .field(
                  "email",
                  "Mail address",
                  FieldFormat.matching("(?=.*@)" + FieldFormat.MAIL, "a mail address"))
              .comment("comment", "Description")
              .secret(
                  "password", "First password of a new user in the realm pve", new FirstPassword())
              .computed(
                  "keys",
                  "tokens",
                  "realm-type",
                  "totp-locked",
                  "tfa-locked-until",
                  AccessNames.PROVIDED)
              .rules(new UserRules()));

  public static final ClusterCollection TOKENS =
      Expiry.addTo(
          new ClusterCollection("token", "/access/users", new TokenShape())
              .example("maria@pve!deploy expire=2030-01-31")
              .idParts(IdPart.of("", "User", "users"), IdPart.of("!", "Name"))
              .keys(
                  AccessNames.TOKEN,
                  "USER@REALM!NAME with a name of two or more characters, such as ci@pve!deploy")
              .seenWith("/access/groups", "Sys.Audit", "User.Modify")
              .changedWith("/access/groups", "User.Modify")
              .field(
                  "privsep",
                  "true (default): it needs permissions of its own; false: it has all of its user's")
              .comment("comment", "Description")
              .computed(AccessNames.PROVIDED)
              .links(
                  Link.to(USERS.word(), Link.ID)
                      .each(id -> AccessHolder.account(id).user())
                      .onRemoval(Link.OnRemoval.TAKES_ALONG))
              .rules(new TokenRules()));

  public static final Family FAMILY =
      Family.of(
              "access",
              "Users and roles",
              "docs/guides/access.md",
              ROLES,
              REALMS,
              GROUPS,
              USERS,
              TOKENS)
          .checkedBy(declared -> RealmRules.furtherDefaults(declared.apply(REALMS)));

  /** True for the name of one of these collections, or of the permissions. */
  public static boolean includes(String word) {
    return FAMILY.rows().stream().anyMatch(row -> row.word().equals(word))
        || PermissionRows.PERMISSIONS.word().equals(word);
  }

  private AccessRows() {}
}
