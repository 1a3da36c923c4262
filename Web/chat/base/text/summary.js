import { RIGHT_TO_LEFT, locale, t } from '../language.js'
import { format, wordsOf } from './format.js'
import { findNames } from './names.js'
import { beginning, cut, parse } from './parse.js'
import { commentIn, savedIn } from './saved-note.js'

/** The server writes this note in English, so the page shows its own words instead. Nobody else's message is one. */
const isResetNote = ({ meta, mine, forwarded }) => Boolean(meta?.reset_link) && mine && !forwarded

/** Whether the page knows how to show the type of a message. */
export const isText = message => ['text', 'markdown'].includes(message.type) && !isResetNote(message)

/**
 * The text of a message. The link to a group call and a hook's last message get their words in the reader's language.
 * Anybody can set `meta`, so it never hides other words.
 */
export function textOf({ text, meta }) {
  if (meta?.hook_revoked && text === 'This hook was revoked, because its creator was removed from the team.') {
    return t('This hook was revoked, because its creator was removed from the team.')
  }
  return meta?.group_call ? text.replace(/^📹 (?=http)/, `📹 ${t('Join the call:')} `) : text
}

/** Whether a node refuses to edit a text. That is so for a poll once somebody has voted, or it is closed. */
export const hasFixedText = ({ poll }) => Boolean(poll?.closed || poll?.counts.some(Boolean))

/**
 * The message that another one quotes, or null. A reply in a thread points to the root without quoting it.
 * @param {Pick<import('/client.js').Message, 'replyTo' | 'thread'>} message
 */
export const quoteOf = ({ replyTo, thread }) => replyTo && replyTo.seq !== thread ? replyTo : null

/** A message in one line, for lists, quotes and notifications. */
export function summary(message) {
  if (message.deleted) return t('Message deleted')
  if (message.call) return `📞 ${callWords(message.call, message.mine)}`
  if (isResetNote(message)) {
    return `${t('A link to reset your password was made.')} ${t('If you did not ask for it, change your password.')}`
  }
  if (!isText(message)) return t('Something this page cannot show')
  if (savedIn(message) && message.scheduled) return `🔔 ${plainWords(commentIn(message.text)) || t('Reminder')}`
  if (savedIn(message)) return `🔖 ${plainWords(commentIn(message.text)) || t('Saved message')}`
  const text = isolateMentions(firstWords(message).replace(/\s+/g, ' ').trim(), message)
  const { attachments: files } = message
  if (message.poll) return `📊 ${text}`
  if (message.interrupted) return `${text} (${t('Interrupted')})`.trim()
  if (!files.length) return text || (message.streaming ? t('typing…') : '')
  const [count, kind] = [files.length, kindOf(files[0])]
  if (files.every(isPicture)) return `📷 ${text || (count > 1 ? t('{count} photos', { count }) : t('Photo'))}`
  if (count > 1) return `📎 ${text || t('{count} files', { count })}`
  if (kind === 'voice') return `🎤 ${text || t('Voice message')}`
  return kind === 'video' ? `🎥 ${text || t('Video')}` : `${kind === 'audio' ? '🎵' : '📎'} ${text || files[0].name}`
}

/** How a call went, for the caller (`isMine`) or for the one who was called. */
export function callWords({ outcome, video, failed = false }, isMine) {
  if (failed) return t('Call failed')
  if (outcome === 'answered') return video ? t('Video call') : t('Voice call')
  if (outcome === 'declined') return t('Call declined')
  return !isMine ? t('Missed call') : outcome === 'busy' ? t('Busy') : t('No answer')
}

/**
 * As in the message itself, mentions do not decide the direction of a line. `dir="auto"` looks into isolated text too,
 * so an invisible mark in front tells it the direction of the other words.
 * @param {string} line @param {{ mentioned?: import('/client.js').User[] }} message
 */
function isolateMentions(line, { mentioned = [] }) {
  const names = ['all', ...mentioned.flatMap(({ name, username }) => [name, username])]
  const found = RIGHT_TO_LEFT.test(line) ? findNames(line, names) : []
  const isolated = found.reduceRight((text, { start, end }) =>
    `${text.slice(0, start)}\u2068${text.slice(start, end)}\u2069${text.slice(end)}`, line)
  const letter = found.length && /\p{L}/u.exec(isolated.replace(/\u2068.*?\u2069/g, ''))?.[0]
  return letter ? (RIGHT_TO_LEFT.test(letter) ? '\u200f' : '\u200e') + isolated : line
}

const plainWords = text => wordsOf(format(beginning(parse(text), 200)))

let markdownWords

/** Undefined if `summary` has the code for this message. Otherwise it loads that, and returns a promise. */
export const wordsReady = message => message?.type !== 'markdown' || markdownWords ? undefined
  : import('./markdown-words.js').then(module => module.markdownWords, () => plainWords)
    .then(loaded => { markdownWords = loaded })

