// Each text file beside this one follows a user from a bug to its fix. script.ts has the format.
import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { execa } from "execa";
import { expect, it } from "vitest";
import { has, type Need } from "../../../../scripts/programs.mjs";
import { newDirectory } from "../../../system/test/support/project.ts";
import { environment } from "../support/command.ts";
import { installedCommands, installedProject } from "../support/installation.ts";
import { fileOf } from "../support/rafts.ts";
import { type Cause, placeOf, type Summary, summaryLines } from "./result.ts";
import { parseJourney, type Step } from "./script.ts";

class Project {
  private readonly cwd: string;
  private readonly engine: string | undefined;
  private bug?: Step;
  private faultyPlace?: string;
  private followed: Cause | undefined;

  constructor(cwd: string, engine: string | undefined) {
    this.cwd = cwd;
    this.engine = engine;
  }

  async take(step: Step): Promise<void> {
    const [name = ""] = step.words;
    switch (step.verb) {
      case "needs":
      case "engines":
        return;
      case "copy":
        return cpSync(fileOf(name), this.cwd, { recursive: true });
      case "plant":
        this.bug = step;
        this.faultyPlace = `${name}:${this.replace(name, step.removed, step.added)}`;
        return;
      case "edit":
        this.replace(name, step.removed, step.added);
        return;
      case "fix":
        this.replace(this.bug!.words[0]!, this.bug!.added, this.bug!.removed);
        return;
      case "raft-stress":
        return this.run(step.line, step.expected);
      case "follow": {
        const printed = this.followed![name as "next" | "replay" | "fixed"];
        return this.run([printed, ...step.words.slice(1)].join(" "), step.expected);
      }
      default:
        throw new Error(`Unknown step of a journey: ${step.line}`);
    }
  }

  /** Returns the number of the line. */
  private replace(name: string, from: string, to: string): number {
    const file = join(this.cwd, name);
    const parts = readFileSync(file, "utf8").split(from);
    expect(parts.length - 1, `occurrences in ${name} of ${from}`).toBe(1);
    const linesBefore = parts[0]!.split("\n");
    const [indentation] = /^\s*/.exec(linesBefore.at(-1)!)!;
    writeFileSync(file, parts.join(to.replaceAll("\n", `\n${indentation}`)));
    return linesBefore.length;
  }

  private async run(command: string, expected: string): Promise<void> {
    const json = join(newDirectory(), "results.jsonl");
    const env = {
      ...environment,
      ENGINE: this.engine,
      RAFT_STRESS_JSON: json,
      PATH: `${installedCommands}${delimiter}${process.env.PATH}`,
    };
    const options = { cwd: this.cwd, env, all: true, reject: false } as const;
    const { all, stdout, exitCode } = await execa("sh", ["-c", command], options);
    const summary: Summary | undefined = existsSync(json)
      ? JSON.parse(readFileSync(json, "utf8").trim().split("\n").at(-1)!)
      : undefined;
    const lines = summary ? this.describe(summary) : this.linesShownIn(stdout);
    expect([`status: ${exitCode}`, ...lines].join("\n"), `${command}\n${all}\n`).toBe(expected);
  }

  private describe(summary: Summary): string[] {
    if (this.followed !== undefined) return summaryLines(summary, this.followed);
    this.followed = summary.causes?.find((cause) => placeOf(cause) === this.faultyPlace);
    return this.followed ? [`faulty line: ${this.faultyPlace}`] : [];
  }

  /** For a command that writes no JSON. */
  private linesShownIn(stdout: string): string[] {
    return stdout.includes(this.bug!.added) ? ["shows the faulty line"] : [];
  }
}

const here = fileOf("packages/cli/test/journeys");

for (const name of readdirSync(here).filter((file) => file.endsWith(".txt"))) {
  const steps = parseJourney(readFileSync(join(here, name), "utf8"));
  const wordsOf = (verb: string) => steps.find((step) => step.verb === verb)?.words;
  const needs = (wordsOf("needs") ?? []) as readonly Need[];
  for (const engine of wordsOf("engines") ?? [undefined])
    it.runIf(has("sh", ...needs)).concurrent(engine ? `${name} on ${engine}` : name, async () => {
      const project = new Project(await installedProject(), engine);
      for (const step of steps) await project.take(step);
    });
}
