import { expect, test } from "./fixtures";
import { toCSV } from "../src/query/export";
import { splitStatements } from "../src/query/syntax";

test("scripts split only at semicolons in code", () => {
  const statements = ["RETURN ';\\';'", 'RETURN "http://a;b"', "RETURN 1 AS `a``;`", "RETURN /* ; */ 1 // ;\n+ 2"];
  const script = statements.join(" ;\r\n;") + "; // the end";
  expect(splitStatements(script)).toEqual(statements.map((text) => ({ text, offset: script.indexOf(text) })));
});

test("no text starts a formula, whichever separator a spreadsheet assumes", () => {
  for (const prefix of ["", " ", "\t", "\r", "\n", "a;", 'a;"', "a\t", "a\n "]) {
    for (const sign of "=+-@") {
      const text = `${prefix}${sign}SUM(A1)`;
      expect(toCSV([text], [[{ $type: "String", _value: text }]])).not.toMatch(/(^|[;\t\r\n])[\s"]*[=+\-@]/);
    }
  }
});
