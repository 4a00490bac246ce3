package pivm.proxmox.config;

import static pivm.proxmox.config.RedactedValue.HIDDEN;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The rule for what looks like a secret in any text. What it masks is neither shown to a model, a
 * pull request or a notification, nor committed. References to secrets stay readable.
 */
public final class SecretText {
  /** The names of tokens in a query or a request's body. A dedup_key only identifies a message. */
  public static final String TOKEN_NAME =
      "\\w{0,40}(?:token|secret|password|passwd)|(?:api|app|access|auth|device|integration|private|push|routing|secret|send|service|user)[_-]?key";

  /** Matches the text before a token in the URLs of well-known services, or in a query. */
  public static final String BEFORE_TOKEN =
      "hooks\\.slack\\.com/services/\\w+/\\w+/|/api/webhooks/\\d+/|api\\.telegram\\.org/bot\\d+:"
          + "|/IncomingWebhook/|hc-ping\\.com/|/api/(?:push|webhook)/|/hooks/(?=[a-z0-9]{26}$)"
          + "|/with/key/|api\\.day\\.app/(?!push\\b)|[?&](?:"
          + TOKEN_NAME
          + "|key|auth|sig)=";

  /** After "pass": the directives of nginx, nsswitch.conf and PAM, which announce no secret. */
  private static final String DIRECTIVE =
      "(?<=(?:proxy|cgi|uwsgi|grpc|memcached)_pass)\\h++[^=:]|wd:\\h++(?:files|compat)(?!\\S)"
          + "|word\\h++(?:\\[\\w++=|(?:required|requisite|sufficient|optional|include|substack)\\h)";

  /** The end of a name that announces a secret. */
  private static final String NAME =
      "(?:(?<!by|com|\\bno)pass(?!"
          + DIRECTIVE
          + ")(?:wor[dt]|wd|phrase|code)?|(?<![a-z])(?:pwd?|psk)|kennwort|secret|token|credentials?"
          + "|(?:api|auth|access|private|preshared|secret|licen[cs]e)[ _-]?key|(?:master|shared|app|signing|encryption)key|(?<=\\w)(?<!ssh|pub|public|host|dedup)_key|keyring)"
          + "(?:[_-](?:base|hash|\\d{1,2}))?";

  /**
   * What may follow such a name and is no secret: a switch, a reference, a variable, a placeholder,
   * a token's name, a path.
   */
  private static final String IS_VALUE =
      "(?![\"']?(?:(?:yes|no|true|false|none|null)\\b|(?:env|file|systemd|age):|\\$[{(]|\\$(?:[a-z_]+|\\d)\\b(?!\\$)"
          + "|\\{(?:[{\"\\s]|$)|<\\w|…|[\\w.-]{1,64}@[\\w.-]{1,64}![\\w.-]++(?!=(?!SECRET\\b|…))|(?-i:\\([a-z]|/[a-z]+(?:[/\\s]|$)|[A-Z]{4,8}(?![\\w-])(?<=NAME|PATH|FILE|VALUE|TOKEN|SECRET|PASSWORD)))|\"\"|'')";

  private static final String QUOTED = "\\\\\"[^\"\\n]*\"|\"(?:[^\"\\\\\\n]|\\\\.)++\"|'[^'\\n]+'";

  /** The rest of a line, or of the string in JSON that it is in. */
  private static final String REST =
      "(?!\"(?:[,\\]}\\s]|$))\\S(?:[^\"\\\\\\r\\n\\x00]|\\\\(?!n|u0000).|\"(?![,\\]}]| [\\]}]|$))*+";

  /** A word, or the value of an option. In QEMU's options, a double comma is a comma. */
  private static final String WORD =
      "(?:[^,\\s\\x00\"\\\\]|,,|,(?![\\w-]{1,40}=|\\s|$)|\\\\(?!n|u0000)[^\"]|\\\\?\"(?=\\w))++";

  private static final String UUID = "\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12}";

  /** A long word with letters and digits. */
  private static final String RANDOM =
      "(?<![a-z\\d])(?=[a-z]{0,40}\\d)(?=\\d{0,40}[a-z])[a-z\\d]{20}";

  private static final String TAG_OR_PORT =
      "(?:v?\\d{1,5}(?:\\.\\d++){0,3}|latest|stable|lts|alpine|slim|main|release|host-gateway)(?:-[a-z][a-z\\d.]*+){0,3}";

