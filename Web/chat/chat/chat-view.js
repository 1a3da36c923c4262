import './message-composer.js'
import './message-list.js'
import { show } from '../dialogs/show.js'
import { parts, write } from '../dom.js'
import { attempt } from '../errors.js'
import { placeOf } from '../menu.js'
import { note } from '../notes.js'
import { roost } from '../roost.js'
import { follow, go } from '../route.js'
import { groupNews, howMany, names } from '../text/summary.js'
import { lastSeen } from '../text/time.js'
import { conversationMenu } from './conversation-menu.js'

/** The open conversation: who it is with, its messages, and where one writes. */
export class ChatView extends HTMLElement {
  #parts = parts(this.querySelector('header'))
  #list = this.querySelector('message-list')
  #composer = this.querySelector('message-composer')
  #chat
  #leave
  #announced
  /** The conversation that is to be seen, and when it is. */
  #wanted
  #opening

  connectedCallback() {
    this.#parts.about.addEventListener('click', () => this.#details())
    this.#parts.more.addEventListener('click', event =>
      conversationMenu(this.#chat.conversation, placeOf(event), [
        ['Details', () => this.#details()],
        ['Search in this chat', () => document.querySelector('search-results').within(this.#chat.conversation)],
      ]))
    this.#composer.addEventListener('sent', () => this.#list.toLatest())
    this.#list.addEventListener('reply', ({ detail }) => this.#composer.reply(detail))
    this.#list.addEventListener('edit', ({ detail }) => this.#composer.edit(detail))
    follow(id => this.#show(id))
  }

  async jumpTo(conversationId, seq) {
    go(conversationId)
    await this.#show(conversationId)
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
    const chat = id && await attempt(roost.open(id))
    if (chat && chat === this.#chat) return
    if (id !== this.#wanted) return chat?.close()
    // On a phone the chat takes the place of the list: not before there is something to see, and a way back.
    document.getElementById('app').toggleAttribute('open', Boolean(chat))
    this.#leave?.()
    this.#chat?.close()
    this.#chat = chat
    this.#announced = null
    this.hidden = !chat
    document.getElementById('nothing-open').hidden = Boolean(chat)
    if (!chat) return id && go(null)
    this.#list.show(chat)
    this.#composer.show(chat)
    this.#leave = chat.subscribe(() => this.#draw())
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
    const news = this.#announced && groupNews(this.#announced, state)
    this.#announced = state
    if (news) note(news)
  }

  #details() { show('details', this.#chat) }
}

function statusOf({ type, typing, peer, memberCount }) {
  if (typing.length) return type === 'direct' ? 'typing…' : `${names(typing)} typing…`
  if (type === 'self') return 'Notes to yourself'
  if (type !== 'direct') return howMany(memberCount)
  if (peer?.online) return 'online'
  return peer?.lastSeen ? lastSeen(peer.lastSeen) : ''
}

customElements.define('chat-view', ChatView)
