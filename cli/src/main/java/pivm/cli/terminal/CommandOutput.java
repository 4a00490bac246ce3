package pivm.cli.terminal;

import java.time.ZoneId;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.engine.report.DateText;
import pivm.engine.report.OutputMedium;
import pivm.engine.report.ScreenStyle;
import pivm.engine.report.TextTable;
import pivm.engine.report.WrappedText;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/** Writes results to standard output in the requested format. */
public final class CommandOutput {
  private final CommandEnvironment shell;
  private final CommandCall.Format format;
  private final ClusterHints hints;
  private final @Nullable Consumer<TextTable> tables;

  CommandOutput(
      CommandEnvironment shell,
      CommandCall.Format format,
      @Nullable Consumer<TextTable> tables,
      ClusterHints hints) {
    this.hints = hints;
    this.tables = tables;
    this.shell = shell;
    this.format = format;
  }

  public boolean json() {
    return format == CommandCall.Format.JSON;
  }

  public boolean markdown() {
    return format == CommandCall.Format.MARKDOWN;
  }

  /** True if a person reads the output directly. */
  public boolean terminal() {
    return shell.terminal().out();
  }

  /** Returns the width available for text. */
  public int width() {
    return shell.terminal().width();
  }

  public ScreenStyle style() {
    Terminal terminal = shell.terminal();
    return new ScreenStyle(
        terminal.out() && terminal.colour(), !terminal.out() || terminal.unicode());
  }

  /** Returns the display properties for text output, such as its width and style. */
  public OutputMedium screen() {
    boolean terminal = shell.terminal().out();
    return new OutputMedium(width(), style(), terminal, dates());
  }

  /** Formats times in the user's time zone. */
  public DateText dates() {
    return new DateText(ZoneId::systemDefault, TimeSource.system().now(), !shell.terminal().out());
  }

  /** Writes a table in the requested format. */
  public void table(TextTable table) {
    table(table, format);
  }

  /** Writes a table, or tells a person that it has no rows. */
  public void table(TextTable table, String ifEmpty) {
    if (table.rows().isEmpty() && !json()) {
      line(ifEmpty);
    } else {
      table(table);
    }
  }

  /** Writes a table in a format other than the requested one. */
  public void table(TextTable table, CommandCall.Format form) {
    if (tables != null) {
      tables.accept(table);
      return;
    }
    switch (form) {
      case TABLE -> text(table.text(tableWidth(), style()));
      case MARKDOWN -> text(table.markdown());
      case JSON -> json(table.json());
    }
  }

  /** Writes the fields of one object: a row for each, or one JSON object. */
  public void fields(Map<String, String> values) {
    if (json()) {
      Json.Builder object = Json.object();
      values.forEach(object::put);
      json(object.build());
    } else {
      TextTable.Builder table = TextTable.of("Field", "Value");
      values.forEach((name, value) -> table.row(name, value));
      table(table.build());
    }
  }

  /** Writes a JSON value on a single line. */
  public void json(Json json) {
    shell.out().println(JsonText.write(json));
  }

  /** Prints text that already ends with a line break. */
  public void text(String text) {
    shell.out().print(text);
    shell.out().flush();
  }

  /** Limits the width only on a terminal: programs expect each row on one line. */
  private int tableWidth() {
    return shell.terminal().out() ? width() : Integer.MAX_VALUE;
  }

  /** Writes one or more sentences. */
  public void line(String message) {
    String text = hints.in(message);
    shell.out().println(terminal() ? WrappedText.fit(text, width()) : text);
  }
}
