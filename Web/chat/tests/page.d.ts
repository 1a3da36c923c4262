// What the type checker can't know by itself: the page's own elements, and what browsers have learnt since its release.
//   tsc --project Web/chat/tests

import type { Conversation, Message } from '/client.js'
import type { VoiceNote } from '../conversation/attachments/voice-note.js'
import type { UserAvatar } from '../conversation/people/avatar.js'
import type { ChatMessage } from '../conversation/message/chat-message.js'
import type { ChatView } from '../conversation/chat-view.js'
import type { MessageComposer } from '../conversation/composer/message-composer.js'
import type { MessageList } from '../conversation/list/message-list.js'
import type { PeoplePicker } from '../conversation/people/people-picker.js'
import type { ConversationList } from '../shell/sidebar/conversation-list.js'
import type { ConversationRow } from '../shell/sidebar/conversation-row.js'
import type { SearchResults } from '../shell/sidebar/search-results.js'
import type { SignIn } from '../shell/sign-in/sign-in.js'

declare global {
  interface HTMLElementTagNameMap {
    'roost-message': ChatMessage
    'roost-view': ChatView
    'roost-conversations': ConversationList
    'roost-conversation': ConversationRow
    'roost-composer': MessageComposer
    'roost-messages': MessageList
    'roost-people': PeoplePicker
    'roost-results': SearchResults
    'roost-voice': VoiceNote
    'sign-in': SignIn
    'roost-avatar': UserAvatar
  }
  interface HTMLElement {
    showPopover(): void
    hidePopover(): void
  }
  interface HTMLDialogElement { closedBy: string }
  /** Events of this page happen to elements. */
  interface EventTarget { closest(selector: string): Element | null }
  interface Array<T> {
    findLast(predicate: (value: T) => boolean): T | undefined
    toSorted(compare?: (one: T, other: T) => number): T[]
  }
  interface Navigator {
    setAppBadge?(count: number): Promise<void>
    clearAppBadge?(): Promise<void>
    wakeLock?: { request(type: 'screen'): Promise<{ release(): Promise<void> }> }
  }
  interface HTMLElementEventMap {
    'search-in': CustomEvent<Conversation>
    sent: CustomEvent<string>
    reply: CustomEvent<Message>
    edit: CustomEvent<Message>
  }
}
