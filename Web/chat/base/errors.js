import { t } from './language.js'
import { duration, fileSize } from './text/summary.js'
import { note } from './ui/notes.js'

const sentences = () => ({
  unreachable: t('No connection. Try again in a moment.'),
  unavailable: t('The server is busy. Try again in a moment.'),
  rate_limited: t('Too much at once. Wait a moment and try again.'),
  closed: t('No connection. Try again in a moment.'),
  not_member: t('You are not a member of this chat any more.'),
  not_allowed: t('You may not do that here.'),
  unknown_conversation: t('This is not there, or you may not see it.'),
  unknown_message: t('That message is not there any more.'),
  unknown_file: t('That file is not there any more.'),
  unknown_invite: t('This link is wrong, has expired or is used up. Ask for a new one.'),
  unknown_user: t('There is nobody by that name.'),
  too_large: t('That is too long for one message. Shorten it, or send it as a file.'),
  upload_cut: t('The upload keeps being cut off, perhaps by a proxy. Send a smaller file, or tell whoever runs this server.'),
  http_413: t('A proxy in front of the server refuses anything this large. Send a smaller file, or tell whoever runs this server.'),
  storage: t('This browser cannot save anything right now, perhaps for lack of space. Roost keeps trying.'),
  storage_denied: t('This browser lets Roost save nothing: a reload signs you out and loses unsent messages.'),
  full: t('Too much is waiting to be sent. Try again when you are connected.'),
  registration_closed: t('You cannot create an account here. Ask whoever runs this server.'),
  mcp_off: t('This server lets no agents in.'),
  replaced: t('Roost is open in another window.'),
  forbidden: t('You may not do that here.'),
  unknown_link: t('This link is wrong, has expired or is used up. Ask for a new one.'),
  last_admin: t('The team needs an admin. Make somebody else an admin first.'),
  removal_pending: t('This person is still being removed. Try again in a moment.'),
  invite_required: t('You need an invite to join this team. Ask an admin for a link.'),
  code_required: t('Enter the code from your authenticator app.'),
  wrong_code: t('That code is wrong or was used already. Try the next one.'),
  totp_required: t('Your team requires a second factor'),
  factor_required: t('Your team requires a second factor. You can replace it, but not turn it off.'),
  password_required: t('Enter your password.'),
  removed_since: t('You were removed from this group after this link was made. Ask for a new one.'),
  sign_on_required: t('This device is paused because your sign-in has expired. Sign in again on any device.'),
})

/** What a status or code means depends on what was asked for. */
const refusals = ({ code, status, message, retryAfter }) => ({
  login: { 401: t('Wrong username or password.') },
  register: { 400: brokenRule(message), 409: t('That username is taken.') },
  password: { 400: brokenRule(message), 401: t('That password is not right.'), 403: wrongPassword(code) },
  reset: { 400: brokenRule(message), other: t('That did not work.') },
  factor: {
    401: t('That took too long. Cancel, and begin again.'), 403: wrongPassword(code),
    409: t('That took too long. Cancel, and begin again.'), 429: waitFor(retryAfter), other: t('That did not work.'),
  },
  link: {
    403: code === 'forbidden' ? t('This sign-in cannot link a device. Sign out and in again.') : undefined,
    404: t('This code is wrong, has expired or was used already.'), 429: waitFor(retryAfter),
  },
  team: { other: code === 'limit_exceeded' ? t('There are too many. Remove one first.') : t('That did not work.') },
  resetLink: {
    other: code === 'limit_exceeded'
      ? t('This person has had too many reset links in 30 days. Ask whoever runs this server.') : undefined,
  },
  owner: {
    404: code === 'unknown_conversation' ? t('This group no longer needs an owner.') : undefined,
    409: t('That person cannot be the owner. Choose somebody else.'),
  },
  upload: {
    too_large: tooLarge(Number(/at most (\d+) bytes/.exec(message)?.[1])),
    rate_limited: t('You have sent too many files for now.'),
  },
  send: {
    not_allowed: /silenced/.test(message) ? t('You are silenced here.') : t('They do not take messages from you.'),
  },
  join: {
    [status ?? code]: notAdmitted(code), 400: t('This group is full.'),
    429: t('Too many attempts. Wait a few minutes and try again.'),
  },
  invite: { 400: t('This group has too many links. Revoke one first.') },
  add: { 403: t('Somebody you chose is banned from this group, or does not want to be added.') },
})

const refusedByProxy = status =>
  t('A proxy in front of the server has refused that (status {status}). Tell whoever runs this server.', { status })

const wrongPassword = code => code === 'forbidden' ? t('That password is not right.') : undefined

/** The refusal of an invite that comes with a sign-up or a sign-on has no status, so the code decides. */
const notAdmitted = code =>
  ({ limit_exceeded: t('This group is full.'), not_allowed: t('You are banned from this group.') })[code]

function waitFor(milliseconds) {
  const seconds = milliseconds > 60_000 ? 60 * Math.ceil(milliseconds / 60_000) : Math.ceil(milliseconds / 1000) || 1
  return t('Too many attempts. Time to wait: {time}', { time: duration(seconds) })
}

/** Says that a file is too large, and what the limit is if that is known. */
export const tooLarge = limit =>
  limit ? t('That file is too large. The limit is {size}.', { size: fileSize(limit) }) : t('That file is too large.')

/** The server states all its rules for names and passwords, in words for programmers. */
function brokenRule(detail = '') {
  if (detail.startsWith('username')) {
    return t('That username will not work. Use letters of one alphabet and digits, without emoji or a colon.')
  }
  const [, shortest] = /at least (\d+)/.exec(detail) ?? []
  return shortest ? t('Choose a password of at least {count} characters.', { count: Number(shortest) })
    : t('That password is too long.')
}

/** The API and the browser write for programmers. Only the page and an application's hook write for the user. */
function lastResort({ name, code, status, message, retryable }) {
  if (message && (code === 'rejected' || (!code && name === 'Error'))) return message
  if (code === 'limit_exceeded') return t('That would exceed a limit of this server.')
  if (status === 400 || code === 'invalid_field') return t('That was not accepted. Check what you entered.')
  if (status === 403) return sentences().forbidden
  if (status === 404) return sentences().unknown_conversation
  return retryable ? sentences().unavailable : t('That did not work.')
}

/** What went wrong, for people. */
export function explain(error, doing) {
  if (error.code === 'not_allowed' && /group is closed/.test(error.message)) return t('This group is closed.')
  // Every refusal of a node has a code of its own, so one that is named after its status comes from a proxy.
  const [, status] = /^http_(4\d\d)$/.exec(error.code) ?? []
  if (status) return sentences()[error.code] ?? refusedByProxy(status)
  return refusals(error)[doing]?.[error.status ?? error.code] ?? sentences()[error.code]
    ?? (error.code ? refusals(error)[doing]?.other : null) ?? lastResort(error)
}

/** Waits for what the user asked for, and says so where it fails. Gives undefined then. */
export async function attempt(promise, doing) {
  try {
    return await promise
  } catch (error) {
    note(explain(error, doing))
  }
}
