import { t } from '../../base/language.js'
import { onDevice } from '../../base/storage.js'
import { draftKeys, loadDrafts } from '../../conversation/drafts.js'
import { OWNER_NAME, WAITING } from '../../conversation/forget-account.js'

/**
 * Resolves to the username of a former user whose drafts or unsent messages a sign-in would delete, or else to null.
 * @param {string} [username] of whoever is about to sign in, if that is known
 */
export async function whoWouldLose(username) {
  const former = onDevice.getItem(OWNER_NAME)
  if (!former || former.toLowerCase() === username?.toLowerCase()) return null
  await loadDrafts()
  return onDevice.getItem(WAITING) || draftKeys().length ? former : null
}

/** @param {string} name */
export const warningFor = name =>
  t('{name} has drafts or unsent messages here. They are deleted if somebody else signs in.', { name })
