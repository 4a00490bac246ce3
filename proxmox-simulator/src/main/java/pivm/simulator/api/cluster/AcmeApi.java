package pivm.simulator.api.cluster;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Router;
import pivm.simulator.json.Doc;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.Task;

/**
 * {@code /cluster/acme/account}: accounts with ACME certificate authorities. Every registration
 * succeeds (pve-manager, PVE/API2/ACMEAccount.pm).
 */
final class AcmeApi {
  private static final String ACCOUNTS = "/cluster/acme/account";
  private static final String ACCOUNT = ACCOUNTS + "/{name}";
  private static final String LETS_ENCRYPT = "https://acme-v02.api.letsencrypt.org/directory";

  private AcmeApi() {}

  static void register(Router router) {
    router.get(ACCOUNTS, c -> accounts(c).keySet().stream().map(n -> Doc.of("name", n)).toList());
    router.post(ACCOUNTS, AcmeApi::create);
    router.get(ACCOUNT, AcmeApi::existing);
    router.put(ACCOUNT, AcmeApi::update);
    router.delete(ACCOUNT, AcmeApi::deactivate);
  }

  private static Map<String, Doc> accounts(Call call) {
    return call.cluster().settings().table(ACCOUNTS);
  }

  private static String name(Call call) {
    return call.get("name", "default");
  }

  private static String file(Call call) {
    return "ACME account config file '" + name(call) + "'";
  }

  private static Doc existing(Call call) {
    var account = accounts(call).get(name(call));
    if (account == null) {
      throw ApiError.parameter("name", file(call) + " does not exist.");
    }
    return account;
  }

  private static List<String> contacts(Call call) {
    return Call.list(call.get("contact")).stream().map(address -> "mailto:" + address).toList();
  }

  private static String create(Call call) {
    if (accounts(call).containsKey(name(call))) {
      throw ApiError.parameter("name", file(call) + " already exists.");
    }
    return task(
        call,
        "acmeregister",
        task -> {
          task.log("Generating ACME account key..");
          task.log("Registering ACME account..");
          task.after(Duration.ofSeconds(2), later -> later.log(registered(call)));
        });
  }

  private static String registered(Call call) {
    String directory = call.get("directory", LETS_ENCRYPT);
    String authority = directory.replaceFirst("(://[^/]+).*", "$1");
    String location = authority + "/acme/acct/" + (100_000_000 + call.cluster().time().seconds());
    var account =
        new Doc()
            .put("contact", contacts(call))
            .put("createdAt", Instant.ofEpochSecond(call.cluster().time().seconds()).toString())
            .put("status", "valid");
    accounts(call)
        .put(
            name(call),
            new Doc()
                .put("account", account)
                .put("directory", directory)
                .put("location", location)
                .putIfPresent("tos", call.get("tos_url")));
    return "Registration successful, account URL: '" + location + "'";
  }

  private static String update(Call call) {
    var account = existing(call);
    var contacts = contacts(call);
    return task(
        call,
        contacts.isEmpty() ? "acmerefresh" : "acmeupdate",
        task -> {
          if (!contacts.isEmpty() && account.get("account") instanceof Doc details) {
            details.put("contact", contacts);
          }
        });
  }

  /** Proxmox renames the account file, after which the account no longer appears in any list. */
  private static String deactivate(Call call) {
    existing(call);
    String folder = "/etc/pve/priv/acme/";
    return task(
        call,
        "acmedeactivate",
        task -> {
          accounts(call).remove(name(call));
          task.log(
              "Renaming account file from '"
                  + folder
                  + name(call)
                  + "' to '"
                  + folder
                  + "_deactivated_"
                  + name(call)
                  + "_0'");
        });
  }

  private static String task(Call call, String type, Task.Work work) {
    return call.task(call.entryNode(), type, "", work);
  }
}
