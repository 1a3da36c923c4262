import process from 'node:process'
import { setTimeout as pause } from 'node:timers/promises'

/** A busy machine gets this many times as long for everything. */
const FACTOR = Number(process.env.ROOST_TEST_PATIENCE ?? 4)
/** The milliseconds that any step may take. */
export const PATIENCE = 15_000 * FACTOR
/** The milliseconds after a fault within which a connected device must show what a new one shows. */
export const GUARANTEE = 10_000 * FACTOR
/** Receipts and presence follow a change within about a second. */
export const SETTLING = 1_500

/** Looks again and again until the list of what is wrong is empty. A message may go between two calls of one look. */
export async function until(look, limit = PATIENCE) {
  const deadline = Date.now() + limit
  for (let looks = 1; ; looks++) {
    const wrong = await look().catch(error => [error.message])
    if (wrong.length === 0) return
    if (Date.now() > deadline && looks > 8) throw new Error(wrong.join('\n  '))
    await pause(Math.min(300 * looks, 2_000))
  }
}

/** Repeats a call until it succeeds, because a node on a busy machine may not respond in time. */
export async function repeat(call) {
  let result
  await until(async () => {
    result = await call()
    return []
  })
  return result
}
