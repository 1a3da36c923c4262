import { element } from '../../base/dom.js'
import { attempt } from '../../base/errors.js'
import { locale, t } from '../../base/language.js'
import { show as showDialog } from '../../base/on-demand.js'
import { roost } from '../../base/roost.js'
import { when } from '../../base/text/time.js'
import { ask } from '../../base/ui/ask.js'
import { durations, form, openDialog, select } from '../../base/ui/dialog.js'
import { signUpDialog } from '../slots.js'
import { linkBox } from './link-box.js'
import { isClosedToNewcomers, offersSignUp, whoInvitesNewcomers } from './sign-up-offer.js'

/** @typedef {import('/client.js').Invite} Invite */

const DAY = 86_400

/**
 * Makes, lists and revokes the invite links of a group.
 * @param {import('/client.js').Chat} chat which need not stay open
 */
export async function show(chat) {
  const [maySignUp, isClosed] = await Promise.all([offersSignUp(), isClosedToNewcomers()])
  if (maySignUp) return void await showDialog(signUpDialog.module, chat)
  openDialog(t('Invite to {chat}', { chat: chat.conversation.title }),
    isClosed ? whoInvitesNewcomers() : '', ...inviteLinks(chat.invites))
}

/**
 * The form for a new link, and the list of those that still work.
 * @param {Omit<import('/client.js').Invites, 'revoke'> & { revoke(id: string, invite: Invite): Promise<void> }} invites
 * @param {{ fields?: Node[], describe?(invite: Invite): string, doing?: string }} more @returns {Node[]}
 */
export function inviteLinks(invites, { fields = [], describe, doing = 'invite' } = {}) {
  const counts = Object.fromEntries([1, 10, 100].map(count => [count, count.toLocaleString(locale)]))
  const expiry = select(t('Valid for'), durations(t('No limit'), [3600, DAY, 7 * DAY, 30 * DAY]), 7 * DAY)
  const uses = select(t('Number of people'), { 0: t('No limit'), ...counts }, 0)
  const created = element('div', { tabIndex: -1 })
  const heading = element('h3', { hidden: true }, t('Links'))
  const list = element('ul')
  let createdId = ''
  attempt(load(), doing)
  return [
    form({ className: 'limits' }, [...fields, expiry, uses], t('Create link'), () => attempt(create(), doing)),
    created, heading, list,
  ]

  async function load() {
    const earlier = (await invites.list()).filter(({ id }) => id !== createdId)
    list.append(...earlier.sort((one, other) => one.createdAt - other.createdAt).reverse().map(row))
  }

  async function create() {
    const [expiresIn, maxUses] = [expiry, uses].map(({ control }) => Number(control.value) || undefined)
    const invite = await invites.create({ expiresIn, maxUses })
    createdId = invite.id
    created.replaceChildren(linkBox(`invite=${invite.code}`, !('guest' in invite)),
      element('small', {}, t('Pass the link on now. It cannot be shown again.')))
    created.focus()
    list.prepend(row(invite))
  }

  /** @param {Invite} invite */
  function row(invite) {
    heading.hidden = false
    const item = element('li', { className: 'person' },
      element('span', {}, describe ? element('strong', {}, describe(invite)) : '',
        element(describe ? 'small' : 'strong', {}, usesOf(invite)), element('small', {}, timesOf(invite))),
      element('button', { type: 'button', onclick: () => attempt(revoke(invite, item), doing) }, t('Revoke')))
    return item
  }

  /** @param {Invite} invite @param {HTMLElement} item */
  async function revoke(invite, item) {
    if (!await ask(t('Revoke this link? Nobody can join with it any more.'), [t('Revoke')])) return
    await invites.revoke(invite.id, invite).catch(error => error.code === 'unknown_invite' || Promise.reject(error))
    item.remove()
    heading.hidden = !list.firstChild
    if (invite.id === createdId) created.replaceChildren()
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
