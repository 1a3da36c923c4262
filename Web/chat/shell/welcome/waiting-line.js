import { Follower } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { lastWords, wordsReady } from '../../base/text/summary.js'
import { followOriginal } from '../../conversation/originals.js'
import { hasFailure, writeLine } from '../../conversation/rows.js'
import { INDEXED_AFTER_MS } from '../../conversation/search/search-delay.js'

/** @typedef {import('/client.js').Conversation} Conversation */

/** The line of a chat on the start screen. It shows the latest mention of the user, or else the last message. */
export class WaitingLine extends Follower {
  /** @type {Conversation | undefined} */
  #chat
  /** @type {import('/client.js').Message | null | undefined} */
  #mention
  /** The count of mentions for which the latest was looked up. */
  #count = 0
  #timer = 0
  #stopFollowing = () => {}

  connectedCallback() {
    this.untilRemoved(() => this.#stop())
    this.#start()
  }

  /** @param {Conversation} chat @param {boolean} wantsMention */
  show(chat, wantsMention) {
    const count = wantsMention && !chat.lastMessage?.mentionsMe ? chat.mentions + chat.threadMentions || 1 : 0
    this.#chat = chat
    if (count !== this.#count) {
      this.#count = count
      this.#start()
    }
    this.#draw()
  }

  #start() {
    this.#stop()
    if (!this.#chat || !this.#count || !this.isConnected) return
    const { id: conversationId, activeAt } = this.#chat
    const timer = this.#timer = window.setTimeout(async () => {
      const [found] = await roost.search('', { conversationId, mentions: true, limit: 1 }).catch(() => [])
      if (!found?.seq || timer !== this.#timer) return
      this.#stopFollowing = followOriginal({ conversationId, seq: found.seq }, mention => {
        this.#mention = mention
        this.#draw()
      })
    }, roost.now() - activeAt < INDEXED_AFTER_MS ? INDEXED_AFTER_MS : 0)
  }

  #stop() {
    clearTimeout(this.#timer)
    this.#timer = 0
    this.#stopFollowing()
    this.#stopFollowing = () => {}
  }

  #draw() {
    if (!this.#chat) return
    if (hasFailure(this.#chat)) return writeLine(this, { words: [t('A scheduled message was not sent')] })
    const lastMessage = this.#mention ?? this.#chat.lastMessage
    writeLine(this, lastWords({ type: this.#chat.type, lastMessage }))
    wordsReady(lastMessage)?.then(() => this.#draw())
  }
}

customElements.define('roost-waiting-line', WaitingLine)
