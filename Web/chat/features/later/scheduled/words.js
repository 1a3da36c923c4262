import { explain } from '../../../base/errors.js'
import { locale, t } from '../../../base/language.js'

/**
 * Returns a time with its weekday and date, and with its year unless that is the current one.
 * @param {number} at @param {number} now
 */
export function dueTime(at, now) {
  const year = new Date(at).getFullYear() === new Date(now).getFullYear() ? undefined : 'numeric'
  return new Date(at)
    .toLocaleString(locale, { weekday: 'short', day: 'numeric', month: 'short', year, hour: 'numeric', minute: '2-digit' })
}

/** @returns {Record<string, string | undefined>} */
const reasons = () => ({
  already_sent: t('It has already been sent.'),
  silenced: t('You are silenced here.'),
  group_closed: t('This group is closed.'),
  blocked: t('You have blocked this person.'),
  unknown_user: t('This account has been deleted.'),
  unknown_message: t('The message that it answers is not there any more.'),
  account_disabled: t('Your account was disabled at that time.'),
  overdue: t('The server was restored from a backup. Check whether it has already been sent.'),
})

/**
 * Says why a message was not sent when it was due.
 * @param {{ code: string }} error
 */
export const whyFailed = ({ code }) => reasons()[code] ?? explain({ code })

/**
 * Says why a message could not be scheduled, changed or deleted.
 * @param {import('/client.js').RoostError} error
 */
export const whyRefused = error => error.code === 'limit_exceeded'
  ? t('There are too many. Remove one first.')
  : reasons()[error.code] ?? explain(error)
