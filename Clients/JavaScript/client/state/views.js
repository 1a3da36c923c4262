import { badgeOf } from './badge.js'
import { isCutOff } from './conversation-copies.js'
import { erased, isInMain, isShown } from './copies.js'
import { RoostError } from '../base/errors.js'
import { eventOf } from './events.js'
import { timeOf } from '../base/ids.js'
import { Memo } from '../base/memo.js'
import { messageOf, milliseconds, textOf } from './message-view.js'
import { asMessage, withOwnChange } from './own-changes.js'
import { reading } from './reading.js'
import { deliveryOf } from './receipts.js'
import { TimelineView } from './timeline-view.js'

/**
 * @typedef {import('../base/wire').MessageRecord} MessageRecord
 * @typedef {import('../../client').Message} Message
 */

/** In place of "for ever", which JSON can't say: the year 2100, in seconds. */
export const FOREVER = 4_102_444_800

/** What applications see of the state: immutable values, with people by name and what the user did already in them. */
export class Views {
  /** @type {Memo<TimelineView>} */
  #timelines = new Memo()
  /** @type {Memo<Message>} */
  #messages = new Memo()
  /** @type {Memo<Message>} */
  #quotes = new Memo()
  /** @type {Memo<import('../../client').Replies>} */
  #replies = new Memo()
  /** @type {Memo<import('../../client').Conversation>} */
  #conversations = new Memo()
  /** @type {Memo<import('../../client').Person>} */
  #people = new Memo()
  /** @type {Memo<import('../../client').Member>} */
  #members = new Memo()
  /** @type {Memo<import('../../client').Me>} */
  #me = new Memo()

  /**
   * @param {import('./state.js').State} state @param {import('../core/people.js').People} people
   * @param {() => number} now the cluster's time
   */
  constructor(state, people, now = Date.now) {
    this.now = now
    this.state = state
    this.people = people
  }

