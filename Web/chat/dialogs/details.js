import './people-picker.js'
import { ask } from '../ask.js'
import { arrange, element, write } from '../dom.js'
import { attempt } from '../errors.js'
import { openMenu, placeOf } from '../menu.js'
import { roost } from '../roost.js'
import { go } from '../route.js'
import { duration, howMany } from '../text/summary.js'
import { lastSeen } from '../text/time.js'
import { aboutPerson, field, form, openDialog, personRow, select } from './dialog.js'

const DAY = 86_400

const ROLES = { owner: 'Owner', admin: 'Admin', member: '' }

/** Who belongs to a conversation, what it is called, and how to leave it. */
export function show(chat) {
  const { type, title, role } = chat.conversation
  if (type === 'self' || type === 'direct') return showPerson(chat)
  const leads = role === 'owner' || role === 'admin'
  const count = element('h3')
  const members = element('ul', { ariaLabel: 'Members' })
  const dialog = openDialog(title,
    ...(leads ? [rename(chat), disappearing(chat), addPeople(chat)] : []),
    count, members,
    element('button', { type: 'button', className: 'danger', hidden: !role, onclick: () => leave(chat) },
      'Leave group'))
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
  const seen = person.online ? 'online' : person.lastSeen ? lastSeen(person.lastSeen, roost.now()) : ''
  return element('ul', {}, personRow(person, [`@${person.username}`, seen].filter(Boolean).join(' · ')))
}

function rename(chat) {
  const name = field('Name', { name: 'name', value: chat.conversation.title, required: true, maxLength: 256 })
  return form({ className: 'line' }, [name], 'Save', values => attempt(chat.rename(values.name.trim())))
}

function disappearing(chat) {
  const choices = { 0: 'Never', [DAY]: 'After a day', [7 * DAY]: 'After a week', [90 * DAY]: 'After 90 days' }
  // Other apps offer other times.
  const { ttl } = chat.conversation
  if (ttl) choices[ttl] ??= `After ${duration(ttl)}`
  const change = seconds => attempt(chat.setTtl(Number(seconds) || null))
  return select('New messages disappear', choices, ttl ?? 0, change)
}

function addPeople(chat) {
  const picker = document.createElement('roost-people')
  const section = element('details', {}, element('summary', {}, 'Add people'))
  section.append(form({}, [picker], 'Add to the group', async () => {
    const done = await attempt(chat.addPeople([...picker.chosen.keys()]).then(() => true))
    if (done) section.replaceWith(addPeople(chat))
  }))
  return section
}

function aboutMember(chat, member, leads) {
  const about = [`@${member.username}`, ROLES[member.role]].filter(Boolean).join(' · ')
  if (!leads || member.id === roost.me.id || member.role === 'owner') return aboutPerson(member, about)
  const [change, role] = member.role === 'admin' ? ['Make an ordinary member', 'member'] : ['Make an admin', 'admin']
  const menu = event => openMenu(member.name, [
    [change, () => attempt(chat.setRole(member.id, role))],
    ['Remove from the group', () => attempt(chat.removePerson(member.id))],
  ], placeOf(event))
  return aboutPerson(member, about,
    element('button', { type: 'button', ariaLabel: `Manage ${member.name}`, onclick: menu }, 'Manage'))
}

async function leave(chat) {
  if (!await ask(`Leave ${chat.conversation.title}?`, ['Leave'])) return
  if (!await attempt(chat.leave().then(() => true))) return
  go(null)
}
