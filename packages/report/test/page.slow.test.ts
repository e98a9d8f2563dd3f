import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { makeRaft } from "@raft-stress/raft";
import {
  entryOfLine,
  excerptOf,
  type Scope,
  TimelineBuilder,
  type TimelineEntry,
  type TraceEntry,
  textOf,
  type Value,
  wholeRun,
} from "@raft-stress/timeline";
import { type Browser, chromium, type Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { has, pathOf } from "../../../scripts/programs.mjs";
import { waitLimitMs } from "../../../scripts/time-limits.mjs";
import { runIteration } from "../../harness/src/run.ts";
import { packReport, type RunData, renderPage } from "../src/index.ts";
import { causeWith, checksOff, reportWith } from "./support.ts";

const directory = mkdtempSync(join(tmpdir(), "raft-report-"));
const file = join(directory, "report.html");
let browser: Browser;

async function recordedRun(seed: string): Promise<RunData> {
  const test = "TestReElection2A";
  const { entries, servers } = await runIteration({ test, iteration: 0, seed }, makeRaft, {
    clock: "virtual",
    traceLevel: "none",
    archive: false,
    checkDeterminism: false,
    record: true,
  });
  return { servers, entries: entries!.map(entryOfLine) };
}

const isElection = ({ detail }: TimelineEntry) =>
  detail?.kind === "state" && detail.role === "leader";

beforeAll(async () => {
  const run = await recordedRun("a1");
  const keyEvents = run.entries
    .filter(isElection)
    .slice(0, 3)
    .map((entry, i) => {
      const { event, atMs, server } = entry;
      return {
        event,
        atMs,
        server,
        text: textOf(entry),
        isOnPath: i > 0,
        ...(i === 1 && { rank: 0 }),
      };
    });
  const causes = [
    causeWith("S1 voted twice </script><b>in term 1</b>", {
      sentences: ["a fact"],
      experiments: [{ text: "fails in 20 of 20 runs" }],
      leads: [{ label: "5 ms late", place: "raft.go:534", source: "rf.wake <- true" }],
      plan: { whole: ["start 3 servers", "crash S0"], short: [] },
      keyEvents,
      commands: [{ label: "replay", text: "raft-stress TestReElection2A --seed a1 -n 1" }],
      run,
    }),
    causeWith("another", {
      output: "--- FAIL: TestQueue",
      excerpt: ["second line"],
      wholeMessage: "another\nsecond line\nlast line",
      tests: ["TestQueue", "TestStack"].map((test, i) => ({
        ...{ test, failed: 1, total: 50, headline: "another", outcome: "fail" as const },
        commands: i === 0 ? [] : [{ label: "log", text: "stack.log" }],
      })),
      commands: [{ label: "log", text: "queue.log" }],
    }),
  ];
  const data = {
    command: "raft-stress TestReElection2A -n 50",
    version: "raft-stress 0.0.0, Node 20",
    subject: "my-raft.ts",
    result: {
      ...{ passed: 49, failed: 1, skipped: 0, hasFailed: true, status: 1, suffix: "" },
      ...{ endedBy: "an interruption" as const, shortfalls: ["shard 2/2 is missing"] },
    },
    rows: ["TestQueue", "TestStack"].map((test) => ({
      ...{ test, failed: 1, unaccepted: 1, total: 50, skipped: 0, rate: "2%" },
      ...{ figures: {}, percentiles: {} },
    })),
    qualifications: [checksOff],
    remarks: ["Not covered: snapshots"],
    history: [
      {
        test: "TestReElection2A",
        commits: [
          { commit: "3f2a1b0c", at: "2026-12-17T03:00:00Z", failed: 0, total: 50 },
          { commit: undefined, at: "2026-12-18T03:00:00Z", failed: 1, total: 50 },
        ],
      },
      { test: "TestOften", commits: [{ commit: undefined, at: "2026", failed: 200, total: 5000 }] },
    ],
  };
  writeFileSync(file, renderPage(packReport(reportWith(causes, data))));
  browser = await chromium.launch({ executablePath: pathOf("chromium")!, timeout: waitLimitMs });
});

afterAll(async () => {
  await browser?.close();
  rmSync(directory, { recursive: true, force: true });
});

/** Opens a page that fails the test if its script throws or requests a file from the network. */
async function open(hash = "", size = { width: 1200, height: 900 }): Promise<Page> {
  const page = await browser.newPage({ viewport: size });
  page.setDefaultTimeout(waitLimitMs);
  page.on("pageerror", (error) => {
    throw error;
  });
  page.on("request", (request) => {
    if (!/^(file|data|blob):/.test(request.url())) throw new Error(`loads ${request.url()}`);
  });
  await page.goto(`${pathToFileURL(file)}${hash}`);
  await page.locator(".diagram").waitFor();
  return page;
}

const selected = (page: Page) => page.locator('.events [aria-current="true"]').textContent();

describe.runIf(has("chromium"))("the report", () => {
  it("opens from a file and escapes text", async () => {
    const page = await open();
    expect(await page.locator("h1").textContent()).toBe("1 of 50 runs failed");
    expect(await page.locator("article h2").textContent()).toBe(
      "S1 voted twice </script><b>in term 1</b>",
    );
    expect(await page.locator(".key-events li.cause").count()).toBe(1);
    expect(await page.locator('.key-events [data-on-path="true"]').count()).toBe(2);
    expect(await page.locator(".operation").getAttribute("points")).toMatch(/^\S+ \S+$/);
  });

  it("says what is missing, and has its own title", async () => {
    const page = await open();
    expect(await page.locator(".incomplete").textContent()).toBe(
      "Incomplete: The runs were ended by an interruption; shard 2/2 is missing",
    );
    expect(await page.title()).toBe("1 of 50 runs failed · my-raft.ts · raft-stress");
  });

  it("has a log for each failed test, whose row leads to the whole message", async () => {
    const page = await open();
    expect(await page.locator(".tests code").allTextContents()).toEqual(["queue.log", "stack.log"]);
    await page.locator(".tests a").last().click();
    await expect
      .poll(() => page.locator(".facts pre").allTextContents())
      .toEqual(["another\nsecond line\nlast line"]);
  });

  it("keeps the selected event in view in a narrow window", async () => {
    const page = await open("", { width: 960, height: 700 });
    await page.locator(".key-events button").last().click();
    const isInView = () =>
      page.locator(".diagram").evaluate((pane) => {
        const { x } = pane.querySelector(".drawing .cursor")!.getBoundingClientRect();
        const { left, right } = pane.getBoundingClientRect();
        return left < x && x < right;
      });
    await expect.poll(isInView).toBe(true);
  });

  it("enlarges the diagram with its pane", async () => {
    const page = await open();
    const height = async () => (await page.locator(".drawing > svg").boundingBox())!.height;
    const before = await height();
    await page.getByRole("separator", { name: "Height of the failure" }).press("Home");
    await expect.poll(height).toBeGreaterThan(1.5 * before);
  });

  it("opens a run of real servers at its failure, with its leader and faults", async () => {
    const happened: Pick<TraceEntry, "server" | "text" | "detail">[] = [
      { server: -1, text: "start", detail: { kind: "start", servers: [0, 1] } },
      { server: -1, text: "connect", detail: { kind: "connect", servers: [0, 1] } },
      { server: 0, text: "leads", detail: { kind: "leads" } },
      { server: 0, text: "cut to S1", detail: { kind: "span", type: "fault", toMs: 5500 } },
      { server: 0, text: "read k1", detail: { kind: "span", type: "done", toMs: 5000 } },
      { server: -1, text: "a stale read", detail: { kind: "failure" } },
      { server: 1, text: "leads", detail: { kind: "leads" } },
    ];
    const entries = happened.map((it, event) => ({
      ...it,
      event,
      atMs: 1000 * event,
      topic: "TEST",
    }));
    const run = { servers: 2, entries: entries.map(entryOfLine) };
    const own = join(directory, "servers.html");
    writeFileSync(own, renderPage(packReport(reportWith([causeWith("", { run })]))));
    const page = await open();
    await page.goto(`${pathToFileURL(own)}`);
    expect(await selected(page)).toContain("a stale read");
    expect(await page.locator("tr.leader").textContent()).toBe("S0leader, cut to S1");
    expect(await page.locator(".legend").textContent()).toContain("call done");
  });

  it("has the order of the terminal: sentences, experiments, leads, the plan", async () => {
    // biome-ignore lint/performance/useDomNodeTextContent: only what a reader sees counts
    expect(await (await open()).locator("article").innerText()).toMatch(
      /a fact.*20 of 20 runs.*raft.go:534\s+rf.wake <- true.*start 3 servers\ncrash S0.*#\d/s,
    );
  });

  it("selects the event in its address, and updates the address", async () => {
    const page = await open("#ev=100");
    await expect.poll(() => selected(page)).toMatch(/ #100 /);
    await page.keyboard.press("j");
    const text = await selected(page);
    expect(text).toMatch(/ #10\d /);
    await page.locator(".key-events button").first().click();
    expect(page.url()).toMatch(/#ev=\d+&key=1$/);
    expect(await selected(page)).toContain(`#${/ev=(\d+)/.exec(page.url())![1]} `);
  });

  it("shows the state of the servers after the selected event", async () => {
    const page = await open();
    await page.locator(".key-events button").first().click();
    expect(await page.locator("table tr.leader").count()).toBe(1);
  });

  it("filters events by words and servers", async () => {
    const page = await open();
    await page.getByLabel("search events").fill("VOTE S1");
    const rows = await page.locator(".events button").allInnerTexts();
    expect(rows.length).toBeGreaterThan(0);
    for (const row of rows) expect(row.toLowerCase()).toMatch(/vote.*s1|s1.*vote/);
    await page.getByRole("button", { name: "S1", exact: true }).click();
    for (const row of await page.locator(".events button").allInnerTexts())
      expect(row).not.toMatch(/ #\d+ S1 /);
    await page.getByLabel("search events").fill("no such text");
    await expect.poll(() => page.locator(".events").textContent()).toBe("No event matches.");
  });

  it("shows the output instead of a diagram if there are no events", async () => {
    const page = await open();
    await page.locator("nav").getByText("another").click();
    await expect
      .poll(() => page.locator("article .plan pre").textContent())
      .toBe("--- FAIL: TestQueue");
    expect(await page.locator(".diagram").count()).toBe(0);
  });

  it("spreads the key events over the diagram, with labels that do not overlap", async () => {
    const page = await open();
    const boxes = await page
      .locator(".labels button")
      .evaluateAll((all) => all.map((label) => label.getBoundingClientRect().toJSON()));
    expect(boxes).toHaveLength(3);
    for (const i of [1, 2]) expect(boxes[i].left).toBeGreaterThan(boxes[i - 1].right);
    await page.locator(".labels button").first().click();
    const [event] = (await page.locator(".labels b").allTextContents()) as [string];
    expect(await selected(page)).toContain(`${event} `);
  });

  it("reaches the rest of the run through a fold, the overview and the keyboard", async () => {
    const page = await open();
    const dots = () => page.locator("g:has(> circle) > title").allTextContents();
    const first = await dots();
    await page
      .locator(".folded rect")
      .last()
      .click({ position: { x: 3, y: 3 } });
    await expect.poll(dots).not.toEqual(first);
    await page.keyboard.press("0");
    await expect.poll(dots).toEqual(first);
    await page.keyboard.press("l");
    await expect.poll(dots).not.toEqual(first);
    await page.locator(".overview svg").click({ position: { x: 0, y: 5 } });
    await expect.poll(() => selected(page)).toMatch(/^0.0/);
    await expect.poll(async () => (await dots())[0]).toContain("at 0.000 s");
  });

  it("has the remarks on the runs, and the licences of its libraries", async () => {
    const page = await open();
    expect(await page.locator("header").textContent()).toContain("Not covered: snapshots");
    expect(await page.content()).toMatch(
      /contains Preact.*hereby granted.*contains Prism.*hereby granted/s,
    );
  });

  it("draws the failure rate of each commit, on one scale", async () => {
    const rows = (await open()).locator(".history tr:has(td)");
    expect(await rows.allInnerTexts()).toEqual([
      expect.stringMatching(/2026-12-17\s+3f2a1b0\s+0 of 50/),
      expect.stringMatching(/2026-12-18\s+1 of 50/),
      expect.stringContaining("200 of 5000"),
    ]);
    const widths = await rows
      .locator("div")
      .evaluateAll((bars) => bars.map((bar) => bar.getBoundingClientRect().width));
    expect(widths[0]).toBe(0);
    expect(widths[1]).toBeGreaterThan(100);
    expect(widths[2]! / widths[1]!).toBeCloseTo(2, 1);
  });

  it("fits on a phone", async () => {
    const page = await open("", { width: 360, height: 700 });
    const width = await page.evaluate("document.documentElement.scrollWidth");
    expect(width).toBeLessThanOrEqual(360);
  });
});

const markup = "</script><img src=x onerror=alert(1)>";

/** Opens a lab's report, in which S1 has a snapshot and other entries than S0. S2 is late. */
async function openLab(scope = wholeRun, size = { width: 1280, height: 680 }): Promise<Page> {
  const builder = new TimelineBuilder(scope);
  const states: Record<string, Value>[] = [];
  const at = (event: number, server: number) => ({ event, atMs: event, server });
  const set = (event: number, server: number, fields: Record<string, Value>) => {
    const old = states[server];
    states[server] = { ...old, ...fields };
    const stack = builder.stackOf([`raft.go:${event}`, "raft.go:90"]);
    builder.addWrites(
      { ...at(event, server), stack },
      [{ name: "Raft", old, value: states[server] }],
      {},
    );
  };
  const logOf = (...terms: number[]) => terms.map((Term) => ({ Term }));
  for (const kind of ["start", "connect"] as const)
    builder.add({ ...at(1, -1), topic: "TEST", content: "", detail: { kind, servers: [0, 1] } });
  for (const server of [0, 1])
    set(2, server, { log: logOf(0), lastIncludedIndex: 0, commitIndex: 0, votedFor: -1, markup });
  const fields = { CandidateId: 0, Term: 7 };
  const request = { kind: "request", call: 1, peer: 2, method: "RequestVote", fields } as const;
  builder.add({ ...at(3, 0), topic: "SEND", content: markup, detail: request });
  set(4, 1, { votedFor: 0 });
  for (let i = 0; i < 500; i++) builder.add({ ...at(5, 0), topic: "COND", content: "waits" });
  if (scope !== wholeRun)
    for (const server of [0, 1]) builder.addState(at(6, server), { Raft: states[server]! });
  set(6, 0, { log: logOf(0, 1, 1, 2), commitIndex: 2 });
  set(7, 1, { log: logOf(1, 1, 3, 3), lastIncludedIndex: 1 });
  set(8, 1, { commitIndex: 1 });
  const sources = {
    "raft.go": Array.from({ length: 99 }, (_, i) => `line ${i + 1} ${markup}`).join("\n"),
  };
  const ran = (line: number, ...texts: string[]) => {
    const notes = texts.map((text) => ({ kind: "result", line, text }) as const);
    return { depth: 0, file: "raft.go", line, event: 6, notes };
  };
  const folded = { ...ran(20, "returns 5"), fold: "lastTerm", foldedAt: "raft.go:3" };
  const rows = [ran(3), ran(4, `returns ${markup}`), ran(6), folded, { ...ran(2), skipped: [5] }];
  const run = { servers: 2, sources, code: { 6: rows, 8: [ran(8)] } };
  const cause = causeWith("a long sentence ".repeat(60), {
    sentences: Array.from({ length: 60 }, (_, i) => `fact ${i}`),
    keyEvents: [6, 8].map((event) => ({ event, atMs: event, text: "key" })),
    logsCommand: "raft-stress logs T.log",
    run: { ...run, ...excerptOf(builder.result(), scope) },
  });
  const own = join(directory, "lab.html");
  writeFileSync(own, renderPage(packReport(reportWith(Array(9).fill(cause)))));
  const page = await open("", size);
  await page.goto(`${pathToFileURL(own)}`);
  await page.locator(".code .current").waitFor();
  return page;
}

describe.runIf(has("chromium"))("the report of a lab", () => {
  it("shows the diagram and all panes on a laptop, and keeps text as text", async () => {
    const page = await openLab();
    for (const part of [".diagram", ".events", ".code .current", ".servers", ".fields"]) {
      const { y, height } = (await page.locator(part).boundingBox())!;
      expect(y + height, part).toBeLessThanOrEqual(680);
    }
    expect(await page.locator(".code .current").textContent()).toBe(`8line 8 ${markup}`);
    expect(await page.locator("img").count()).toBe(0);
  });

  it("shows the values of lines, opens a fold, and dims what did not run", async () => {
    const page = await openLab();
    const linesOf = (selector: string) =>
      page.locator(`.code ${selector} > button:first-child`).allTextContents();
    const values = () => page.locator(".code ins").allTextContents();
    expect(await linesOf(".skipped")).toEqual([]);
    await page.locator(".key-events button").first().click();
    await expect.poll(() => page.locator(".code .current").textContent()).toContain("line 6");
    expect(await values()).toEqual([`returns ${markup}`]);
    expect([await linesOf(".skipped"), await linesOf(".in-fold")]).toEqual([["5"], ["20"]]);
    await page.locator('[data-line="3"] .fold').click();
    await expect.poll(values).toContain("returns 5");
    await page.goBack();
    await page.getByText("lastTerm is folded").click();
    await expect.poll(values).toContain("returns 5");
  });

  it("keeps the view on a reload, and returns to the previous one", async () => {
    const page = await openLab();
    const parts = [
      '.key-events [aria-current="true"]',
      '[aria-selected="true"]',
      ".overview button",
    ];
    const view = () => page.locator([...parts, ".code .current"].join()).allTextContents();
    const views = [await view()];
    for (const part of [
      ".key-events li:first-child button",
      "text=Logs",
      parts[2]!,
      "text=from raft",
    ]) {
      await page.locator(part).first().click();
      await expect.poll(view).not.toEqual(views.at(-1));
      views.push(await view());
    }
    await page.reload();
    for (const [i, expected] of views.toReversed().entries()) {
      if (i > 0) await page.goBack();
      await expect.poll(view).toEqual(expected);
    }
  });

  it("has a row for a server that has not started, and a message in flight to it", async () => {
    const page = await openLab();
    expect(await page.locator(".name:not(.key)").allTextContents()).toEqual([
      "S0",
      "S1",
      "S2",
      "test",
    ]);
    expect(await page.locator(".fields thead th").allTextContents()).toEqual([
      "field",
      "S0",
      "S1",
      "S2",
    ]);
    expect(await page.locator(".drawing > svg .arrow").getAttribute("class")).toBe(
      "arrow in-flight",
    );
    expect(await page.locator(".legend").textContent()).toContain("in flight");
    await page.getByLabel("search events").fill("SEND");
    await expect.poll(() => page.locator(".events").textContent()).toContain("SEND term 7");
  });

  it("lists the fields of the key events first, and those that never change last", async () => {
    const names = await (await openLab()).locator(".fields tbody th").allTextContents();
    expect(names.join()).toBe(
      "Raft,log,commitIndex,lastIncludedIndex,votedFor,Raft, unchanged,markup",
    );
  });

  it("goes from a value to its write and the caller, with the keyboard", async () => {
    const page = await openLab();
    await page.getByRole("tab", { name: "Fields" }).press("Enter");
    const changed = page.locator(".fields tr:has(.changed) th");
    expect(await changed.allTextContents()).toEqual(["commitIndex"]);
    await page.locator(".fields tr", { hasText: "votedFor" }).getByText("0").press("Enter");
    await expect.poll(() => selected(page)).toContain("#4 S1 SETS Raft.votedFor = 0 (was -1)");
    expect(await changed.allTextContents()).toEqual(["votedFor"]);
    await page.getByText("from raft.go:90").press("Enter");
    await expect.poll(() => page.locator(".code .current").textContent()).toContain("line 90");
    await page.keyboard.press("n");
    await expect.poll(() => selected(page)).toContain("#6 ");
    await page.getByLabel("search events").fill("field:votedFor");
    await expect.poll(() => page.locator(".events button").count()).toBe(3);
  });

  it.each<Scope>([
    wholeRun,
    {
      windows: [
        [0, 3],
        [6, 8],
      ],
    },
  ])("draws the logs as Figure 7 does, within %j", async (scope) => {
    const page = await openLab(scope);
    const cells = await page
      .locator(".servers td:is(.entry, .snapshot)")
      .evaluateAll((all) => all.map((cell) => `${cell.className} ${cell.textContent}`).join());
    expect(cells).toBe(
      "entry committed 1,entry committed 1,entry 2,snapshot ,entry 1,entry 3,entry 3",
    );
    expect(await page.locator(".differs").allTextContents()).toEqual(["3"]);
    expect(await page.locator(".partial code").allTextContents()).toEqual(
      scope === wholeRun ? [] : ["raft-stress logs T.log --around 8"],
    );
  });
});
