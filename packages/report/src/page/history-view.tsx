import type { TestHistory } from "../data.ts";

/** Draws the failure rate of each test at each commit. All bars have the same scale. */
export function HistoryView({ tests }: { readonly tests: readonly TestHistory[] }) {
  const highest = tests
    .flatMap(({ commits }) => commits)
    .reduce(
      (max, { failed, accepted = 0, total }) => Math.max(max, (failed + accepted) / total || 0),
      0,
    );
  const widthOf = (rate: number) => ({ width: `${(100 * rate) / highest || 0}%` });
  return (
    <section class="history" id="history">
      <h2>Failure rates over commits</h2>
      {/* In one table, the bars of all tests have a column of the same width. */}
      <table>
        {tests.map(({ test, commits }) => (
          <tbody key={test}>
            <tr>
              <th colSpan={4}>{test}</th>
            </tr>
            {commits.map(({ commit, at, failed, accepted = 0, total }) => (
              <tr key={at}>
                <td>{at.slice(0, 10)}</td>
                <td>
                  <code>{commit?.slice(0, 7)}</code>
                </td>
                <td>
                  {failed + accepted} of {total}
                  {accepted > 0 && ` (${accepted} accepted)`}
                </td>
                <td>
                  <div style={widthOf(failed / total)} />
                  {accepted > 0 && <div class="accepted" style={widthOf(accepted / total)} />}
                </td>
              </tr>
            ))}
          </tbody>
        ))}
      </table>
    </section>
  );
}
