import '../people/people-picker.js'
import { arrange, element, icon, layer, write } from '../../base/dom.js'
import { attempt } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { show as showDialog } from '../../base/on-demand.js'
import { roost } from '../../base/roost.js'
import { routeOf } from '../../base/route.js'
import { richText } from '../../base/text/rich-text.js'
import { handleOf, howMany, nameOf } from '../../base/text/summary.js'
import { ask } from '../../base/ui/ask.js'
import { byName, durations, field, form, openPanel, section, select, wideButton } from '../../base/ui/dialog.js'
import { openMenu, placeOf } from '../../base/ui/menu.js'
import { note } from '../../base/ui/notes.js'
import { photoButton } from '../attachments/photo-button.js'
import { deletion } from '../groups/deletion.js'
import { descriptionField } from '../groups/description.js'
import { closing, restrictions, rules } from '../groups/rules.js'
import { personRow, writeName } from '../people/people.js'
import { hasLevel, manages, mayAddTo, mayRestrict } from '../rights.js'
import { groupSections, groupTiles } from '../slots.js'
import { unsentWarning } from '../unsent-warning.js'
import { GroupLevel } from './notification-level.js'

const DAY = 86_400
/** The members of a larger group are loaded only once, however many come and go while the dialog is open. */
const MAX_RELOADED = 5000

const ROLES = { owner: t('Owner'), admin: t('Admin'), member: '' }

/** Who belongs to a conversation, what it is called, and how to leave it. */
export function show(chat, isAdding = false) {
  const { id, type, title, role, closed } = chat.conversation
  if (type === 'self' || type === 'direct') return showPerson(chat)
  const restricted = section(t('Banned and silenced'), () => restrictions(chat))
  // Its list is loaded anew when it is unfolded.
  const restrict = member =>
    showDialog('conversation/groups/restrict.js', chat, member).then(() => { restricted.open = false })
  const description = element('div', { className: 'description', dir: 'auto' })
  /** @type {string | null} */
  let described = null
  const count = element('h3')
  const members = element('ul', { ariaLabel: t('Members') })
  const picker = document.createElement('roost-people')
  const avatar = element('roost-avatar')
  const adding = addPeople(chat, picker)
  const mute = wideButton('muted', '', () => attempt(roost.conversations().mute(id, !chat.conversation.muted)))
  mute.hidden = Boolean(chat.isBrowsed)
  const facts = element('small')
  const dialog = openPanel(id, title,
    element('div', { className: 'invitation' }, avatar, description, facts),
    element('div', { className: 'tiles' }, mute, ...ways(chat)),
    hasLevel(chat.conversation) ? section(t('Notifications'), () => new GroupLevel(id)) : '',
    ...mayAddTo(chat.conversation)
      ? [wideButton('link', t('Invite with a link'), () =>
        showDialog('conversation/groups/invite-links.js', chat)), adding] : [],
    ...manages(chat.conversation) ? [
      section(t('Group settings'), () => element('div', {}, closed ? '' : editor(chat),
        role ? rules(chat) : '', role && !closed ? disappearing(chat) : '', closing(chat, () => dialog.close()))),
      ...groupSections.map(({ title, module }) => section(title(), () => showDialog(module, chat))), restricted,
    ] : [],
    count, members,
    element('button', { type: 'button', className: 'danger', hidden: !role, onclick: () => leave(chat) },
      t('Leave group')),
    role === 'owner' ? section(t('Delete group'), () => deletion(chat)) : '')
  adding.open = isAdding
  if (isAdding) picker.querySelector('input').focus()
  const draw = () => {
    avatar.show(chat.conversation)
    write(facts, factsOf(chat.conversation))
    write(mute.lastChild, chat.conversation.muted ? t('Unmute') : t('Mute'))
    write(dialog.querySelector('h2'), chat.conversation.title)
    if (described !== chat.conversation.description) {
      described = chat.conversation.description
      description.replaceChildren(described ? richText(described) : '')
    }
    write(count, howMany(chat.conversation.memberCount))
    const before = members.children.length
    drawMembers(members, chat, restrict)
    if (members.children.length !== before) picker.refresh()
    loadAll()
  }
  // The chat forgets all but the first hundred members whenever their number changes.
  let isLoading = false
  let loadedCount = 0
  const loadAll = async () => {
    const { memberCount } = chat.conversation
    if (isLoading || memberCount === loadedCount || memberCount <= chat.members.length) return
    if (loadedCount > MAX_RELOADED) return
    isLoading = true
    loadedCount = memberCount
    await attempt(chat.loadMembers())
    isLoading = false
  }
  dialog.addEventListener('close', chat.subscribe(draw))
}

function showPerson(chat) {
  const { peer, role } = chat.conversation
  // Without a role there is no conversation yet, and nothing to set.
  const more = role && !roost.me.guest ? [disappearing(chat)] : []
  showDialog('conversation/dialogs/person.js', (peer ?? roost.me).id, { chatId: chat.id, more })
}

