// The page on a laptop: the room of its panes, the keyboard, and accessibility.

import { TimelineBuilder, wholeRun } from "@raft-stress/timeline";
import axe from "axe-core";
import { type Browser, chromium, type Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { has, pathOf } from "../../../scripts/programs.mjs";
import { waitLimitMs } from "../../../scripts/time-limits.mjs";
import type { RecordedCause } from "../src/data.ts";
import { packReport, renderPage } from "../src/index.ts";
import { causeWith, checksOff, reportWith } from "./support.ts";

const markup = "<img src=x onerror=alert(1)>";
const sourceLine = `func f() { const s = "${markup}"; return 1 } // note`;
const source = ["/* a", "comment */", ...Array(80).fill(sourceLine)].join("\n");
const longText = `${"a long command ".repeat(8)}${markup}`;
const roles = ["Leader", "Candidate", "Follower"];

/** Without servers, the test itself makes the writes. */
function runOf(count: number, file: string) {
  const builder = new TimelineBuilder(wholeRun);
  const servers = [...Array(count).keys()];
  const stack = builder.stackOf([`${file}:40`]);
  const at = (event: number, server: number) => ({ event, atMs: event, server, stack });
  const writers = count > 0 ? servers : [-1];
  const fieldsOf = (server: number) => ({
    role: roles.at(server % 3)!,
    currentTerm: 123456,
    votedFor: -1,
    command: longText,
    log: [{ Term: 0 }, { Term: 1 }, { Term: 3 + server }],
  });
  for (const kind of count > 0 ? (["start", "connect"] as const) : [])
    builder.add({ ...at(1, -1), topic: "TEST", content: kind, detail: { kind, servers } });
  for (const server of writers)
    builder.addWrites(at(2, server), [{ name: "Raft", old: undefined, value: fieldsOf(server) }]);
  if (count > 0) {
    const fields = { CandidateId: 0, Term: 7 };
    const detail = { kind: "request", call: 1, peer: 1, method: "RequestVote", fields } as const;
    builder.add({ ...at(3, 0), topic: "SEND", content: `request ${longText}`, detail });
  }
  const old = fieldsOf(writers[0]!);
  const value = { ...old, currentTerm: 123457 };
  builder.addWrites(at(3, writers[0]!), [{ name: "Raft", old, value }], {});
  builder.addEnd({ event: 4, atMs: 4 }, "it fails");
  const ran = [38, 40].map((line) => {
    const note = { kind: "result", line, text: "returns 1" } as const;
    return { depth: 0, file, line, event: 3, notes: [note] };
  });
  return { ...builder.result(), servers: count, sources: { [file]: source }, code: { 3: ran } };
}

function reportOf(servers: number, file: string, more: Partial<RecordedCause>): string {
  const keyEvents = [{ event: 3, atMs: 3, text: "the term is raised", rank: 0 }];
  const commands = [{ label: "replay", text: "raft-stress replay TestVote.log" }];
  const cause = { sentences: ["a fact"], keyEvents, commands };
  const causes = [
    causeWith("with a run", { ...cause, run: runOf(servers, file), ...more }),
    causeWith("only output", { ...cause, output: "--- FAIL" }),
  ];
  const data = reportWith(causes, {
    command: "raft-stress TestVote",
    version: "raft-stress 0.0.0",
    subject: file,
    qualifications: [checksOff],
    history: [
      { test: "TestVote", commits: [{ commit: "3f2a1b0", at: "2026", failed: 1, total: 2 }] },
    ],
  });
  return renderPage(packReport(data));
}

describe.runIf(has("chromium"))("the report at 1366×768", () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await chromium.launch({ executablePath: pathOf("chromium")!, timeout: waitLimitMs });
  });
  afterAll(() => browser?.close());

  async function open(
    servers = 7,
    file = "raft.go",
    more: Partial<RecordedCause> = {},
  ): Promise<Page> {
    const page = await browser.newPage({ viewport: { width: 1366, height: 768 } });
    const errors: Error[] = [];
    onTestFinished(async () => {
      await page.close();
      expect(errors).toEqual([]);
    });
    page.setDefaultTimeout(waitLimitMs);
    page.on("pageerror", (error) => errors.push(error));
    await page.setContent(reportOf(servers, file, more));
    await page.locator(".code .current").waitFor();
    return page;
  }

  const boxOf = async (page: Page, name: string) =>
    (await page.getByRole("region", { name }).boundingBox())!;

  it("has room for 20 lines of source and all other panes, with seven servers", async () => {
    const page = await open();
    const code = (await page.locator(".code").boundingBox())!;
    const lines = await page
      .locator("[data-line]")
      .evaluateAll((all) => all.map((line) => line.getBoundingClientRect().toJSON()));
    const visible = lines.filter(
      ({ top, bottom }) => top >= code.y && bottom <= code.y + code.height,
    );
    expect(visible.length).toBeGreaterThanOrEqual(20);
    for (const name of ["Failure", "Source", "Diagram", "Details"]) {
      const { y, height } = await boxOf(page, name);
      expect(height, name).toBeGreaterThan(120);
      expect(y + height, name).toBeLessThanOrEqual(768);
    }
  });

  it.each([
    { file: "raft.go", keywords: ["func", "const", "return"] },
    { file: "raft.ts", keywords: ["const", "return"] },
  ])("colours $file, and keeps its text as text", async ({ file, keywords }) => {
    const page = await open(7, file);
    const textsOf = (line: number, type: string) =>
      page.locator(`[data-line="${line}"] [data-token="${type}"]`).allTextContents();
    expect(await textsOf(3, "keyword")).toEqual(keywords);
    expect(await textsOf(2, "comment")).toEqual(["comment */"]);
    expect(await page.locator('[data-line="3"]').textContent()).toBe(`3${sourceLine}`);
    expect(await page.locator("img").count()).toBe(0);
  });

  it("cuts no term or role in a narrow pane, and shows what is selected whole", async () => {
    const page = await open();
    await page.getByRole("separator", { name: "Width of the left side" }).press("End");
    await page.getByRole("tab", { name: "Fields" }).click();
    const cellsOf = (name: string) => page.locator(`tr:has(th[title="Raft.${name}"]) td button`);
    const areCut = (name: string) =>
      cellsOf(name).evaluateAll((all) => all.map((cell) => cell.scrollWidth > cell.clientWidth));
    expect(await areCut("role")).toEqual(Array(7).fill(false));
    expect(await areCut("currentTerm")).toEqual(Array(7).fill(false));
    expect(await areCut("command")).toEqual(Array(7).fill(true));
    const selection = () => page.locator(".selection").textContent();
    expect(await selection()).toContain(`SEND request ${longText}`);
    await cellsOf("command").last().press("Enter");
    await expect.poll(selection).toContain(`Raft.command of S6 at #3: "${longText}"`);
  });

  it.each([768, 650])("has the whole diagram and no cut line at a height of %i", async (height) => {
    const step = { event: 3, atMs: 3, text: `${longText} in term 3 ${longText}` };
    const keyEvents = Array.from({ length: height === 768 ? 16 : 4 }, () => ({ ...step }));
    const commands = ["next", "replay", "log"].map((label) => ({ label, text: label + longText }));
    const sentences = Array.from({ length: 40 }, (_, i) => `fact ${i}`);
    const page = await open(7, "raft.go", { keyEvents, commands, sentences });
    await page.setViewportSize({ width: 1366, height });
    const hidden = () =>
      page.locator(".labels button, .name, .legend, .commands dd").evaluateAll(
        (all) =>
          all.filter((part) => {
            const pane = part.closest(".pane")!.getBoundingClientRect();
            const { top, bottom } = part.getBoundingClientRect();
            return top < pane.top || bottom > pane.bottom;
          }).length,
      );
    await expect.poll(hidden).toBe(0);
    const cutLines = () =>
      page.locator(".facts").evaluate((box) => {
        const cut = Number.parseFloat(box.style.getPropertyValue("--cut"));
        const edge = box.getBoundingClientRect().top + box.clientHeight - cut;
        const lines = [...box.children].map((line) => line.getBoundingClientRect());
        return lines.filter(({ top, bottom }) => top + 3 < edge && edge < bottom - 3).length;
      });
    await expect.poll(cutLines).toBe(0);
    expect(await page.locator(".facts[data-more]").count()).toBe(1);
  });

  it("takes roles, terms and votes from the fields, and not from messages", async () => {
    const page = await open(3);
    const rows = await page.locator(".servers tbody tr").evaluateAll((all) =>
      all.map((row) =>
        [...row.children]
          .slice(0, 4)
          .map((it) => it.textContent)
          .join(),
      ),
    );
    expect(rows).toEqual([
      "S0,Leader,123457,-1",
      "S1,Candidate,123456,-1",
      "S2,Follower,123456,-1",
    ]);
    expect(await page.locator(".drawing > svg").textContent()).not.toContain("term 7");
  });

  it("says when the fields are those of the middle of an event", async () => {
    const page = await open(3);
    const note = page.locator(".fields .partial");
    expect(await note.count()).toBe(0);
    await page.locator(".events button", { hasText: "SEND" }).click();
    await page.getByRole("tab", { name: "Fields" }).click();
    expect(await note.textContent()).toContain("In the middle of #3");
    await note.getByRole("button").click();
    await expect.poll(() => note.count()).toBe(0);
  });

  it("opens at the lines of a failure that has no event of the code", async () => {
    const failureLines = [12, 30].map((line) => ({ label: "write", place: `raft.go:${line}` }));
    const run = { ...runOf(0, "raft.go"), failureLines };
    const page = await open(0, "raft.go", { keyEvents: [], run });
    const current = () => page.locator(".code .current").getAttribute("data-line");
    expect(await current()).toBe("12");
    await page.getByText("write raft.go:30").click();
    await expect.poll(current).toBe("30");
  });

  it("keeps spaces, drops colour codes, and copies without the clipboard's API", async () => {
    const text = 'got \u001b[31m"a  b"\u001b[0m';
    const page = await open(3, "raft.go", { headline: text, sentences: [text] });
    for (const part of ["article h2", "nav button", ".facts p"]) {
      // biome-ignore lint/performance/useDomNodeTextContent: only what a reader sees counts
      const shown = await page.locator(part).first().innerText();
      expect(shown).toContain('got "a  b"');
    }
    // As over plain HTTP.
    expect(await page.evaluate("navigator.clipboard")).toBeUndefined();
    await page.getByRole("button", { name: "copy" }).click();
    await page.getByRole("button", { name: "copied" }).waitFor();
    await page.getByLabel("search events").press("ControlOrMeta+v");
    await expect
      .poll(() => page.getByLabel("search events").inputValue())
      .toContain("replay TestVote");
  });

  it.each([
    { lead: 10, line: "10" },
    { lead: 20, line: "20" },
    // This line is in a getter.
    { lead: 30, line: "38" },
  ])("opens at line $line for a first lead at line $lead", async ({ lead, line }) => {
    const step = { event: 3, atMs: 3, text: "" };
    const rankOf = (at: number) => (at === lead ? 0 : at);
    const placed = [10, 20, 30].map((at) => ({
      ...step,
      place: `raft.go:${at}`,
      rank: rankOf(at),
    }));
    const keyEvents = [...placed, { ...step, event: 4, place: "raft.go:50" }];
    const run = { ...runOf(3, "raft.go"), getters: { 3: { "raft.go:30": "raft.go:38" } } };
    const page = await open(3, "raft.go", { keyEvents, run });
    expect(await page.locator(".code .current").getAttribute("data-line")).toBe(line);
    expect(await page.locator(".selection").textContent()).toContain("#3 ");
  });

  it("switches tabs and searches with the keyboard", async () => {
    const page = await open();
    const panel = () => page.getByRole("tabpanel").getAttribute("aria-label");
    await page.getByRole("separator", { name: "Height of the source" }).focus();
    const titles = { Tab: "Events", ArrowLeft: "Logs", Home: "Events", ArrowRight: "Fields" };
    for (const [key, title] of Object.entries(titles)) {
      await page.keyboard.press(key);
      await expect.poll(panel).toBe(title);
      expect(await page.locator(":focus").textContent()).toBe(title);
    }
    await page.keyboard.type("/FAIL\nj");
    await expect.poll(panel).toBe("Events");
    expect(await page.getByLabel("search events").inputValue()).toBe("FAIL");
    await expect.poll(() => page.locator(".selection").textContent()).toContain("it fails");
  });

  it("moves a border with the keyboard and the mouse", async () => {
    const page = await open();
    const width = async () => (await boxOf(page, "Failure")).width;
    const initial = await width();
    const border = page.getByRole("separator", { name: "Width of the left side" });
    await border.press("ArrowRight");
    await expect.poll(width).toBeGreaterThan(initial + 50);
    await border.hover();
    await page.mouse.down();
    await page.mouse.move(300, 400);
    await page.mouse.up();
    await expect.poll(width).toBeLessThan(300);
    await border.press("Enter");
    await expect.poll(width).toBe(initial);
  });

  it("gives the room of a collapsed pane to others, also after another cause", async () => {
    const page = await open();
    const height = async () => (await boxOf(page, "Failure")).height;
    const initial = await height();
    await page.getByRole("button", { name: "Diagram" }).press("Enter");
    await page.locator("nav").getByText("only output").click();
    await page.locator("nav").getByText("with a run").click();
    await expect.poll(height).toBeGreaterThan(initial + 100);
    await page.getByRole("button", { name: "Diagram" }).press("Space");
    await expect.poll(height).toBeCloseTo(initial, -1);
  });

  it("shows only the test in a run without servers", async () => {
    const page = await open(0);
    const textsOf = (selector: string) => page.locator(selector).allTextContents();
    expect(await textsOf("h3")).toEqual(["Failure", "Diagram", "Source"]);
    expect(await textsOf("[role=tab]")).toEqual(["Events", "Fields"]);
    expect(await textsOf(".name:not(.key)")).toEqual(["test"]);
    expect(await textsOf(".fields .changed")).toEqual(["123457"]);
    expect(await textsOf(".legend, [aria-pressed]")).toEqual([]);
  });

  it.each(["light", "dark"] as const)("passes axe-core in the %s theme", async (colorScheme) => {
    const page = await open();
    await page.emulateMedia({ colorScheme });
    await page.evaluate(axe.source);
    const violations = async () => {
      const found = await page.evaluate<axe.AxeResults>("axe.run()");
      return found.violations.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html}`));
    };
    await page.getByRole("button", { name: "S1", exact: true }).click();
    expect(await violations()).toEqual([]);
    await page.locator("nav").getByText("only output").click();
    expect(await violations()).toEqual([]);
  });
});