  /** The first group of each stays, and the rest is the secret. */
  private static final List<Pattern> SECRETS =
      compiled(
          "(-----BEGIN [A-Z ]{0,20}PRIVATE KEY[A-Z ]{0,20}-----)(?!\\(hidden)(?s:.+?)(?=-----END |\\z)",
          // A Markdown table with a column of passwords, and a row with one
          "(\\|\\h*+" + NAME + "\\h*+\\|.{0,200}\\R\\h*+\\|[-:| ]++\\R)(?:\\h*+\\|.*+\\R?)++",
          "(^\\h*+\\|[^|\\n]{0,40}"
              + NAME
              + "[*`\\h]*+\\|\\h*+)"
              + IS_VALUE
              + "[^|\\s]++(?=\\h*+\\|)",
          // "password=two words", as a whole string in JSON
          "((?<!\\\\)\"[\\w.-]{0,60}"
              + NAME
              + "=)"
              + IS_VALUE
              + "(?:[^\"\\\\\\n]|\\\\(?!n|u0000).)++(?=[\"\\\\])",
          // DB_PASS=x
          "(" + NAME + "[\"']?=)" + IS_VALUE + "(?:" + QUOTED + "|" + WORD + ")",
          // Root password: x, **Token**: x, password for admin: x, "password": "x", PrivateKey = x
          "((?<!\\b(?:an?|the|its|own|no|or|and|this|that|your) (?=[a-z ]{1,12}: [a-z']{1,20},? ))"
              + NAME
              + "(?: (?:for|of) [^\\s:]{1,40})?[*_`\"'\\\\]{0,4}(?: ?:|\\h++=)(?:\\*\\*)?+\\s*+)"
              + IS_VALUE
              + "(?![\\w-]{1,40}:\\s)(?:"
              + QUOTED
              + "|"
              + REST
              + ")",
          "(password is:? ++)(?!(?:an?|the|in|on|not?|only|also|still|really|bad|wrong|set|unset|empty|sent|kept|too|then|hidden|for|\\w+ed|\\w+ing)\\b)"
              + IS_VALUE
              + REST,
          // password hunter2
          "((?<![a-z])"
              + NAME
              + "\\h++)(?!\\S{0,60}=)"
              + IS_VALUE
              + "(?=\\S{6})(?=\\S{0,60}[\\d!$#%])"
              + WORD,
          // --password x, but neither the next option nor --password-file
          "((?<![^\\s\"])--?(?!no-|new-token)[\\w.-]{0,40}"
              + NAME
              + "\\h++)(?!-)"
              + IS_VALUE
              + "(?:"
              + QUOTED
              + "|"
              + WORD
              + ")",
          // Login: admin / x
          "(\\b(?:login:? ++\\S{1,40}|root|admin) ++/ ++)" + IS_VALUE + WORD,
          "(\\blogin:? ++[a-z]\\w{0,40}[/:])(?=\\w)" + WORD,
          "(//[^/@\\s:\"]{0,60}:)" + IS_VALUE + "[^/@\\s\"]{1,200}(?=@)",
          "(" + BEFORE_TOKEN + "|//ntfy\\.sh/|/bot\\d{1,20}:)" + IS_VALUE + "[^/?&{\\s\"'\\\\]+",
          // A random word in a URL, unless that leads to a file or a commit
          "(https?://[^\\s\"]{1,300}?[/=])(?<!/(?:commits?|blob|tree|raw)/)(?=[\\w-]{20})(?=[\\w-]{0,60}?(?:"
              + RANDOM
              + "|"
              + UUID
              + "))(?![^\\s\"?]{0,300}\\.[a-z]\\w{1,4}(?![\\w/-]))[\\w-]++",
          "(\\w:)" + IS_VALUE + "[^\\s|]{1,200}+(?=.{0,200}\\|\\s*(?:sudo )?chpasswd)",
          "(chpasswd\\s*<<<\\s*+)" + IS_VALUE + "\\S.*",
          "(\\b(?:bearer|authorization: basic)\\h++)" + IS_VALUE + "(?=\\S{8})" + WORD,
          "(\\h(?:-u|--user)\\h*+[\"']?[^\\s:%]{1,60}[:%])" + IS_VALUE + WORD,
          // Postfix's sasl_passwd
          "(\\h[\\w.+-]{1,64}@[\\w-]{1,64}\\.[\\w.-]{1,64}:)(?![/\\d(])\\S+$",
          "((?-i:\\bPVE(?:AuthCookie|APIToken)?)[:=][^\\s:=]{1,64}@[^\\s:=]{1,128}[:=])"
              + IS_VALUE
              + WORD,
          "(@[\\w.-]{1,64}![\\w.-]{1,64}[= ])" + UUID,
          // Hashes of passwords, keys and tokens that say what they are, and a line of a key
          "()(?-i:\\$(?:[156y]|2[aby]|apr1|argon2\\w{1,2})\\$[^\\s\"]{20,}|\\b(?:AGE-SECRET-KEY-|tskey-|gh[pousr]_|github_pat_|glpat-|xox[abp]-|sk-|AKIA|eyJ[\\w-]{10,200}\\.)(?=[\\w.-]{0,60}\\d)[\\w.-]{16,})",
          "(^\\h*+)(?-i:(?=.{0,60}[a-z])(?=.{0,60}[A-Z]))[a-z\\d+/]{60,}+=*+$");

