import { element, write } from '../../base/dom.js'
import { attempt } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { currentTeam } from '../../base/team.js'
import { openDialog, option, select } from '../../base/ui/dialog.js'
import { inviteLinks } from '../../conversation/groups/invite-links.js'
import { groupsToOffer } from './groups.js'
import { openProviderLabel } from './sign-on.js'

/** @typedef {import('/client.js').Invite & Partial<import('/client.js').TeamInvite>} AnyInvite */

export const styles = 'features/team/team.css'

const KINDS = { member: t('Colleagues'), guest: t('Guests'), group: t('People who have an account') }
/** @type {Record<string, string>} */
const HINTS = {
  member: t('The link can create an account. Colleagues find all people and open groups.'),
  guest: t('The link creates a guest account. Guests see only the groups that they are put into.'),
  group: t('The link leads only into this group.'),
}

/** @param {AnyInvite} invite */
const kindOf = ({ conversationIds, guest }) => KINDS[guest ? 'guest' : conversationIds ? 'member' : 'group']

/**
 * Makes, lists and revokes the links that create an account: those into one group, or all.
 * @param {import('/client.js').Chat} [chat] which need not stay open
 */
export async function show(chat) {
  const content = chat ? groupLinks(chat) : await attempt(teamLinks(), 'team')
  const title = t('Invite to {chat}', { chat: chat?.conversation.title ?? currentTeam()?.name ?? '' })
  if (content) openDialog(title, content).classList.add('team')
}

export async function teamLinks() {
  const [{ invites }, groups] = [roost.team, await groupsToOffer()]
  const [kind, hint] = kindField({ member: KINDS.member, guest: KINDS.guest })
  const ticks = [...groups].map(([value, name]) => option(element('bdi', {}, name), { value }))
  const choice = element('fieldset', { hidden: !groups.size }, element('legend', {}, t('Add them to')),
    element('div', { className: 'ticks' }, ...ticks))
  const nameOf = (/** @type {string} */ id) =>
    `\u2068${groups.get(id) ?? roost.conversations().get(id)?.title ?? t('A private group')}\u2069`
  /** @param {AnyInvite} invite */
  const describe = invite => [kindOf(invite), ...(invite.conversationIds ?? []).map(nameOf)].join(' · ')
  return element('div', {}, ...inviteLinks({ ...invites, create(limits) {
    const conversationIds = ticks.filter(({ control }) => control.checked).map(({ control }) => control.value)
    const guest = kind.control.value === 'guest'
    if (guest && !conversationIds.length) throw new Error(t('Choose at least one group for guests.'))
    return invites.create({ ...limits, conversationIds, guest })
  } }, { fields: [kind, hint, choice], describe, doing: 'team' }))
}

/**
 * The group's own links and the team's links into it, as one list.
 * @param {import('/client.js').Chat} chat
 */
function groupLinks(chat) {
  const { invites } = roost.team
  // A private group may be for a customer, who must not become a colleague by an oversight.
  const [kind, hint] = kindField(KINDS, chat.conversation.visibility === 'open' ? 'member' : 'guest')
  return element('div', {}, ...inviteLinks({
    create: limits => kind.control.value === 'group' ? chat.invites.create(limits)
      : invites.create({ ...limits, conversationIds: [chat.id], guest: kind.control.value === 'guest' }),
    async list() {
      const [own, all] = await Promise.all([chat.invites.list(), invites.list()])
      return [...own, ...all.filter(({ conversationIds }) => conversationIds.includes(chat.id))]
    },
    revoke: (id, invite) => ('guest' in invite ? invites : chat.invites).revoke(id),
  }, { fields: [kind, hint], describe: kindOf, doing: 'team' }))
}

/** @param {Record<string, string>} kinds */
function kindField(kinds, chosen = 'member') {
  const text = element('span')
  const warning = element('span', { className: 'warning' })
  const field = select(t('Link for'), kinds, chosen, draw)
  draw()
  signOnWarning().then(sentence => write(warning, sentence)).then(draw)
  return [field, element('small', { role: 'status' }, text, warning)]

  function draw() {
    write(text, HINTS[field.control.value])
    warning.hidden = field.control.value !== 'guest' || !warning.textContent
  }
}

/** Says that a guest can get around their link, or is empty if they cannot. */
async function signOnWarning() {
  const name = await openProviderLabel()
  if (!name) return ''
  return t('A guest who first signs in with {name} without this link becomes a colleague, unless “{setting}” is on.',
    { name, setting: t('Single sign-on needs an invite') })
}
