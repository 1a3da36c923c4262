// A reporter for `node --test` that writes a line of JSON for each test, with the fields of `Result` in results.py.
// Node's own JUnit reporter writes only at the end, so it would report nothing of a file that hangs.

/**
 * @typedef {object} Ending
 * @property {string} name
 * @property {string} [file]
 * @property {string | boolean} [skip]
 * @property {string | boolean} [todo]
 * @property {{ type?: string, duration_ms: number, error?: Error & { failureType?: string } }} details
 */

/** @param {AsyncIterable<{ type: string, data: Ending }>} events @returns {AsyncGenerator<string>} */
export default async function* report(events) {
  for await (const { type, data } of events) {
    if (type !== 'test:pass' && type !== 'test:fail') continue
    const { type: kind, duration_ms: milliseconds, error } = data.details
    // A suite counts only if it fails by itself, as it does when one of its hooks throws.
    if (kind === 'suite' && (!error || error.failureType === 'subtestsFailed') && !data.skip) continue
    const skip = data.skip ?? data.todo
    yield JSON.stringify({
      test: `${data.file?.split('/').slice(-3).join('/')}: ${data.name}`,
      outcome: skip !== undefined ? 'skipped' : error ? 'failed' : 'passed',
      reason: String(skip ?? error?.message ?? ''),
      seconds: milliseconds / 1000,
    }) + '\n'
  }
}
