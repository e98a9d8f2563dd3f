/** Returns the names of the jobs, the last one first. */
export function newestFirst(jobs) {
  const names = [];
  for (let i = jobs.length - 1; i >= 0; i--) names.push(jobs[i].name);
  return names;
}
