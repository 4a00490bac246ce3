package pivm.engine.report;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import pivm.proxmox.json.Json;

/**
 * A table that can be printed as text, Markdown or JSON.
 *
 * @param columns the titles; in JSON, their lower-case form is used as the key
 * @param rows cells as text, one for each column
 * @param layout how each column is displayed if space is limited
 */
public record TextTable(
    List<String> columns, List<List<String>> rows, List<ColumnGrid.Column> layout) {

  public TextTable {
    columns = List.copyOf(columns);
    rows = rows.stream().map(List::copyOf).toList();
    layout = List.copyOf(layout);
  }

  /** Starts a table with the given columns. */
  public static Builder of(String... columns) {
    return new Builder(List.of(columns));
  }

  /**
   * Joins tables, and adds a first column that holds each table's name. If a table lacks a column,
   * its cells in that column are empty.
   */
  public static TextTable joined(String title, Map<String, TextTable> tables) {
    TextTable names = of(title).noWrap(title).build();
    List<String> columns = new ArrayList<>(names.columns());
    List<ColumnGrid.Column> layout = new ArrayList<>(names.layout());
    for (TextTable table : tables.values()) {
      int next = 1;
      for (int i = 0; i < table.columns().size(); i++) {
        String column = table.columns().get(i);
        if (!columns.contains(column)) {
          columns.add(next, column);
          layout.add(next, table.layout().get(i));
        }
        next = columns.indexOf(column) + 1;
      }
    }
    List<List<String>> rows = new ArrayList<>();
    tables.forEach((name, table) -> {
      for (List<String> cells : table.rows()) {
        List<String> row = new ArrayList<>(Collections.nCopies(columns.size(), ""));
        row.set(0, name);
        for (int i = 0; i < cells.size(); i++) {
          row.set(columns.indexOf(table.columns().get(i)), cells.get(i));
        }
        rows.add(row);
      }
    });
    return new TextTable(columns, rows, layout);
  }

  /** Collects the rows of a table. */
  public static final class Builder {
    private final List<String> columns;
    private final List<List<String>> rows = new ArrayList<>();
    private final List<String> right = new ArrayList<>();
    private final List<String> unwrapped = new ArrayList<>();
    private final List<String> spare = new ArrayList<>();

    private Builder(List<String> columns) {
      this.columns = columns;
    }

    /** Aligns the cells of these columns to the right, as for numbers. */
    public Builder right(String... titles) {
      right.addAll(List.of(titles));
      return this;
    }

    /** Never wraps the cells of these columns, as for commands. */
    public Builder noWrap(String... titles) {
      unwrapped.addAll(List.of(titles));
      return this;
    }

    /** Leaves these columns out on narrow terminals, in the given order. */
    public Builder spare(String... titles) {
      spare.addAll(List.of(titles));
      return this;
    }

    public Builder row(String... cells) {
      rows.add(Stream.of(cells).map(PrintableText::text).toList());
      return this;
    }

    public TextTable build() {
      return new TextTable(
          columns,
          rows,
          columns.stream()
              .map(title ->
                  new ColumnGrid.Column(
                      right.contains(title), unwrapped.contains(title), spare.indexOf(title) + 1))
              .toList());
    }
  }

  /**
   * Formats the table for a terminal. Ids are never truncated or wrapped, and empty columns are
   * left out.
   */
  public String text(int width, ScreenStyle style) {
    List<List<String>> shown =
        rows.stream().map(row -> row.stream().map(style::signs).toList()).toList();
    List<String> titles = new ArrayList<>();
    for (int i = 0; i < columns.size(); i++) {
      int column = i;
      boolean empty = !rows.isEmpty() && rows.stream().allMatch(row -> row.get(column).isEmpty());
      titles.add(empty ? "" : columns.get(i));
    }
    List<List<String>> all = new ArrayList<>(shown);
    all.add(titles);
    var grid = new ColumnGrid(layout, all, width);
    var text = new StringBuilder();
    if (!String.join("", titles).isEmpty()) {
      grid.titles(titles).forEach(line -> text.append(style.strong(line)).append('\n'));
    }
    shown.forEach(row -> grid.lines(row).forEach(line -> text.append(line).append('\n')));
    return text.toString();
  }

  /** Formats the table as Markdown. */
  public String markdown() {
    return markdown(
        columns,
        rows.stream().map(row -> row.stream().map(PrintableText::markdown).toList()).toList());
  }

  /**
   * Formats a table whose cells are already Markdown.
   *
   * @param rows cells; plain text must have been escaped with {@link PrintableText#markdown}
   */
  public static String markdown(List<String> columns, List<List<String>> rows) {
    var text = new StringBuilder();
    text.append("| ").append(String.join(" | ", columns)).append(" |\n");
    text.append("|").append(" --- |".repeat(columns.size())).append('\n');
    rows.forEach(row -> text.append("| ").append(String.join(" | ", row)).append(" |\n"));
    return text.toString();
  }

  /** Formats the table as an array of JSON objects. */
  public Json.Arr json() {
    var array = new ArrayList<Json>();
    for (List<String> row : rows) {
      Json.Builder object = Json.object();
      for (int i = 0; i < columns.size(); i++) {
        object.put(columns.get(i).toLowerCase(java.util.Locale.ROOT), row.get(i));
      }
      array.add(object.build());
    }
    return Json.array(array);
  }
}