/** What members should know before they write. */
const factsOf = ({ visibility, history }) => [
  visibility === 'open' ? t('Anybody can find and join this group') : t('This group is private'),
  history === 'all' ? t('New members see earlier messages') : t('New members do not see earlier messages'),
].join(' · ')

/** The ways to find something in a chat. */
function ways(chat) {
  const route = routeOf()
  const search = () => {
    route.go(route.open)
    layer().dispatchEvent(new CustomEvent('search-in', { bubbles: true, detail: chat.conversation }))
  }
  return [
    ...route.isFixed ? [] : [wideButton('search', t('Search'), search)],
    wideButton('camera', t('Media'), () => showDialog('conversation/dialogs/selection.js', chat, 'withFiles')),
    ...groupTiles.map(tileOf => wideButton(...tileOf(chat))),
  ]
}

/** Only what was edited is saved, so that it does not undo what another admin has changed meanwhile. */
function editor(chat) {
  const photo = photoButton(() => chat.conversation, avatar => chat.setAvatar(avatar))
  const name = field(t('Name'), { name: 'name', value: chat.conversation.title, required: true, maxLength: 256 })
  let saved = { name: chat.conversation.title, description: chat.conversation.description ?? '' }
  const save = async values => {
    if (values.name !== saved.name) await chat.rename(values.name.trim())
    if (values.description !== saved.description) await chat.setDescription(values.description)
    saved = values
    note(t('Saved'))
    return true
  }
  const fields = [element('div', { className: 'line' }, photo, name), descriptionField(saved.description)]
  return form({ className: 'editor' }, fields, t('Save'), values => attempt(save(values)))
}

function disappearing(chat) {
  // Other apps offer other times.
  const { ttl } = chat.conversation
  const choices = durations(t('Off'), [DAY, 7 * DAY, 90 * DAY, ttl ?? DAY])
  const change = seconds => attempt(chat.setTtl(Number(seconds) || null))
  return select(t('Disappearing messages'), choices, ttl ?? 0, change)
}

/** A click adds at once, so that there is no choice which closing the dialog could drop. */
function addPeople(chat, picker) {
  picker.group = chat
  picker.pick = async person => {
    if (!await attempt(chat.addPeople([person.id]).then(() => true), 'add')) return
    note(t('You added {names}', { names: person.name }))
    picker.reset()
  }
  return element('details', {}, element('summary', {}, t('Add people')), picker)
}

/** Draws the owner, the admins and the others, each by name. A row that moves keeps the focus. */
function drawMembers(list, chat, restrict) {
  const focused = list.querySelector(':focus')
  const rank = ({ role }) => Object.keys(ROLES).indexOf(role)
  const members = chat.members.toSorted((one, other) => rank(one) - rank(other) || byName(one, other))
  arrange(list, members, member => memberRow(chat, member, restrict), (row, member) => drawMember(chat, row, member))
  if (!focused?.matches(':focus')) focused?.focus()
}

/** Its parts stay while the member changes, as with each receipt. New ones would lose the focus, or a click. */
function memberRow(chat, first, restrict) {
  const onclick = event => manage(chat, row.member, restrict, placeOf(event))
  const row = personRow(first, '', element('button', { type: 'button', className: 'icon', onclick },
    icon('more', first.name)))
  return row
}

function drawMember(chat, row, member) {
  const [avatar, { children: [name, about] }, button] = row.children
  button.hidden = !manages(chat.conversation) || member.id === roost.me.id || member.role === 'owner'
  if (row.member === member) return
  row.member = member
  avatar.show(member)
  writeName(name, nameOf({ ...member, guest: false }), member)
  write(about, [handleOf(member), ROLES[member.role]].filter(Boolean).join(' · '))
  button.firstChild.setAttribute('aria-label', t('Manage {name}', { name: member.name }))
}

function manage(chat, member, restrict, place) {
  const [change, role] = member.role === 'admin' ? [t('Dismiss as admin'), 'member'] : [t('Make admin'), 'admin']
  openMenu(member.name, [
    !member.guest && ['person', change, () => attempt(chat.setRole(member.id, role))],
    ['remove', t('Remove from the group'), () => remove(chat, member)],
    mayRestrict(chat.conversation, member) && ['block', t('Silence or ban'), () => restrict(member)],
  ], place)
}

async function remove(chat, { id, name }) {
  const question = t('Remove {name} from {chat}?', { name, chat: chat.conversation.title })
  if (await ask(question, [t('Remove')])) await attempt(chat.removePerson(id))
}

async function leave(chat) {
  const question = t('Leave {chat}?', { chat: chat.conversation.title })
  if (!await ask(question, [t('Leave')], unsentWarning(chat.conversation))) return
  if (!await attempt(chat.leave().then(() => true))) return
  const route = routeOf()
  route.go(route.isFixed ? route.open : null)
}