function firstWords(message) {
  const { type, text, streaming, interrupted } = message
  if (wordsReady(message)) return '…'
  return type === 'markdown' ? cut(markdownWords(text, streaming || interrupted), 200) : plainWords(textOf(message))
}

export const isPicture = ({ type }) => /^image\/(png|jpeg|gif|webp|avif)$/.test(type)

/** A voice note is downloaded before it plays, so a larger one counts as any other sound. */
const MAX_VOICE_BYTES = 16e6

/** `picture`, `voice`, `video`, `audio` or `file`. */
export function kindOf(file) {
  if (isPicture(file)) return 'picture'
  const kind = /^(video|audio)(?=\/)/.exec(file.type)?.[0] ?? 'file'
  return kind === 'audio' && file.waveform && file.duration && file.size <= MAX_VOICE_BYTES ? 'voice' : kind
}

const amount = (count, unit, options) => count.toLocaleString(locale, { style: 'unit', unit, ...options })

export const fileSize = bytes => bytes < 1e6 ? amount(Math.ceil(bytes / 1e3), 'kilobyte')
  : amount(bytes / 1e6, 'megabyte', { maximumFractionDigits: 1 })

/** A name for `writeName`, which draws the mark of a guest by itself. */
export const bareNameOf = person => person.deleted ? t('Deleted account') : person.name

export const nameOf = person =>
  person.guest && !person.deleted ? t('{name} (guest)', { name: person.name }) : bareNameOf(person)

export const titleOf = ({ peer, title, type }) => type === 'self'
  ? title.replace(/(.*) \(you\)$/, (_, name) => t('{name} (you)', { name }))
  : peer?.deleted ? nameOf(peer) : title

export const isGroup = ({ type }) => type === 'group' || type === 'channel'

/** Whether the user is the owner or an admin of a group or channel. */
export const leads = ({ type, role }) => isGroup({ type }) && ['owner', 'admin'].includes(role)

/**
 * What tells a person from others of their name. It is isolated, since the @ would stand behind a Latin name in an
 * Arabic line. Nobody can read a provider's id, so the words about its user stand in for that.
 * @param {{ username: string, about?: string | null }} person
 */
export function handleOf({ username, about }) {
  const [, issuer, end] = /^([^:]+):(?=.*[\dA-Z])[^@\s.]{12,}([^@\s.]{4})(?: \(\d+\))?$/.exec(username) ?? []
  return `\u2068${issuer ? `${about ? cut(about, 40) : `…${end}`} · ${issuer}` : `@${username}`}\u2069`
}

/** @param {Partial<import('/client.js').Person>} person */
export const statusOf = ({ status }) => [status?.emoji, status?.text].filter(Boolean).join(' ')

/** Who said it, where that is not plain. */
export function speaker(type, message) {
  if (isResetNote(message)) return ''
  return message.mine && !message.call ? t('You') : type === 'direct' ? '' : nameOf(message.sender)
}

/** Who said it, and where. */
export const origin = ({ sender }, { type, title }) =>
  type === 'direct' ? nameOf(sender) : t('{name} in {chat}', { name: nameOf(sender), chat: title })

export const typists = ({ type, typing }) =>
  type === 'direct' ? t('typing…') : t('{names} are typing…', { names: names(typing), count: typing.length })

/** What was said last in a conversation, and by whom. For a note, `about` is the place of its saved message. */
export function lastWords({ type, lastMessage: last }) {
  if (!last) return { words: [t('No messages yet')] }
  const about = last.deleted ? null : savedIn(last)
  return { by: about ? '' : speaker(type, last), words: [summary(last)], isReply: Boolean(last.thread), about }
}

export const howMany = count => t('{count} members', { count })

/** "Ann", "Ann and Bob", "Ann, Bob and 3 others". */
export function names(people, limit = 2, call = nameOf) {
  const shown = people.slice(0, limit).map(call)
  const count = people.length - shown.length
  return new Intl.ListFormat(locale).format(count ? [...shown, t('{count} others', { count })] : shown)
}

const UNITS = { week: 604_800, day: 86_400, hour: 3600, minute: 60, second: 1 }

/** "1 week", "90 days", "36 hours": in the largest unit that is exact. */
export function duration(seconds) {
  const [unit, size] = Object.entries(UNITS).find(([, size]) => seconds % size === 0) ?? ['second', 1]
  return amount(seconds / size, unit, { unitDisplay: 'long' })
}

export const lifetime = ttl =>
  ttl ? t('New messages disappear after {time}', { time: duration(ttl) }) : t('New messages no longer disappear')

export const slowMode = seconds =>
  seconds ? t('Slow mode: {time} between messages', { time: duration(seconds) }) : t('Slow mode is off')
