// Opens a file in VS Code's JSON language service, with the settings of the current folder.
// Usage: node editor.js FILE
// Prints the completions at the mark ‸, or the problems if the file has no such mark.
const { readFileSync } = require("node:fs");
const { pathToFileURL } = require("node:url");
const { getLanguageService, TextDocument } = require("vscode-json-languageservice");

const service = getLanguageService({
  schemaRequestService: async (uri) => readFileSync(new URL(uri), "utf8"),
  workspaceContext: { resolveRelativePath: (path, base) => new URL(path, base).href },
});
const settings = JSON.parse(readFileSync(".vscode/settings.json", "utf8"));
service.configure({
  validate: true,
  schemas: (settings["json.schemas"] ?? []).map((one, index) => ({
    ...one,
    uri: one.url ? pathToFileURL(one.url).href : `inline://schema/${index}`,
  })),
});

async function open(file) {
  const text = readFileSync(file, "utf8");
  const document = TextDocument.create(pathToFileURL(file).href, "json", 1, text.replace("‸", ""));
  const tree = service.parseJSONDocument(document);
  if (text.includes("‸")) {
    const { items } = await service.doComplete(document, document.positionAt(text.indexOf("‸")), tree);
    return items.map((item) => item.label);
  }
  // VS Code's severities for files that end in .json
  const problems = await service.doValidation(document, tree, { comments: "error", trailingCommas: "error" });
  return problems.map((problem) => problem.message);
}
open(process.argv[2]).then((lines) => lines.forEach((line) => console.log(line)));
