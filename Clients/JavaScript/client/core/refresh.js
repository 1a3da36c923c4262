import { withProfile } from './people.js'
import { repeatMarks } from './thread-marks.js'

/** After a lost connection, within this time: others have lost theirs too. */
const REFRESH_WITHIN = 2_000
const RETRY_WITHIN = 5_000

/**
 * Asks after a welcome for what sessions don't tell, such as what was read, cleared or renamed meanwhile.
 * @param {import('./core.js').Core} core @param {() => boolean} isCurrent whether that session still lasts
 * @param {boolean} isAgain a connection was lost before it
 */
export async function refresh(core, isCurrent, isAgain) {
  const { environment, state } = core
  for (let delay = isAgain && state.cursor !== undefined ? REFRESH_WITHIN : 0; ; delay = RETRY_WITHIN) {
    if (delay) await environment.pause(environment.random() * delay)
    if (!isCurrent()) return
    // Conversations that the session brings from now on are up to date, so no page is loaded to find them.
    const stored = [...state.conversations.keys()]
    try {
      await core.account.renewDaily(core.http)
      const forgetMarks = repeatMarks(core)
      await Promise.all([core.listing.refresh(stored, isCurrent), core.blocks.load(), loadProfile(core)])
      if (isCurrent()) forgetMarks()
      return
    } catch {
      // A node that can't tell now will tell later.
    }
  }
}

/**
 * A login does not tell it, and another device may have changed it.
 * @param {import('./core.js').Core} core @returns {Promise<void>}
 */
export async function loadProfile(core) {
  const known = core.state.user
  const shown = known && core.people.get(known.user_id)
  const user = await core.http.get('/me')
  if (!known || core.state.me !== known.user_id) return
  // A new name or another answer may have overtaken this one.
  if (core.state.user !== known || core.people.get(known.user_id) !== shown) return loadProfile(core)
  core.tell([{ op: 'me', user: withProfile(known, user) }])
  await core.account.keepUser(user)
}
