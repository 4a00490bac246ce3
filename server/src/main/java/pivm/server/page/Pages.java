package pivm.server.page;

import java.time.Instant;
import java.util.List;
import pivm.server.service.LoginOptions;
import pivm.server.service.LoginOptions.Realm;
import pivm.server.service.RunLine;

/** Builds the smaller pages, such as the login page and error pages. */
public final class Pages {
  private static final int MOST_RUNS = 5;

  /** Past runs, the newest first. */
  static Html past(List<RunLine> runs) {
    List<Html> rows =
        runs.stream()
            .map(run ->
                Html.of(
                    "<li class=\"past\"><a href=\"/run/{}\">{}</a><span>{}</span><span"
                        + " class=\"soft\">{}</span><span>{}</span></li>",
                    run.id(),
                    MomentText.past(run.at()),
                    run.what(),
                    run.by(),
                    run.result().text()))
            .toList();
    return rows.isEmpty()
        ? new Html("<p class=\"soft\">Nothing</p>")
        : FoldedList.of("list", rows, MOST_RUNS);
  }

  /**
   * The login page.
   *
   * @param user the name entered before
   * @param code true if a second factor is required
   * @param refusal the reason why the login failed; may be empty
   * @param to the page to open after the login
   */
  public static Html login(
      LoginOptions loginOptions, String user, boolean code, String refusal, String to) {
    List<Realm> here = loginOptions.realms().stream().filter(one -> !one.openId()).toList();
    return Html.of(
        """
        <div class="door"><div class="panel"><h1>Log in to {}</h1>
        {}
        {}
        <form method="post" action="/login" class="fields-in"><input type="hidden" name="to" value="{}">
        <label for="u">User</label><input id="u" name="user" value="{}" placeholder="root@pam" autocomplete="username" required>
        <label for="p">Password</label><input id="p" name="password" type="password" autocomplete="current-password" required>
        {}
        <label for="c">TOTP code or recovery key</label><input id="c" name="code" autocomplete="one-time-code" aria-describedby="h"{}><small id="h" class="soft">Only if your account has two-factor authentication</small>
        <button class="main">Log in</button></form>
        {}
        <p class="small soft">PIVM stores no passwords.</p></div></div>
        """,
        loginOptions.cluster(),
        account(loginOptions),
        Html.ifAny("<p class=\"loss\" role=\"alert\">{}</p>", refusal),
        to,
        user,
        here.size() < 2
            ? Html.NONE
            : Html.of(
                "<label for=\"r\">Realm</label><select id=\"r\" name=\"realm\">{}</select>",
                Html.each(here, Pages::realm)),
        Html.onlyIf(code, " required autofocus"),
        Html.all(
            loginOptions.realms().stream()
                .filter(Realm::openId)
                .map(one ->
                    Html.of(
                        "<p><a class=\"button\" href=\"/openid/begin?realm={}\">Log in with"
                            + " {}</a></p>",
                        one.name(),
                        one.title()))
                .toList()));
  }

  private static Html account(LoginOptions options) {
    return options.simulatorPassword().isEmpty()
        ? new Html(
            "<p class=\"soft\">Use your Proxmox account. Your permissions are the same as in Proxmox.</p>")
        : Html.of(
            "<p>This cluster is invented. Log in as <code>root@pam</code> with the password <code>{}</code>.</p>",
            options.simulatorPassword());
  }

  private static Html realm(Realm realm) {
    return Controls.option(
        realm.name(),
        realm.title().equals(realm.name())
            ? realm.name()
            : realm.title() + " (" + realm.name() + ")");
  }

  /** The sentence about an outage of a whole cluster. */
  public static String unreachable(String cluster, Instant since) {
    return cluster + " has been unreachable since " + MomentText.since(since) + ".";
  }

  /** An error page. */
  public static Html problem(String sentence) {
    return problem(sentence, "");
  }

  /**
   * @param next advice for the user; may be empty
   */
  public static Html problem(String sentence, String next) {
    return Html.of(
        "<header class=\"lead\"><h1>{}</h1>{}<p><a href=\"/\">Back to the overview</a></p></header>",
        MessageText.of(sentence),
        Html.ifAny("<p>{}</p>", next));
  }

  private Pages() {}
}
