// Gives names to the links between chats: `#ops`, and the address of a group or a message. A node only tells of groups
// that the user may see, and everything else stays as it was written.

import { element } from '../dom.js'
import { t } from '../language.js'
import { roost } from '../roost.js'
import { addressOf, routeOf } from '../route.js'
import { HERE } from '../storage.js'
import { fold } from './names.js'
import { isGroup, titleOf } from './summary.js'

/** @typedef {{ id: string, name: string, memberCount: number }} Group */

/** So many answers of nodes are remembered, each for `REMEMBER_MS`. */
const MAX_REMEMBERED = 500
const REMEMBER_MS = 5 * 60_000
/** At most so many questions are on their way, so that a text full of tags cannot use up the user's requests. */
const MAX_ASKING = 10
const PAUSE_MS = 200

/** @type {Map<string, { answer: Promise<any>, until: number }>} */
const remembered = new Map()
let asking = 0
/** @type {ReturnType<typeof setTimeout> | undefined} */
let typingTimer

/**
 * How a group's name is written behind a #. Whatever would end the tag becomes a hyphen.
 * @param {string} name
 */
export const tagOf = name => name.replace(/[^\p{L}\p{M}\p{N}_]+/gu, '-').replace(/^-|-$/g, '')

/** @param {string} name */
const keyOf = name => fold(tagOf(name))

/**
 * The beginning of a tag with which a text ends, and where its # stands. A number, as in "#1", is none.
 * @param {string} text
 */
export function lastTag(text) {
  const match = /(?<=^|[\s(、。])[#＃](?!\d+$)([\p{L}\p{M}\p{N}_-]{0,64})$/u.exec(text)
  return match && { word: match[1], start: match.index }
}

/**
 * Turns a tag into a link, if it names one of the user's groups or an open one.
 * @param {HTMLElement} span has the tag as its text
 */
export async function linkTag(span) {
  const text = span.textContent ?? ''
  const isNamed = (/** @type {Group} */ { name }) => keyOf(name) === keyOf(text)
  const group = ownGroups().find(isNamed) ?? (await openGroups(text.slice(1))).find(isNamed) ??
    (await openGroups(text.slice(1), true)).find(isNamed)
  if (!group || routeOf()?.isFixed) return
  span.replaceChildren(element('a', { href: addressOf(group.id), title: group.name, dir: 'auto' }, text))
}

/**
 * Writes the name of a chat in place of its address, or of that of one of its messages.
 * @param {HTMLAnchorElement} link
 */
export async function nameLink(link) {
  const [id, ...seqs] = link.hash.slice(1).split('/')
  // A link to a foreign site must not look like one to a chat.
  const isHere = [HERE, ...roost.nodes.map(node => `${node}/`)].some(start => link.href === start + link.hash)
  if (!isHere) return
  const own = roost.conversations().get(id)
  const chat = own ? titleOf(own) : (await ask(id, () => roost.previewGroup(id)))?.name
  if (!chat) return
  const textContent = seqs.length ? t('Message in {chat}', { chat }) : chat
  Object.assign(link, { title: link.href, dir: 'auto', textContent })
}

/**
 * Calls `show` with the groups that have a word which begins so: first with the user's own, then with open ones too.
 * @param {string} word @param {(groups: Group[]) => unknown} show
 */
export function groupsBeginning(word, show) {
  const begins = (/** @type {Group} */ { name }) => tagOf(name) && `-${keyOf(name)}`.includes(`-${fold(word)}`)
  const own = ownGroups().filter(begins)
  show(own)
  clearTimeout(typingTimer)
  typingTimer = setTimeout(async () => {
    const others = (await openGroups(word)).filter(group => begins(group) && !own.some(({ id }) => id === group.id))
    if (others.length) show([...own, ...others])
  }, PAUSE_MS)
}

/** @returns {Group[]} */
const ownGroups = () => roost.conversations().items.filter(chat => isGroup(chat) && chat.role && !chat.groupChat)
  .map(({ id, title, memberCount }) => ({ id, name: title, memberCount }))

/** @param {string} word @returns {Promise<Group[]>} */
async function openGroups(word, closed = false) {
  const query = word.replaceAll('-', ' ')
  /** @type {import('/client.js').DirectoryPage | undefined} */
  const page = await ask(`${closed} ${fold(query)}`, () => roost.directory({ query, closed }))
  return page?.items.flatMap(({ id, name, memberCount }) => name ? { id, name, memberCount } : []) ?? []
}

/**
 * Asks a node about open groups, unless the answer is known. Gives undefined if there is none.
 * @param {string} question @param {() => Promise<unknown>} request
 */
function ask(question, request) {
  const key = `${roost.me?.id} ${question}`
  const known = remembered.get(key)
  if (known && performance.now() < known.until) return known.answer
  if (roost.me?.guest || asking >= MAX_ASKING) return undefined
  if (remembered.size >= MAX_REMEMBERED) remembered.clear()
  asking++
  const answer = request().catch(error => void (error.retryable && remembered.delete(key))).finally(() => asking--)
  remembered.set(key, { answer, until: performance.now() + REMEMBER_MS })
  return answer
}
