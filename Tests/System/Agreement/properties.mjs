// Which properties of the SDKs are compared. A driver's snapshot has all that its device shows:
//
//   { client, list, followed, chats: { [id]: chat }, threads: { [`${id} ${seq}`]: thread }, people, wrongEvents }
//
// Drivers copy values with all their fields, so a new field is compared unless it is listed here.

import { readdirSync, readFileSync } from 'node:fs'

const OF_THE_DEVICE = 'It describes this device or its connection, and not the account.'
const EXCEPTED = 'The guarantee excepts typing and calls.'
const AT_OPENING = 'It stays where it was when this device opened the chat.'
const NOT_SHOWN = 'It only orders copies, and may rise although nothing that is shown changes.'
const NOT_TOLD = 'No event tells it, so a program loads it. `differences.mjs` compares what it loads.'
const BOOKKEEPING = 'Only `changed` and `with_reply` use it, to apply events in any order.'

/** The properties that are not compared, with the reason. A name matches the end of a path, in which `*` is any key. */
const NOT_COMPARED = {
  javascript: {
    'client.nodes': OF_THE_DEVICE,
    'client.call': EXCEPTED,
    'lastReaction': 'It is the news of a change, which a new device has not got. The reactions themselves are compared.',
    'typing': EXCEPTED,
    'firstUnread': AT_OPENING,
  },
  swift: {
    'client.client': OF_THE_DEVICE,
    'client.device': OF_THE_DEVICE,
    'client.now': OF_THE_DEVICE,
    'client.lastError': OF_THE_DEVICE,
    'client.offlineReason': OF_THE_DEVICE,
    'client.isLean': OF_THE_DEVICE,
    'client.backlog': OF_THE_DEVICE,
    'threads.*.chat': 'It is one of `chats`.',
    'typing': EXCEPTED,
    'firstUnread': AT_OPENING,
    'revision': NOT_SHOWN,
  },
  python: {
    ...Object.fromEntries([
      'unread', 'mentions', 'total_unread', 'priority_unread', 'thread_mentions', 'read_seq', 'last_seq',
      'last_message', 'active_at', 'delivered_to_all', 'read_by_all',
    ].map(name => [`list.*.${name}`, NOT_TOLD])),
    ...Object.fromEntries(['changed_at', 'counted', 'counted_votes', 'replies.counted_to', 'replies.added']
      .map(name => [name, BOOKKEEPING])),
    'revision': NOT_SHOWN,
  },
}

const patternOf = names =>
  new RegExp(`(^|\\.)(${names.map(name => name.replaceAll('.', '\\.').replaceAll('*', '[^.]+')).join('|')})$`)
const patterns =
  Object.fromEntries(Object.entries(NOT_COMPARED).map(([sdk, all]) => [sdk, patternOf(Object.keys(all))]))

export const isCompared = (sdk, path) => !patterns[sdk].test(path)

/** Where a snapshot has the objects of each class that changes by itself. */
const PLACES = {
  javascript: {
    Roost: ['client'], Conversations: ['list'], Threads: ['followed'],
    MessageList: ['chats.*', 'threads.*'], Chat: ['chats.*'], Thread: ['threads.*'],
  },
  swift: { Messenger: ['client'], LiveThreadList: ['followed'], LiveChat: ['chats.*'], LiveThread: ['threads.*'] },
}

const read = path => readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8')

/** The names that `member` finds in each block of the text, by the name of the block's class. */
function membersOf(text, block, member) {
  const classes = {}
  for (const [, name, body] of text.matchAll(block)) {
    (classes[name] ??= []).push(...[...body.matchAll(member)].map(match => match[1]))
  }
  return classes
}

const declarations = read('Clients/JavaScript/client.d.ts')

/** The names of the events that `client.d.ts` declares. */
export const EVENTS_IN_JAVASCRIPT = [...declarations.matchAll(/^ +on\(event: ([^,]+),/gm)]
  .flatMap(match => match[1].match(/\w+/g))

/** The public properties of the classes of `client.d.ts`. All but its error change by themselves. */
export const DECLARED_IN_JAVASCRIPT = membersOf(
  declarations,
  /^(?:export|declare) class (?!RoostError)(\w+).*\{$([^]*?)^\}/gm,
  /^ {2}(?:readonly )?(?!subscribe|getSnapshot)(\w+)\??:/gm,
)

/** The public properties of the Swift SDK's observable classes. */
function declaredInSwift() {
  const folder = 'Clients/Swift/RoostClient'
  const text = readdirSync(new URL(`../../../${folder}`, import.meta.url), { recursive: true })
    .filter(name => name.endsWith('.swift')).map(name => read(`${folder}/${name}`)).join('\n')
  const names = [...text.matchAll(/@Observable\s+public final class (\w+)/g)].map(match => match[1])
  const block = new RegExp(`^(?:public final class|extension) (${names.join('|')})\\b.*\\{$([^]*?)^\\}`, 'gm')
  return membersOf(text, block, /^ {4}(?:@\w+ )?public (?:[\w()]+ )*?(?:var|let) (\w+)/gm)
}

const declared = { javascript: DECLARED_IN_JAVASCRIPT }

/** The public properties that a snapshot lacks although they are not listed. Python's driver checks its own. */
export function missingProperties(sdk, snapshot) {
  if (sdk === 'swift') declared.swift ??= declaredInSwift()
  return Object.entries(declared[sdk] ?? {}).flatMap(([type, names]) => {
    if (!PLACES[sdk][type]) return [`the class ${type} has no place in a snapshot`]
    return PLACES[sdk][type].flatMap(place => {
      const part = snapshot[place.split('.')[0]]
      const object = place.endsWith('*') ? Object.values(part)[0] : part
      return names.filter(name => object && !(name in object) && isCompared(sdk, `${place}.${name}`))
        .map(name => `${type}.${name} is neither compared nor listed in properties.mjs`)
    })
  })
}
