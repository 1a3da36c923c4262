import { listen } from '../../base/dom.js'
import { attempt, tooLarge } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { load } from '../../base/on-demand.js'
import { roost } from '../../base/roost.js'
import { EVERYBODY, MAX_MENTIONS, allNamedIn, mentionsIn, withQuoted } from '../../base/text/mentions.js'
import { ask } from '../../base/ui/ask.js'
import { note } from '../../base/ui/notes.js'
import { forSending } from '../attachments/photo.js'
import { afterSending, messageParts } from '../slots.js'
import { UnstartedChat } from '../unstarted-chat.js'
import { withOutsiders } from './outsiders.js'

/**
 * @typedef {import('../slots.js').Chat} Chat
 * @typedef {import('/client.js').Message} Message
 * @typedef {import('../gone.js').Reference & { senderId?: string }} Quoted
 * @typedef {{ text: string, replyTo: Quoted | null, files: File[], asFiles?: boolean } & Record<string, any>} Draft
 *   Extensions may keep properties of their own in it.
 */

/** In a larger conversation only the first members, and those who have written lately, can be mentioned. */
const MAX_MEMBERS = 5000
/** A message takes no more, so the others go in further messages. */
export const MAX_FILES = 10
const EMOJI_PATIENCE_MS = 2000
/** A message waits this long for the list of members, which is enough to get it from a second node. */
export const MEMBERS_PATIENCE_MS = 5000

/** @type {WeakMap<Chat, Promise<unknown>>} */
const loading = new WeakMap()
/** @type {Promise<unknown>} Messages leave in the order they were written, however long a photo takes. */
let queue = Promise.resolve()

/**
 * Whom one can mention, as far as they are known.
 * @param {Chat} chat @returns {import('../../base/text/mentions.js').Named[]}
 */
export function peopleIn({ conversation: { type, memberCount }, members, messages }) {
  const writers = members.length < memberCount ? messages.map(({ sender }) => sender) : []
  const people = new Map([...members, ...writers].map(person => [person.id, person]))
  return [...people.values(), ...(type === 'direct' || type === 'self' ? [] : [EVERYBODY])]
}

/**
 * A chat may know only some of its members. Loads the others if a text may mention one of them. True if it did.
 * @param {Chat} chat @param {string} text @param {number} [patienceMs]
 */
export async function learnPeople(chat, text, patienceMs) {
  const { memberCount } = chat.conversation
  if (!/[@＠]/.test(text) || !(chat.members.length < memberCount && memberCount <= MAX_MEMBERS)) return false
  if (!loading.has(chat)) loading.set(chat, chat.loadMembers().catch(() => {}).finally(() => loading.delete(chat)))
  const timeout = new Promise(resolve => patienceMs && setTimeout(resolve, patienceMs))
  const isLoaded = Boolean(await Promise.race([loading.get(chat), timeout]))
  if (!isLoaded && /(^|\s)[@＠]/.test(text)) {
    note(t('Without a connection, you can mention only the people who are suggested.'))
  }
  return isLoaded
}

/**
 * Returns everybody whom a text may name, in the chat and outside it. If it names too many, the user is told.
 * @param {Chat} chat @param {string} text
 */
export async function peopleFor(chat, text) {
  await learnPeople(chat, text, MEMBERS_PATIENCE_MS)
  const people = withOutsiders(text, peopleIn(chat))
  if (/[@＠]/.test(text) && allNamedIn(text, people).length > MAX_MENTIONS) {
    note(t('Only the first {count} people are mentioned. Name the others in another message.', { count: MAX_MENTIONS }))
  }
  return people
}

/**
 * The ids of those whom a new message mentions: by their names, and by quoting them.
 * @param {Chat} chat @param {string} text @param {Quoted | null} replyTo
 */
export async function mentionsFor(chat, text, replyTo) {
  // A draft that version 1.4 has stored does not name the sender.
  const quotedId = replyTo?.senderId ?? chat.messages.find(({ id }) => id === replyTo?.id)?.sender.id
  return withQuoted(mentionsIn(text, await peopleFor(chat, text)), quotedId, roost.me?.id)
}

/**
 * Until the client library has stored a text, a reload would lose it. So the browser asks first, and an update waits.
 * @template Result @param {Promise<Result>} work
 */
export const withoutReload = work =>
  work.finally(listen(window, 'beforeunload', (/** @type {Event} */ event) => roost.me && event.preventDefault()))

/**
 * Whether the server would refuse a file for its size. If so, the user is told.
 * @param {{ name: string, size: number }} file
 */
export function refusesSize({ name, size }) {
  const limit = roost.me?.maxFileBytes ?? Infinity
  if (size > limit) note(limit ? `\u2068${name}\u2069: ${tooLarge(limit)}` : t('This server takes no files.'))
  return size > limit
}

/**
 * Hands a draft to the client library. False if it has not got that far; a later refusal stands at the message itself.
 * @param {Chat | UnstartedChat} chat @param {Draft} draft @returns {Promise<boolean>}
 */
export function send(chat, draft) {
  const sent = queue.then(() => attempt(handOver(chat, draft), 'send')).then(Boolean)
  queue = sent
  return withoutReload(sent)
}

/** @param {Chat | UnstartedChat} shown @param {Draft} draft */
async function handOver(shown, draft) {
  const { replyTo, files, asFiles } = draft
  const text = await withEmoji(draft.text)
  const outgoing = await prepareFiles({ files, asFiles })
  if (!outgoing) return false
  /** @type {Chat} */
  const chat = shown instanceof UnstartedChat ? await shown.start() : shown
  const mentions = await mentionsFor(chat, text, replyTo)
  const options = { ...chat.sendOptions?.(draft), original: asFiles }
  const parts = Object.fromEntries(messageParts.map(({ name }) => [name, draft[name]]))
  // A caption stands below its files, so it goes with the last of them.
  while (outgoing.length > MAX_FILES) chat.send({ ...options, files: outgoing.splice(0, MAX_FILES) })
  const sent = chat.send({
    ...options, ...parts, text, files: outgoing, mentions,
    replyTo: /** @type {Message | null} */ (replyTo) ?? undefined,
  })
  const finished = Promise.allSettled(afterSending.map(run => run(chat, { ...draft, text }, sent)))
  if (chat !== shown) finished.then(() => chat.close())
  return true
}

/**
 * Returns the files as they are sent, or null if one is too large or the user decides against it.
 * @param {Pick<Draft, 'files' | 'asFiles'>} draft
 */
export async function prepareFiles({ files, asFiles }) {
  const prepared = asFiles ? files : await Promise.all(files.map(forSending))
  const outgoing = files.map((file, index) => prepared[index] ?? file)
  if (outgoing.some(refusesSize)) return null
  const unread = files.filter((_, index) => !prepared[index]).map(({ name }) => name).join(', ')
  const warning = t('This browser cannot read {file}, so it cannot remove details such as where the photo was taken.', {
    file: unread,
  })
  if (unread && !await ask(warning, [t('Send the original')])) return null
  return outgoing
}

/**
 * Replaces the codes that were pasted, or typed faster than the emoji could load.
 * @param {string} text @returns {Promise<string>}
 */
export const withEmoji = text => !/(^|\s):[\w+-]+:/.test(text) ? Promise.resolve(text) : Promise.race([
  load('conversation/composer/emoji-completion.js')
    .then((/** @type {any} */ module) => module.withEmoji(text)).catch(() => text),
  new Promise(resolve => setTimeout(resolve, EMOJI_PATIENCE_MS, text)),
])
