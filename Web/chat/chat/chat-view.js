import './message-composer.js'
import './message-list.js'
import { show } from '../dialogs/show.js'
import { parts, write } from '../dom.js'
import { attempt } from '../errors.js'
import { placeOf } from '../menu.js'
import { note } from '../notes.js'
import { roost } from '../roost.js'
import { follow, go } from '../route.js'
import { groupNews, howMany, lifetime, names } from '../text/summary.js'
import { lastSeen } from '../text/time.js'
import { conversationMenu } from './conversation-menu.js'
import { loadDrafts } from './drafts.js'
import { firstUnread, hasEarlierUnread } from './read-mark.js'
import { UnstartedChat } from './unstarted-chat.js'

const PAGE = 50
/** After this long without an answer, a chat opens with what is stored on this device. */
const PATIENCE_MS = 1500

/** The open conversation: who it is with, its messages, and where one writes. */
export class ChatView extends HTMLElement {
  #parts = parts(this.querySelector('header'))
  #list = this.querySelector('roost-messages')
  #composer = this.querySelector('roost-composer')
  #chat
  #leave
  #announced
  /** The conversation that is to be seen, and when it is. */
  #wanted
  #opening
  #isJumping = false

  connectedCallback() {
    this.#parts.about.addEventListener('click', () => this.#details())
    this.#parts.more.addEventListener('click', event =>
      conversationMenu(this.#chat.conversation, placeOf(event), [
        ['Details', () => this.#details()],
        ['Search in this chat', () => document.querySelector('roost-results').within(this.#chat.conversation)],
      ]))
    this.#composer.addEventListener('sent', () => this.#list.toLatest())
    this.#list.addEventListener('reply', ({ detail }) => this.#composer.reply(detail))
    this.#list.addEventListener('edit', ({ detail }) => this.#composer.edit(detail))
    follow(id => this.#show(id))
    loadDrafts().then(() => this.#composer.restore())
  }

  async jumpTo(conversationId, seq) {
    this.#isJumping = true
    go(conversationId)
    await this.#opening
    this.#isJumping = false
    if (this.#chat?.id === conversationId) await attempt(this.#list.jumpTo(seq))
  }

  #show(id) {
    if (id !== this.#wanted) {
      this.#wanted = id
      this.#opening = this.#open(id)
    }
    return this.#opening
  }

  async #open(id) {
    const started = conversationId => id === this.#wanted && go(conversationId)
    const chat = id && await attempt(id.startsWith('@') ? UnstartedChat.open(id, started) : this.#load(id))
    if (chat && chat === this.#chat) return
    if (id !== this.#wanted) return chat?.id === this.#wanted || chat?.close()
    const isUnstarted = chat instanceof UnstartedChat
    // On a phone the chat takes the place of the list: not before there is something to see, and a way back.
    document.getElementById('app').toggleAttribute('open', Boolean(chat))
    this.#leave?.()
    this.#chat?.close()
    this.#chat = chat
    this.#announced = null
    this.hidden = !chat
    this.#parts.more.hidden = isUnstarted
    document.getElementById('nothing-open').hidden = Boolean(chat)
    this.#list.show(isUnstarted ? null : chat, this.#isJumping)
    this.#composer.show(chat)
    if (!chat) return id && go(null)
    if (isUnstarted) this.#draw()
    else this.#leave = chat.subscribe(() => this.#draw())
  }

  async #load(id) {
    const chat = await roost.open(id, { history: 1 })
    if (this.#isJumping) return chat
    const loading = loadToUnread(chat).then(() => {
      if (chat === this.#chat && firstUnread(chat)) this.#list.show(chat)
    }, () => {})
    await Promise.race([loading, new Promise(resolve => setTimeout(resolve, PATIENCE_MS))])
    return chat
  }

  #draw() {
    const { conversation } = this.#chat
    this.#parts.avatar.show(conversation)
    write(this.#parts.title, conversation.title)
    write(this.#parts.status, statusOf(conversation))
    this.#composer.draw()
    this.#announce(this.#chat.getSnapshot())
  }

  #announce(state) {
    // A new member's name comes a moment later.
    if (state.members.some(({ name }) => !name)) return
    const { ttl } = state.conversation
    const before = this.#announced
    const news = before && (before.conversation.ttl === ttl ? groupNews(before, state) : lifetime(ttl))
    this.#announced = state
    if (news) note(news)
  }

  #details() { show('details', this.#chat) }
}

/** A page of messages, and the first unread one however far back that is. */
async function loadToUnread(chat) {
  if (chat.hasOlder && chat.messages.length < PAGE) await chat.loadOlder(PAGE)
  if (hasEarlierUnread(chat)) await chat.jumpTo(chat.conversation.readSeq)
}

function statusOf({ type, typing, peer, role, memberCount }) {
  if (typing.length) return type === 'direct' ? 'typing…' : `${names(typing)} typing…`
  if (type === 'self') return 'Notes to yourself'
  if (type !== 'direct') return role ? howMany(memberCount) : ''
  if (peer?.online) return 'online'
  return peer?.lastSeen ? lastSeen(peer.lastSeen, roost.now()) : ''
}

customElements.define('roost-view', ChatView)
