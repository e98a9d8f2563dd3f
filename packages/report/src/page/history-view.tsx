import type { TestHistory } from "../data.ts";

/** Draws the failure rate of each test at each commit. The bar of the highest rate is the widest. */
export function HistoryView({ tests }: { readonly tests: readonly TestHistory[] }) {
  return (
    <section class="history">
      <h2>Failure rates over commits</h2>
      {tests.map(({ test, commits }) => {
        const rates = commits.map(({ failed, accepted = 0, total }) => (failed + accepted) / total);
        const widthOf = (rate: number) => ({ width: `${(100 * rate) / Math.max(...rates)}%` });
        return (
          <table key={test}>
            <caption>{test}</caption>
            <tbody>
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
          </table>
        );
      })}
    </section>
  );
}