  /** @returns {import('../../client').Me | null} */
  me() {
    const { user, isQuiet: quiet } = this.state
    if (!user) return null
    const known = this.people.get(user.user_id)
    const links = user.reset_links ?? []
    return this.#me.get(user, [known, quiet], () => ({
      ...known, meta: user.meta ?? null, role: user.role ?? 'user', maxFileBytes: user.max_file_bytes ?? null, quiet,
      groupCallUrl: user.group_call_url ?? null, hasPassword: user.has_password ?? true, totp: user.totp ?? false,
      recoveryCodesLeft: user.recovery_codes_left ?? 0, notify: user.notify ?? 'all',
      resetLink: user.reset_link ? resetLinkOf(user.reset_link) : null, resetLinks: links.map(resetLinkOf),
    }))
  }

  // ------------------------------------------------------------------------------------------------- messages

  /**
   * It has not disappeared by itself, and the user has neither deleted it for themselves nor cleared its chat.
   * @param {MessageRecord} message
   */
  isThere(message) {
    const { conversation_id: id, seq, expires_at: until = Infinity } = message
    return isShown(message) && this.now() < until * 1_000 && seq > (this.state.conversations.get(id)?.cleared_to ?? 0)
  }

  /** @param {string} conversation @param {number | undefined} seq */
  quoted(conversation, seq) {
    const record = seq ? this.state.timelines.get(conversation)?.lookUp(seq) : undefined
    return record && this.isThere(record) ? record : undefined
  }

  /**
   * Those that are loaded, then those that are on their way: with the events, and without them.
   * @param {string} conversation @param {number} [root] of an open thread
   * @returns {Pick<import('../../client').MessageListState, 'timeline' | 'messages'>}
   */
  lists(conversation, root) {
    const main = this.state.timelines.get(conversation)
    const timeline = root ? main?.threads.get(root) : main
    if (!timeline) return { timeline: [], messages: [] }
    const view = this.#timelines.get(timeline, [], () => new TimelineView(this, conversation, timeline))
    view.update(this.#pendingChanges(conversation))
    const pending = timeline.hasNewer ? [] : this.#pendingMessages(conversation, timeline)
    return { timeline: view.entries.concat(pending), messages: view.messages.concat(pending) }
  }

  /** @param {string} conversation @param {number} [root] of an open thread */
  timeline(conversation, root) {
    return this.lists(conversation, root).timeline
  }

  /**
   * Returns what a timeline shows for a loaded message or event, if anything.
   * @param {MessageRecord} held @param {import('../base/wire').Operation[]} [changes] not accepted yet
   * @returns {Message | import('../../client').ConversationEvent | undefined}
   */
  entry(held, changes) {
    if (!this.isThere(held) && !(this.state.hasThreads && leadsToReplies(held))) return undefined
    const record = erased(held, this.state.now)
    return record.kind ? eventOf(record, this.people) : this.message(record, changes)
  }

  /**
   * The root of a thread, and its replies.
   * @param {MessageRecord | undefined} record @param {Pick<MessageRecord, 'replies'>} [told] if there is no record
   */
  root(record, told = {}) {
    if (!record || record.hidden) return { root: null, replies: this.#repliesOf(told) }
    const changes = this.#pendingChanges(record.conversation_id).get(record.seq)
    const root = this.message(erased(record, this.state.now), changes)
    return { root, replies: root.replies }
  }

  /** @param {Pick<MessageRecord, 'replies'>} root @returns {import('../../client').Replies | null} */
  #repliesOf(root) {
    if (!root.replies?.count) return null
    const { count, last_seq: lastSeq, last_at, user_ids: userIds } = root.replies
    const users = userIds.map(id => this.people.get(id))
    return this.#replies.get(root.replies, users, () =>
      ({ count, lastSeq, lastAt: Math.round(last_at * 1_000), userIds, users }))
  }

  /**
   * @param {MessageRecord} record @param {import('../base/wire').Operation[]} [changes] not accepted yet
   * @returns {Message}
   */
  message(record, changes = []) {
    const { state, people } = this
    const conversation = state.conversations.get(record.conversation_id)
    const sender = people.get(record.sender_id)
    const marked = sender.id === state.me && conversation
      ? deliveryOf(conversation, record.seq, state.me, id => people.isDisabled(id)) : 'sent'
    const delivery = marked === 'read' && !isInMain(record) ? 'delivered' : marked
    const replies = this.#repliesOf(record)
    const replyTo = this.quote(this.quoted(record.conversation_id, record.reply_to))
    const soFar = state.growing.of(record)
    // The end of this answer will not come.
    const isCut = record.streaming && isCutOff(state, record.conversation_id)
    const inputs = [sender, delivery, replyTo, replies, soFar, isCut, state.blocked.has(sender.id), ...changes]
    const presser = record.buttons?.pressed && people.get(record.buttons.pressed.user_id)
    return this.#messages.get(record, [...inputs, presser, ...people.known(record.mentions)], () => {
      const ended = isCut ? { ...record, streaming: false, interrupted: true } : record
      const grown = soFar ? { ...ended, content: soFar } : ended
      const changed = changes.reduce((old, change) => withOwnChange(old, change), grown)
      const mentioned = people.known(changed.mentions)
      return messageOf(changed, sender, state, { state: delivery, replyTo, replies, mentioned, presser })
    })
  }

  /**
   * What is answered, without what that answers.
   * @param {MessageRecord | undefined} record
   */
  quote(record) {
    if (!record) return undefined
    const sender = this.people.get(record.sender_id)
    const mentioned = this.people.known(record.mentions)
    return this.#quotes.get(record, [sender, this.state.blocked.has(sender.id), ...mentioned], () =>
      messageOf(record, sender, this.state, { state: 'sent', mentioned }))
  }

  /** @param {import('../base/wire').Change} change @returns {import('../../client').Edited} */
  edit({ conversation_id: conversationId, target: seq, type, content, sent_at, done }) {
    const editedAt = milliseconds(sent_at) ?? 0
    return { conversationId, seq, type, content, text: textOf(content), editedAt, ...(done && { done }) }
  }

  /**
   * A reply that has failed stands in the main line too, because its thread may not open any more.
   * @param {string} conversation @param {import('./timeline.js').Timeline} [timeline] @returns {Message[]}
   */
  #pendingMessages(conversation, timeline) {
    const { slowed_until: slowedUntil = 0, slow_seconds: pause = 0 } = this.state.conversations.get(conversation) ?? {}
    let ahead = 0
    const changes = this.#pendingChanges(conversation)
    /** @type {Map<string | undefined, Message>} */
    const shown = new Map()
    return [...this.state.pending.values()]
      .filter(({ operation }) => operation.op === 'send' && operation.conversation_id === conversation)
      .filter(({ operation }) => !changes.get(operation.id)?.some(({ op }) => op === 'delete'))
      .flatMap(({ operation, error, progress = 0 }) => {
        const sender = this.people.get(this.state.me)
        const replyTo = shown.get(operation.target_id) ??
          this.quote(this.quoted(conversation, operation.reply_to ?? operation.thread))
        const until = !error && slowedUntil > this.now() && slowedUntil + 1_000 * pause * ahead++
        const own = changes.get(operation.id) ?? []
        const message = this.#messages.get(operation, [sender, error, replyTo, progress, until, ...own], () => {
          const sent_at = (timeOf(operation.id) + this.state.clockOffset) / 1_000
          const record = asMessage(operation, this.state.me, { seq: 0, sent_at })
          const changed = own.reduce((old, change) => withOwnChange(old, change), record)
          return messageOf(changed, sender, this.state, {
            state: error ? 'failed' : 'sending',
            error: error ? new RoostError(error.code, error.detail) : null,
            waiting: until ? { reason: 'slow_mode', until } : null,
            replyTo,
            mentioned: this.people.known(changed.mentions),
            progress: !error && operation.attachments?.some(file => !file.file_id) ? progress : null,
          })
        })
        shown.set(operation.id, message)
        return !timeline || timeline.takes(operation) || (error && !timeline.root) ? [message] : []
      })
  }

  /**
   * Edits, reactions and the like on their way, by the `seq` of their message, and by its id if it was unsent.
   * @param {string} conversation
   */
  #pendingChanges(conversation) {
    /** @type {Map<number | string, import('../base/wire').Operation[]>} */
    const changes = new Map()
    for (const { operation } of this.state.pending.values()) {
      if (operation.op === 'send' || operation.conversation_id !== conversation) continue
      for (const key of [operation.seq, operation.target_id].filter(Boolean)) {
        changes.set(key, [...(changes.get(key) ?? []), operation])
      }
    }
    return changes
  }

  // -------------------------------------------------------------------------------------------- conversations

  /** @param {string} id @returns {import('../../client').Conversation | undefined} */
  conversation(id) {
    const record = this.state.conversations.get(id)
    if (!record) return undefined
    const others = record.members.filter(member => member.user_id !== this.state.me)
    const peer = record.type === 'direct' && others[0] ? this.person(others[0].user_id) : null
    const named = record.name || peer ? [] : others.slice(0, record.group_chat ? undefined : 5)
    const names = named.map(member => this.people.get(member.user_id).name)
    const title = record.name ?? peer?.name ?? (names.join(', ') || `${this.people.get(this.state.me).name} (you)`)
    const told = record.last_message && this.isThere(record.last_message) ? this.message(record.last_message) : null
    const isLatest = (/** @type {Message} */ { error, sentAt }) => !error || sentAt > (told?.sentAt ?? 0)
    const last = this.#pendingMessages(id).filter(isLatest).at(-1) ?? told
    const typing = this.typing(id)
    const blocked = peer !== null && this.state.blocked.has(peer.id)
    const choices = [...this.state.choices].filter(choice => choice.id === id)
    const level = record.group_chat ? 'all' : this.state.user?.notify ?? 'all'
    const { reaction } = record
    const isLatestNews = reaction && last?.seq && reaction.seq > last.seq && reaction.target > (record.cleared_to ?? 0)
    const reactor = isLatestNews && this.people.get(reaction.user_id)
    const inputs = [peer, last, blocked, level, title, reactor, ...choices, '', ...typing]
    return this.#conversations.get(record, inputs, () => {
      const settings = Object.assign({}, record, ...choices)
      const { muted_until, archived = false, pinned = false, notify = null, unread_from = null } = settings
      const counts = reading(record)
      const member = record.members.find(({ user_id }) => user_id === this.state.me)
      const role = record.left ? null : member?.role ?? 'member'
      const [mutedUntil, silencedUntil] = [endOf(muted_until), endOf(record.silenced_until)]
      const activeAt = Math.max(last?.sentAt ?? 0, told?.sentAt ?? 0, milliseconds(record.active_at) ?? 0)
      const mayPost = role !== null && !record.closed && (record.type !== 'channel' || role !== 'member')
      return {
        id,
        type: record.type,
        title,
        avatar: record.avatar ?? peer?.avatar ?? null,
        peer,
        lastMessage: last,
        lastReaction: reactor ? { user: reactor, emoji: reaction.emoji, seq: reaction.target } : null,
        activeAt: activeAt || Date.parse(record.created_at),
        ...counts,
        badge: badgeOf(record, notify ?? level, counts),
        notify,
        scheduled: scheduledOf(record),
        clearedTo: record.cleared_to ?? 0,
        unreadFrom: record.left ? null : unread_from,
        typing,
        muted: mutedUntil !== null && mutedUntil > this.now(),
        mutedUntil,
        archived,
        pinned,
        memberCount: record.member_count,
        description: record.description ?? null,
        ttl: record.ttl ?? null,
        visibility: record.visibility ?? 'private',
        history: record.history ?? 'joined',
        slowSeconds: record.slow_seconds ?? 0,
        membersAdd: record.members_add ?? false,
        closed: record.closed ?? false,
        groupChat: record.group_chat ?? false,
        role,
        blocked,
        deleted: record.deleted ?? false,
        silencedUntil,
        canSend: mayPost && !blocked && !peer?.deleted && !peer?.disabled && !silencedUntil,
      }
    })
  }

  /** @param {string} conversation @returns {import('../../client').User[]} */
  typing(conversation) {
    const others = (this.state.typing.get(conversation) ?? []).filter(id => id !== this.state.me)
    return others.map(id => this.people.get(id))
  }

  /** @param {import('../base/wire').MemberRecord[]} members @returns {import('../../client').Member[]} */
  members(members) {
    return members.map(member => {
      const person = this.person(member.user_id)
      return this.#members.get(member, [person], () => ({ ...person, role: member.role }))
    })
  }

  /** @param {string} id @returns {import('../../client').Person} */
  person(id) {
    const user = this.people.get(id)
    const presence = user.deleted ? undefined : this.state.presence.get(id)
    return this.#people.get(user, [presence], () => ({
      ...user,
      online: presence ? presence.status === 'online' : null,
      quiet: Boolean(presence?.quiet),
      lastSeen: milliseconds(presence?.last_seen),
    }))
  }
}

/**
 * An expired root stays as a placeholder for as long as its replies do, unless the user has hidden it.
 * @param {MessageRecord} record
 */
const leadsToReplies = record => !record.hidden && record.replies?.count

/** @param {import('../base/wire').ResetLinkRecord} link @returns {import('../../client').ResetLink} */
const resetLinkOf = ({ created_at, creator_id: creatorId, used }) =>
  ({ createdAt: milliseconds(created_at) ?? 0, creatorId, used })

/** @param {import('../base/wire').ConversationRecord} conversation */
const scheduledOf = ({ scheduled, left }) => (scheduled && !left
  ? { waiting: scheduled.waiting, failed: scheduled.failed, changedAt: milliseconds(scheduled.changed_at) ?? 0 } : null)

/** @param {number | null | undefined} seconds until when something lasts */
export const endOf = seconds => (seconds === FOREVER ? Infinity : milliseconds(seconds))
