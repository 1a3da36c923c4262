import { element } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { ask } from '../../base/ui/ask.js'
import { draftKeys, loadDrafts } from '../../conversation/drafts.js'
import { TABS } from '../../conversation/forget-account.js'

/** A tab that has not answered by then may be frozen, with anything in it. */
const PATIENCE_MS = 2000
/** Over plain HTTP there are no locks to count the tabs, so answers are collected for this long. */
const COLLECT_MS = 300

/**
 * Resolves to whether the user's data may be removed from this browser. It asks if anything is unsent.
 * @param {string} action the label of the button that goes on
 */
export async function mayDropUnsent(action) {
  const [isUnfinished] = await Promise.all([askTabs(), loadDrafts()])
  const { pending, failed } = roost
  const drafts = draftKeys().length
  const lines = [
    pending && t('Waiting to be sent: {count}', { count: pending }),
    failed && t('Could not be sent: {count}', { count: failed }),
    drafts && t('Drafts: {count}', { count: drafts }),
    isUnfinished && t('Something may be unfinished in this or another tab'),
  ].filter(Boolean)
  const list = element('ul', {}, ...lines.map(line => element('li', {}, line)))
  return !lines.length || Boolean(await ask(t('This deletes what you have not sent yet.'), [action], list))
}

/**
 * Asks each tab of the built-in chat, this one included. `follow.js` answers.
 * @returns {Promise<boolean>} whether one has something only in its memory, or does not answer
 */
async function askTabs() {
  const locks = await navigator.locks?.query().catch(() => undefined)
  let missing = locks?.held?.filter(({ name }) => name === TABS).length ?? Infinity
  if (!missing) return false
  const channel = new BroadcastChannel(TABS)
  const question = String(Math.random())
  return new Promise(resolve => {
    channel.onmessage = ({ data: { to, isUnfinished } }) => {
      if (to === question && (isUnfinished || --missing <= 0)) resolve(isUnfinished)
    }
    channel.postMessage({ question })
    setTimeout(resolve, locks ? PATIENCE_MS : COLLECT_MS, Boolean(locks))
  }).finally(() => channel.close())
}
