// For `node --test --import`: fails a file that does not end by itself after its last test, and says what is open.
// A test that fails before it has closed its clients would otherwise hold up the run until the job's time limit.
import process from 'node:process'
import { after } from 'node:test'

/** This leaves time for the file's own `after` hooks, and for calls that its closed clients have begun. */
const END_WITHIN_MS = Number(process.env.ROOST_END_WITHIN_MS ?? 60_000)

function fail() {
  const open = process.getActiveResourcesInfo().join(', ')
  console.error(`The file has not ended after its last test. Still open: ${open}`)
  process.exit(1)
}

// The variable is set only in the processes that run the files, and not in the one that starts them.
if (process.env.NODE_TEST_CONTEXT) after(() => void setTimeout(fail, END_WITHIN_MS).unref())
