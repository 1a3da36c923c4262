import './composer/message-composer.js'
import './list/message-list.js'
import { Follower, listen, parts, write } from '../base/dom.js'
import { attempt, explain } from '../base/errors.js'
import { t } from '../base/language.js'
import { asTimePasses } from '../base/new-day.js'
import { show, withModule } from '../base/on-demand.js'
import { roost } from '../base/roost.js'
import { routeOf } from '../base/route.js'
import { howMany, titleOf, typists } from '../base/text/summary.js'
import { placeOf } from '../base/ui/menu.js'
import { note } from '../base/ui/notes.js'
import { conversationMenu } from './conversation-menu.js'
import { dropDraft, loadDrafts } from './drafts.js'
import { inviteIn } from './groups/invitation.js'
import { keepPlaces, placesBeforeUpdate } from './list/places.js'
import { firstUnread, hasEarlierUnread, looksReadTo } from './list/read-mark.js'
import { openChat } from './open-chat.js'
import { presenceOf, writeName } from './people/people.js'
import { manages, mayAddTo } from './rights.js'
import { chatMenu, viewExtensions } from './slots.js'
import { UnstartedChat, userIn } from './unstarted-chat.js'

const PAGE = 50
/** After this long without an answer, a chat opens with what is stored on this device. */
const PATIENCE_MS = 1500

/** The open conversation: who it is with, its messages, and where one writes. */
export class ChatView extends Follower {
  #parts = parts(this.querySelector('header'))
  #list = this.querySelector('roost-messages')
  #composer = this.querySelector('roost-composer')
  #intro = /** @type {HTMLElement} */ (this.querySelector('.intro'))
  #route
  #chat
  #leave
  #extensions = []
  /** These end what the extensions do for the open chat. */
  #stops = []
  /** The conversation that is to be seen, and when it is. */
  #wanted
  #opening
  /** Resolves once the messages with which the chat opens are shown. */
  #loading = Promise.resolve()
  #isJumping = false
  /** The last chat that was read without joining, and has been joined since. */
  #joined
  /** Why the wanted conversation could not be opened. */
  #problem = ''
  /** Where the user has left each chat, by its id. */
  #places = new Map(placesBeforeUpdate)

