import { createHash } from "node:crypto";
import { linkSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { inspect } from "node:util";
import { afterEach, describe, expect, it, vi } from "vitest";
import { causeOf } from "../src/failure/cause.ts";
import { differences, fingerprintOf } from "../src/identity/fingerprint.ts";
import { forgetVariables, hideInBytes, hideInFiles, Secrets } from "../src/secrets/index.ts";

const token = "7made-up-Tok3n-4711-abcDEF9";
const random = (length: number) =>
  createHash("shake256", { outputLength: length }).update(`${length}`).digest("base64url");
/** Like a JSON Web Token. */
const longToken = [27, 180, 32].map(random).join(".");

function secretsOf(variables: Record<string, string>, source = {}): Secrets {
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
  forgetVariables();
  return new Secrets({ read: Object.keys(variables), ...source });
}

function directoryWith(files: Record<string, string>): string {
  const directory = mkdtempSync(join(tmpdir(), "raft-stress-"));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), text);
  }
  return directory;
}

afterEach(() => vi.unstubAllEnvs());

describe("a value is hidden", () => {
  const quoted = 'pä"ss\\w0rd<&>';
  const bytes = Buffer.from(token);

  it.each([
    [token, `Bearer ${token}, again ${token}`, "Bearer $KEY, again $KEY"],
    ["hunter22", "password=hunter22&", "password=$KEY&"],
    [quoted, JSON.stringify([quoted]), '["$KEY"]'],
    [quoted, `?key=${encodeURIComponent(quoted)}`, "?key=$KEY"],
    [quoted, causeOf(`got ${JSON.stringify(quoted)}`).cause, 'got "$KEY"'],
    [token, causeOf(`got ${token}`).cause, "got $KEY"],
    [longToken, causeOf(`got ${longToken}`).reason, "got $KEY"],
    [token, inspect(bytes), "<Buffer $KEY>"],
    [token, `[${bytes.join(" ")}] ${bytes.toString("hex")}`, "[$KEY] $KEY"],
    [token, `"${token.slice(0, 7)} … ${token.slice(-7)}"`, '"$KEY … $KEY"'],
    ["ghp_madeUp7Hk2Yb1NcV3aB5dE8fG", causeOf("got ...1NcV3aB5dE8fG").cause, "got ...#$KEY"],
    [longToken, `ending in "${longToken.slice(200, 300)}"`, 'ending in "$KEY"'],
    ["postgres://app:s3cret%21pw@db.test/app", "s3cret!pw at db.test/app", "$KEY at db.test/app"],
    [`BEGIN KEY\n${token}\nEND KEY`, `BEGIN KEY\n    ${token}`, "BEGIN KEY\n    $KEY"],
    ["/Ab3dEf/9hIjK+lmN0p", "key /Ab3dEf/9hIjK+lmN0p", "key $KEY"],
  ])("in text %#", (KEY, text, hidden) => {
    expect(secretsOf({ KEY }).hide(text)).toBe(hidden);
  });

  it("in the strings and keys of data, whose objects keep their identity", () => {
    const step = { text: token, event: 3 };
    const data = { steps: [step], byKey: { [`["${token}"]`]: 1 }, seen: new Set([token]) };
    expect(secretsOf({ KEY: token }).hideIn(data)).toEqual({
      steps: [{ text: "$KEY", event: 3 }],
      byKey: { '["$KEY"]': 1 },
      seen: new Set(["$KEY"]),
    });
    expect(data.steps[0]).toBe(step);
  });

  it("in JSON, which stays valid", () => {
    const secrets = secretsOf({ KEY: quoted, PIN: "123456789012" });
    const json = Buffer.from(JSON.stringify([quoted, 123456789012, "123456789012", "é"]));
    const hidden = hideInBytes(secrets, json, true).toString();
    expect(JSON.parse(hidden)).toEqual(["$KEY", 123456789012, "$PIN", "é"]);
  });

  it("in saved files, but not in the user's file to which one is linked", () => {
    const directory = directoryWith({ own: token, "saved/data/db": `\0${token}\0` });
    linkSync(join(directory, "own"), join(directory, "saved/link"));
    hideInFiles(secretsOf({ KEY: token }), join(directory, "saved"));
    const read = (name: string) => readFileSync(join(directory, name), "utf8");
    expect(["own", "saved/link", "saved/data/db"].map(read)).toEqual([
      token,
      "$KEY",
      `\0${"$KEY".padEnd(token.length, "*")}\0`,
    ]);
  });

  it("if it is in a .env file of the project", () => {
    const root = directoryWith({
      "go.mod": "module example.org/m",
      ".env": 'export A="first-value" # note\r\nB=second#value\nC: third-value',
      "deploy/prod.env": "D='fourth-value'",
      ".env.example": "E=fifth-value",
      "store/store.go": "",
    });
    const secrets = secretsOf({}, { directories: [join(root, "store")] });
    const text = "first-value second#value third-value fourth-value fifth-value";
    expect(secrets.hide(text)).toBe("$A $B $C $D fifth-value");
  });
});

describe("a value stays", () => {
  it.each([
    ...["true", "linux", "s3cret7", "production", "development", "10000000", "127.0.0.1"],
    ...["http://localhost:4000,localhost:4001", "./data/node-1", join(tmpdir(), "missing-file")],
  ])("if it is %s", (value) => {
    expect(secretsOf({ KEY: value }).hide(`got ${value}.`)).toBe(`got ${value}.`);
  });

  it("if it names the test, the module or a source file", () => {
    const directories = [directoryWith({ "go.mod": "module github.com/owner/raft-kv" })];
    const variables = { TEST: "TestBackup2B", REPOSITORY: "owner/raft-kv", JOB: "unit-tests" };
    const text = "TestBackup2B: github.com/owner/raft-kv.Start at unit-tests/raft.go:12";
    expect(secretsOf(variables, { directories, kept: ["TestBackup2B"] }).hide(text)).toBe(text);
  });

  it("if it is a phrase in the code, but not if it is a token there", () => {
    const directories = [directoryWith({ "a.go": `mode == "read-only" && key == "${token}"` })];
    const secrets = secretsOf(
      { MODE: "read-only", KEY: token, PASS: "open-sesame" },
      { directories },
    );
    expect(secrets.hide(`read-only ${token} open-sesame`)).toBe("read-only $KEY $PASS");
  });

  it("if the run has not read it", () => {
    expect(secretsOf({ KEY: token }, { read: ["HOME"] }).hide(token)).toBe(token);
  });

  it("if only a word of a command is the same", () => {
    const secrets = secretsOf({ SCRIPT: "raft-stress TestFigure8Unreliable2C -n 9" });
    expect(secrets.hide("TestFigure8Unreliable2C fails")).toBe("TestFigure8Unreliable2C fails");
  });
});

it.each([token, longToken])("a failure matches what was stored with value %#", (KEY) => {
  const failureOf = (message: string) => causeOf(message, { location: "a_test.go:7" });
  const stored = fingerprintOf(failureOf(`refused ${KEY}`));
  const secrets = secretsOf({ KEY });
  const compare = (message: string) => differences(stored, secrets.hideIn(failureOf(message)));
  expect(secrets.hideIn(failureOf(`refused ${KEY}`)).id.message).toBe("refused $KEY");
  expect(compare(`refused ${KEY}`)).toEqual([]);
  expect(compare(`accepted ${KEY}`)).toEqual(["message"]);
});
