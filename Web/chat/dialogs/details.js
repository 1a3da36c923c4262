import './people-picker.js'
import { ask } from '../ask.js'
import { arrange, element, icon, write } from '../dom.js'
import { attempt } from '../errors.js'
import { t } from '../language.js'
import { openMenu, placeOf } from '../menu.js'
import { roost } from '../roost.js'
import { routeOf } from '../route.js'
import { duration, handleOf, howMany } from '../text/summary.js'
import { lastSeen } from '../text/time.js'
import { aboutPerson, field, form, openDialog, personRow, select } from './dialog.js'

const DAY = 86_400

const ROLES = { owner: t('Owner'), admin: t('Admin'), member: '' }

/** Who belongs to a conversation, what it is called, and how to leave it. */
export function show(chat) {
  const { type, title, role } = chat.conversation
  if (type === 'self' || type === 'direct') return showPerson(chat)
  const leads = role === 'owner' || role === 'admin'
  const count = element('h3')
  const members = element('ul', { ariaLabel: t('Members') })
  const dialog = openDialog(title,
    ...(leads ? [rename(chat), disappearing(chat), addPeople(chat)] : []),
    count, members,
    element('button', { type: 'button', className: 'danger', hidden: !role, onclick: () => leave(chat) },
      t('Leave group')))
  const draw = () => {
    write(dialog.querySelector('h2'), chat.conversation.title)
    write(count, howMany(chat.conversation.memberCount))
    arrange(members, chat.members, () => element('li', { className: 'person' }), (row, member) => {
      if (row.member !== member) row.replaceChildren(...aboutMember(chat, member, leads))
      row.member = member
    })
  }
  dialog.addEventListener('close', chat.subscribe(draw))
  if (chat.conversation.memberCount > chat.members.length) attempt(chat.loadMembers())
}

function showPerson(chat) {
  const { peer, title, role } = chat.conversation
  // Without a role there is no conversation yet, and nothing to set.
  const dialog = openDialog(title, onePerson(peer ?? roost.me), ...(role ? [disappearing(chat)] : []))
  if (!role) return
  dialog.addEventListener('close', chat.on('change', () => {
    write(dialog.querySelector('h2'), chat.conversation.title)
    dialog.querySelector('ul').replaceWith(onePerson(chat.conversation.peer ?? roost.me))
  }))
}

function onePerson(person) {
  const seen = person.online ? t('online') : person.lastSeen ? lastSeen(person.lastSeen, roost.now()) : ''
  return element('ul', {}, personRow(person, [handleOf(person), seen].filter(Boolean).join(' · ')))
}

function rename(chat) {
  const name = field(t('Name'), { name: 'name', value: chat.conversation.title, required: true, maxLength: 256 })
  return form({ className: 'line' }, [name], t('Save'), values => attempt(chat.rename(values.name.trim())))
}

function disappearing(chat) {
  // Other apps offer other times.
  const { ttl } = chat.conversation
  const times = [DAY, 7 * DAY, 90 * DAY, ttl ?? DAY].map(seconds => [seconds, duration(seconds)])
  const choices = { 0: t('Off'), ...Object.fromEntries(times) }
  const change = seconds => attempt(chat.setTtl(Number(seconds) || null))
  return select(t('Disappearing messages'), choices, ttl ?? 0, change)
}

function addPeople(chat) {
  const picker = document.createElement('roost-people')
  const section = element('details', {}, element('summary', {}, t('Add people')))
  section.append(form({}, [picker], t('Add to the group'), async () => {
    const done = await attempt(chat.addPeople([...picker.chosen.keys()]).then(() => true))
    if (done) section.replaceWith(addPeople(chat))
  }))
  return section
}

function aboutMember(chat, member, leads) {
  const about = [handleOf(member), ROLES[member.role]].filter(Boolean).join(' · ')
  if (!leads || member.id === roost.me.id || member.role === 'owner') return aboutPerson(member, about)
  const [change, role] = member.role === 'admin' ? [t('Dismiss as admin'), 'member'] : [t('Make admin'), 'admin']
  const onclick = event => openMenu(member.name, [
    ['person', change, () => attempt(chat.setRole(member.id, role))],
    ['remove', t('Remove from the group'), () => remove(chat, member)],
  ], placeOf(event))
  return aboutPerson(member, about, element('button', { type: 'button', className: 'icon', onclick },
    icon('more', t('Manage {name}', { name: member.name }))))
}

async function remove(chat, { id, name }) {
  const question = t('Remove {name} from {chat}?', { name, chat: chat.conversation.title })
  if (await ask(question, [t('Remove')])) await attempt(chat.removePerson(id))
}

async function leave(chat) {
  if (!await ask(t('Leave {chat}?', { chat: chat.conversation.title }), [t('Leave')])) return
  if (!await attempt(chat.leave().then(() => true))) return
  const route = routeOf()
  route.go(route.isFixed ? route.open : null)
}