  /**
   * In a script or a configuration file, a secret may also stand after a mere space, or have no
   * name at all. Each of these stands for a whole line.
   */
  private static final List<Pattern> IN_FILES =
      compiled(
          "^\\h*+[\\w.-]{0,40}(?:"
              + NAME
              + "|community6?|authorization|-key)[\\h=:]++"
              + IS_VALUE
              + "\\S",
          "\\h" + NAME + "\\h++" + IS_VALUE + "[^\\s\"']++\\h*+$",
          "^(?!.*(?:ssh-|ecdsa-|sha-?\\d|checksum|fingerprint|commit|uuid[/=]|://)).*?(?:"
              + RANDOM
              + "|"
              + UUID
              + ")",
          // USER:PASSWORD, as chpasswd and cloud-init take it, but neither an image's tag, a port,
          // nor a line of subuid, passwd or group
          "^[\\h\"'-]*+(?:root:|admin:|[a-z_][\\w.-]*+:(?!"
              + TAG_OR_PORT
              + "[\"',\\h]*+$))(?!//|(?:x|\\d++):\\d++(?::|$))"
              + IS_VALUE
              + "\\S++\\h*+$",
          "^MONITOR |sshpass|(?-i:\\bKEY)="
              + IS_VALUE
              + "\\S|/ping/\\S|identified by|htpasswd\\h+-\\w*b",
          "^(?!.*\\$).*\\|\\h*+(?:sudo )?\\w*passwd\\b",
          "\\h-p(?![a-z]{1,8}\\b|rint0)"
              + IS_VALUE
              + "\\S|^(?>.*?(?:mysql|mariadb)).*\\h(?-i:-p)"
              + IS_VALUE
              + "\\S|^(?>.*?upscmd).*\\h-p\\h",
          "^(?!.*\\b(?:ip6?tables|grep|df|cp|cd|rsync|scp|xargs|wget)\\b).*\\h(?-i:-P)\\h++"
              + IS_VALUE);

  /** Most texts have no such name, and one search for it spares the slowest patterns. */
  private static final Pattern ANY_NAME = compiled(NAME).getFirst();

  private static final List<Pattern> WITHOUT_NAME =
      SECRETS.stream().filter(one -> !one.pattern().contains(NAME)).toList();

  private static final Pattern WHOLE_NAME = Pattern.compile("(?i).*" + NAME);
  private static final Pattern COMMENT = Pattern.compile("\\s*[#;][^=:]*");
  private static final Pattern LABEL = Pattern.compile("\\s*(?:[\\w.-]{1,20} ?[=:] ?(?=[^=\\s]))?");
  private static final Pattern PUBLIC =
      Pattern.compile(
          "-----BEGIN (?:CERTIFICATE|[A-Z ]{0,20}PUBLIC KEY[A-Z ]{0,20})-----(?:[^-]++|-(?!----))*+-----END ");

  private SecretText() {}

  private static List<Pattern> compiled(String... patterns) {
    return Stream.of(patterns)
        .map(one -> Pattern.compile(one, Pattern.CASE_INSENSITIVE | Pattern.MULTILINE))
        .toList();
  }

  /** Returns a text with {@link RedactedValue#HIDDEN} in the place of each likely secret. */
  public static String masked(String text) {
    String shown = text;
    for (Pattern secret : ANY_NAME.matcher(text).find() ? SECRETS : WITHOUT_NAME) {
      shown = secret.matcher(shown).replaceAll("$1" + HIDDEN);
    }
    return shown;
  }

  /** True if a text seems to hold a secret. */
  public static boolean isIn(String text) {
    return !masked(text).equals(text);
  }

  /** Like {@link #masked}, for a script or a configuration file. Public keys are left out. */
  public static String maskedFile(String text) {
    return masked(withoutPublicKeys(text))
        .lines()
        .map(line ->
            hasUnnamedSecret(line)
                ? LABEL.matcher(line).results().findFirst().orElseThrow().group() + HIDDEN
                : line)
        .collect(Collectors.joining("\n"));
  }

  /** True if a script or a configuration file seems to hold a secret. */
  public static boolean isInFile(String text) {
    String rest = withoutPublicKeys(text);
    return isIn(rest) || rest.lines().anyMatch(SecretText::hasUnnamedSecret);
  }

  /** Returns a text without certificates and public keys, whose lines look like secrets. */
  public static String withoutPublicKeys(String text) {
    return PUBLIC.matcher(text).replaceAll("-----BEGIN … END ");
  }

  private static boolean hasUnnamedSecret(String line) {
    return !COMMENT.matcher(line).matches()
        && IN_FILES.stream().anyMatch(one -> one.matcher(line).find());
  }

  /** True if the name of a field or variable suggests that its whole value is a secret. */
  public static boolean isName(String name) {
    return WHOLE_NAME.matcher(name).matches();
  }
}
