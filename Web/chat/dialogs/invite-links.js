import { ask } from '../ask.js'
import { element } from '../dom.js'
import { attempt } from '../errors.js'
import { linkBox } from '../groups/link-box.js'
import { locale, t } from '../language.js'
import { roost } from '../roost.js'
import { when } from '../text/time.js'
import { durations, form, openDialog, select } from './dialog.js'

/** @typedef {import('/client.js').Invite} Invite */

const DAY = 86_400

/**
 * Makes, lists and revokes the invite links of a group.
 * @param {import('/client.js').Chat} chat which need not stay open
 */
export function show({ invites, conversation }) {
  const counts = Object.fromEntries([1, 10, 100].map(count => [count, count.toLocaleString(locale)]))
  const expiry = select(t('Valid for'), durations(t('No limit'), [3600, DAY, 7 * DAY, 30 * DAY]), 7 * DAY)
  const uses = select(t('Number of people'), { 0: t('No limit'), ...counts }, 0)
  const created = element('div', { tabIndex: -1 })
  const heading = element('h3', { hidden: true }, t('Links'))
  const list = element('ul')
  let createdId = ''
  attempt(invites.list().then(all => all.reverse().forEach(invite => list.append(row(invite)))))
  openDialog(t('Invite to {chat}', { chat: conversation.title }),
    form({ className: 'limits' }, [expiry, uses], t('Create link'), () => attempt(create(), 'invite')),
    created, heading, list)

  async function create() {
    const [expiresIn, maxUses] = [expiry, uses].map(({ control }) => Number(control.value) || undefined)
    const invite = await invites.create({ expiresIn, maxUses })
    createdId = invite.id
    created.replaceChildren(linkBox(`invite=${invite.code}`),
      element('small', {}, t('Pass the link on now. It cannot be shown again.')))
    created.focus()
    list.prepend(row(invite))
  }

  /** @param {Invite} invite */
  function row(invite) {
    heading.hidden = false
    const item = element('li', { className: 'person' },
      element('span', {}, element('strong', {}, usesOf(invite)), element('small', {}, timesOf(invite))),
      element('button', { type: 'button', onclick: () => attempt(revoke(invite.id, item)) }, t('Revoke')))
    return item
  }

  /** @param {string} id @param {HTMLElement} item */
  async function revoke(id, item) {
    if (!await ask(t('Revoke this link? Nobody can join with it any more.'), [t('Revoke')])) return
    await invites.revoke(id).catch(error => error.code === 'unknown_invite' || Promise.reject(error))
    item.remove()
    heading.hidden = !list.firstChild
    if (id === createdId) created.replaceChildren()
  }
}

/** @param {Invite} invite */
const usesOf = ({ uses, maxUses }) =>
  maxUses ? t('Uses: {uses} of {limit}', { uses, limit: maxUses }) : t('Uses: {uses}', { uses })

/** @param {Invite} invite */
const timesOf = ({ createdAt, expiresAt }) => [
  t('Created: {time}', { time: when(createdAt, roost.now()) }),
  expiresAt ? t('Expires: {time}', { time: when(expiresAt, roost.now()) }) : t('Never expires'),
].join(' · ')