  connectedCallback() {
    this.#route = routeOf(this)
    this.#parts.about.addEventListener('click', () => this.#details())
    this.#extensions = viewExtensions.map(extend => extend(this))
    this.#parts.more.addEventListener('click', event => {
      const { conversation } = this.#chat
      conversationMenu(conversation, placeOf(event), [
        ['info', t('Details'), () => this.#details()],
        mayAddTo(conversation) &&
          ['link', t('Invite with a link'), () => show('conversation/groups/invite-links.js', this.#chat)],
        ['camera', t('Photos and files'), () => show('conversation/dialogs/selection.js', this.#chat, 'withFiles')],
        ...chatMenu.flatMap(entriesOf => entriesOf(this.#chat, this.#list)),
        !this.#route.isFixed &&
          ['search', t('Search in this chat'), () => this.#search(conversation)],
      ])
    })
    this.#composer.addEventListener('sent', ({ detail }) => detail === this.#list.chat?.id && this.#list.toLatest())
    this.#list.addEventListener('reply', ({ detail }) => this.#composer.reply(detail))
    this.#list.addEventListener('edit', ({ detail }) => this.#composer.edit(detail))
    this.untilRemoved(
      roost.on('status', status => status === 'online' && this.#retry()),
      roost.on('change', () => this.#chat && this.#draw()),
      // The list stores the place in the open chat.
      listen(window, 'roost-reload', () => keepPlaces([...this.#places].filter(([id]) => id !== this.#chat?.id))),
      asTimePasses(() => this.#chat && this.#drawTimes()),
      () => this.#replace(this.#wanted = null))
    // Once the list and the field are in the page too.
    queueMicrotask(() => this.isConnected && this.#followRoute())
    loadDrafts().then(() => this.#composer.restore())
  }

  get chat() { return this.#chat }

  get list() { return /** @type {import('./list/message-list.js').MessageList} */ (this.#list) }

  /** Puts buttons into the header, in front of its menu. */
  addButtons(...buttons) { this.#parts.more.before(...buttons) }

  async jumpTo(conversationId, seq) {
    this.#isJumping = true
    this.#route.go(conversationId)
    await this.#show(conversationId)
    this.#isJumping = false
    if (this.#chat?.id === conversationId) await attempt(this.#list.jumpTo(seq))
  }

  #followRoute() {
    const jump = () => {
      const { open, thread, reply } = this.#route
      if (reply && !thread) this.jumpTo(open, reply)
    }
    // The jump comes first, or the chat would open at its unread messages and mark them as read.
    jump()
    this.untilRemoved(listen(this.#route, 'change', jump), this.#route.follow(id => this.#show(id)))
  }

  #show(id) {
    if (id !== this.#wanted) {
      this.#wanted = id
      this.#opening = this.#open(id)
    }
    return this.#opening
  }

  /** A conversation that the page has chosen stays wanted although it could not be opened. */
  #retry() {
    if (this.#wanted && !this.#chat && this.#problem) this.#opening = this.#open(this.#wanted)
  }

  async #open(id) {
    this.#problem = ''
    if (inviteIn(id)) {
      this.#replace(null)
      return show('conversation/groups/accept-invite.js', this.#route, inviteIn(id))
    }
    const place = `${id}/${this.#route.thread}/${this.#route.reply}`
    let openGroup
    const chat = !id ? null : await this.#get(id).catch(async error => {
      if (!error.retryable) openGroup = await roost.previewGroup(id).catch(() => null)
      // Somebody who follows a link may never have been a member.
      const isStranger = this.#isJumping && error.code === 'not_member'
      if (id === this.#wanted) this.#problem = explain(isStranger ? { code: 'unknown_conversation' } : error)
      return null
    })
    if (id !== this.#wanted || (chat && chat === this.#chat)) return chat?.close()
    this.#replace(chat)
    if (id && !chat && !this.#route.isFixed) {
      if (this.#problem && !openGroup) note(this.#problem)
      this.#route.go(null)
      if (openGroup) show('conversation/groups/join.js', this.#route, openGroup, place)
    }
  }

  async #get(id) {
    if (!id.startsWith('@')) return this.#load(id)
    const started = conversationId => id === this.#wanted && this.#route.go(conversationId)
    const chat = await UnstartedChat.open(id, started)
    // A page may name somebody whom no search finds.
    if (!chat && this.#route.isFixed) {
      const direct = await roost.openDirect(userIn(id), { history: 0 })
      started(direct.id)
      direct.close()
    }
    return chat
  }

  #replace(chat) {
    if (this.#chat) this.#places.set(this.#chat.id, this.#list.place)
    this.#leave?.()
    for (const stop of this.#stops.splice(0)) stop()
    this.#chat?.close()
    this.#chat = chat
    if (!this.isConnected) return
    const isUnstarted = chat instanceof UnstartedChat
    // A chat that the page around has opened must not take the focus from it.
    const mayFocus = this.#route.isInAddress || this.closest('#frame').matches(':focus-within')
    // On a phone the chat takes the place of the list: not before there is something to see, and a way back.
    this.#find('#app').toggleAttribute('open', Boolean(chat))
    this.hidden = !chat
    this.#parts.more.hidden = isUnstarted
    this.#find('#nothing-open').hidden = Boolean(chat) || this.#route.isFixed
    write(this.#find('#problem'), this.#route.isFixed && !chat ? this.#problem : '')
    this.#list.show(isUnstarted ? null : chat, this.#isJumping, this.#isJumping ? undefined : this.#places.get(chat?.id))
    this.#composer.show(chat, mayFocus && !this.#route.thread)
    if (chat && !isUnstarted) this.#stops = this.#extensions.flatMap(each => each.open?.(chat) ?? [])
    if (chat?.isBrowsed) this.#stops.push(roost.conversations().on('change', () => this.#enterIfJoined(chat)))
    if (chat) this.#loading.then(() => chat === this.#chat && endUnreadMark(chat.conversation))
    if (isUnstarted) this.#draw()
    else this.#leave = chat?.subscribe(() => this.#draw())
  }

  /** A group that is read without joining gives way to the member's chat, at the same place. */
  #enterIfJoined(chat) {
    if (chat !== this.#chat || chat === this.#joined || !roost.conversations().get(chat.id)?.role) return
    this.#joined = chat
    this.#places.set(chat.id, this.#list.place)
    if (this.#route.thread) this.#route.closeThread()
    if (chat.id === this.#wanted) this.#opening = this.#open(chat.id)
  }

  #find(selector) { return this.closest('#frame').querySelector(selector) }

  async #load(id) {
    const chat = await openChat(id, this.#route)
    if (this.#isJumping) return chat
    if (chat.conversation.unreadFrom) this.#places.delete(id)
    const place = this.#places.get(id)
    this.#loading = (place ? chat.jumpTo(place.seq) : loadToUnread(chat)).then(() => {
      if (chat === this.#chat && (place || firstUnread(chat))) this.#list.show(chat, false, place)
    }, () => {})
    await Promise.race([this.#loading, new Promise(resolve => setTimeout(resolve, PATIENCE_MS))])
    return chat
  }

  #draw() {
    const { conversation } = this.#chat
    this.#parts.avatar.show(conversation)
    writeName(this.#parts.title, titleOf(conversation), conversation.peer)
    write(this.#parts.status, subtitleOf(this.#chat))
    this.#intro.hidden = this.#chat.messages.length > 0 || this.#chat.hasOlder
    if (!this.#intro.hidden) {
      withModule('conversation/intro.js', ({ draw }) => this.#chat && draw(this.#intro, this.#chat))
    }
    this.#composer.draw()
    for (const each of this.#extensions) each.draw?.(this.#chat)
    if (conversation.deleted) queueMicrotask(() => this.#leaveDeleted(conversation))
  }

  #drawTimes() {
    write(this.#parts.status, subtitleOf(this.#chat))
    this.#composer.draw()
  }

  #leaveDeleted({ id, title }) {
    if (id !== this.#chat?.id || id !== this.#wanted) return
    const sentence = this.#problem = t('“{chat}” was deleted.', { chat: title })
    this.#replace(null)
    this.#route.go(this.#route.isFixed ? id : null)
    if (!this.#route.isFixed) note(sentence)
    dropDraft(id)
  }

  #search(conversation) { this.dispatchEvent(new CustomEvent('search-in', { bubbles: true, detail: conversation })) }

  #details() {
    const { conversation, isBrowsed } = this.#chat
    if (!isBrowsed || manages(conversation)) return show('conversation/dialogs/details.js', this.#chat)
    show('conversation/groups/join.js', this.#route, { ...conversation, name: conversation.title, readable: true })
  }
}

/** A page of messages, and the first unread one however far back that is. */
async function loadToUnread(chat) {
  if (chat.hasOlder && chat.timeline.length < PAGE) await chat.loadOlder(PAGE)
  if (hasEarlierUnread(chat)) await chat.jumpTo(looksReadTo(chat))
}

/** Without a connection the mark stays, until the chat is opened again. */
function endUnreadMark({ id, unreadFrom }) {
  if (unreadFrom) roost.conversations().markUnread(id, null).catch(() => {})
}

function subtitleOf({ conversation: { type, typing, peer, role, memberCount, description }, isBrowsed }) {
  if (typing.length) return typists({ type, typing })
  if (type === 'self') return t('Notes to yourself')
  const ofGroup = role || isBrowsed ? [howMany(memberCount), description] : []
  const parts = peer ? [presenceOf(peer), peer.status?.text] : ofGroup
  // People's own words keep their direction.
  return [parts[0], parts[1] && `\u2068${parts[1]}\u2069`].filter(Boolean).join(' · ')
}

customElements.define('roost-view', ChatView)
