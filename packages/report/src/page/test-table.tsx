import { Fragment } from "preact";
import type { PageData } from "../data.ts";
import type { Row } from "../report.ts";
import { formatRoute } from "./location.ts";

/** The table of tests. A failed test links to its causes, each with the log of one of its runs. */
export function TestTable({ data: { rows, causes } }: { readonly data: PageData }) {
  const failuresOf = ({ test, command }: Row) =>
    causes.flatMap((cause, position) => {
      const own = cause.tests.find((each) => each.test === test && each.command === command);
      if (own === undefined) return [];
      const commands = own.commands.length > 0 ? own.commands : cause.commands;
      const log = commands.find(({ label }) => label === "log")?.text;
      return { own, log, link: formatRoute({ cause: position + 1, event: undefined }) };
    });
  return (
    <section class="tests" id="tests">
      <h2>Tests</h2>
      <table>
        <thead>
          <tr class="faint">
            {["Test", "Failed", "Total", "Rate (95%)", "Causes"].map((heading) => (
              <th key={heading}>{heading}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row, position) => (
            <tr key={position} class={row.failed > 0 ? "failed" : undefined}>
              <th class={row.command && "reported"}>{row.test}</th>
              <td>{row.failed}</td>
              <td>{row.total}</td>
              <td>{row.rate}</td>
              <td>
                {failuresOf(row).map(({ own, log, link }) => (
                  <Fragment key={link}>
                    <a href={link} onClick={() => scrollTo(0, 0)}>
                      {own.failed} × {own.headline}
                    </a>{" "}
                    <code class="faint">{log}</code>
                    <br />
                  </Fragment>
                ))}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}
