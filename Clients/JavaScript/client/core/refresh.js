import { withProfile } from './people.js'
import { repeatMarks } from './thread-marks.js'

/** After a lost connection, requests over HTTP are spread over this time, because others have lost theirs too. */
const REFRESH_WITHIN = 2_000
const RETRY_WITHIN = 5_000

/**
 * Loads after a welcome what has changed while the device was away, such as what was read, cleared or renamed.
 * @param {import('./core.js').Core} core @param {() => boolean} isCurrent whether that session still lasts
 * @param {boolean} isAgain a connection was lost before it
 * @param {import('./overview.js').OverviewRequest} [request] if the node offers an overview, which it then waits for
 */
export async function refresh(core, isCurrent, isAgain, request) {
  const { account, blocks, environment, listing, state } = core
  for (let delay = isAgain && !request && state.cursor !== undefined ? REFRESH_WITHIN : 0; ; delay = RETRY_WITHIN) {
    if (delay) await environment.pause(environment.random() * delay)
    if (!isCurrent()) return
    // Conversations that the session brings from now on are up to date, so no page is loaded to find them.
    const stored = [...state.conversations.keys()]
    try {
      const forgetMarks = repeatMarks(core)
      const overview = delay ? undefined : request?.send(listing.since, listing.senders)
      await Promise.all([
        account.renewDaily(core.http),
        listing.refresh(stored, isCurrent, overview),
        blocks.update(overview),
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
 * @param {import('./core.js').Core} core
 * @param {Promise<import('./overview.js').Overview>} [overview] which may have it @returns {Promise<void>}
 */
export async function loadProfile(core, overview) {
  const known = core.state.user
  const shown = known && core.people.get(known.user_id)
  const user = (overview && (await overview).me) ?? await core.http.get('/me')
  if (!known || core.state.me !== known.user_id) return
  // A new name or another answer may have overtaken this one.
  if (core.state.user !== known || core.people.get(known.user_id) !== shown) return loadProfile(core)
  core.tell([{ op: 'me', user: withProfile(known, user) }])
  await core.account.keepUser(user)
}
