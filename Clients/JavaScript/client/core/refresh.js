import { withProfile } from './people.js'
import { repeatMarks } from './thread-marks.js'

const RETRY_WITHIN = 5_000

/**
 * What a node tells a returning device in one frame. Whatever is missing is loaded over HTTP.
 * @typedef {Promise<{
 *   me?: import('../base/wire').UserRecord, blocked?: string[], list?: import('./listing.js').Page,
 *   people?: import('./people.js').Told[]
 * }>} Overview
 */

/**
 * Loads after a welcome what has changed while the device was away, such as what was read, cleared or renamed.
 * @param {import('./core.js').Core} core @param {() => boolean} isCurrent whether that session still lasts
 * @param {() => Overview | undefined} askForOverview which is called at once, because the node waits for that
 */
export async function refresh(core, isCurrent, askForOverview) {
  const { account, blocks, environment, listing, state } = core
  for (let delay = 0; ; delay = RETRY_WITHIN) {
    if (delay) await environment.pause(environment.random() * delay)
    if (!isCurrent()) return
    // Conversations that the session brings from now on are up to date, so no page is loaded to find them.
    const stored = [...state.conversations.keys()]
    try {
      const forgetMarks = repeatMarks(core)
      const overview = delay ? undefined : askForOverview()
      await Promise.all([
        account.renewDaily(core.http),
        listing.refresh(stored, isCurrent, overview),
        blocks.load(overview),
        loadProfile(core, overview),
      ])
      if (isCurrent()) forgetMarks()
      return
    } catch {
      // A node that can't tell now will tell later.
    }
  }
}

/**
 * A login does not tell it, and another device may have changed it.
 * @param {import('./core.js').Core} core @param {Overview} [overview] which may have it @returns {Promise<void>}
 */
export async function loadProfile(core, overview) {
  const known = core.state.user
  const shown = known && core.people.get(known.user_id)
  const user = (await overview)?.me ?? await core.http.get('/me')
  if (!known || core.state.me !== known.user_id) return
  // A new name or another answer may have overtaken this one.
  if (core.state.user !== known || core.people.get(known.user_id) !== shown) return loadProfile(core)
  core.tell([{ op: 'me', user: withProfile(known, user) }])
  await core.account.keepUser(user)
}
