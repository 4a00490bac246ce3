package pivm.engine.model.manifest;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The free text that people attach to guests and other objects in Proxmox. */
public final class Notes {
  /** The key of the notes of a guest, a node or the datacenter. */
  public static final String KEY = "description";

  private static final String WORD =
      "(?:pass(?:wor[dt]|wd|phrase|code)?|pwd?|kennwort|secret|token|api[ _-]?key|credentials?)";

  private static final Pattern PASSWORD =
      Pattern.compile(
          String.join(
              "|",
              // Root password: x, DB_PASS=x, **Token**: x, password for admin: x
              "(?<![a-z])" + WORD + "(?: (?:for|of) \\S{1,40}?)?[*_`\"' ]{0,4}[:=|]\\s*\\S",
              "password(?:[:=]| is) *\\S",
              // password hunter2
              "(?<![a-z])" + WORD + "\\s+(?=\\S{6})\\S{0,60}[\\d!$#%]",
              // Login: admin / x
              "\\b(?:login:? +\\S{1,40}|root|admin) +/ +\\S",
              "\\blogin:? +\\w{1,40}[/:]\\w",
              "//[^/@\\s:]{0,60}:[^/@\\s]{1,200}@",
              "PRIVATE KEY-----"),
          Pattern.CASE_INSENSITIVE);

  private Notes() {}

  /** True for a field with free text that is likely to hold a password. */
  public static boolean seemToHoldPassword(String field, @Nullable String text) {
    return text != null
        && (field.equals(KEY) || field.equals("comment"))
        && PASSWORD.matcher(text).find();
  }
}
