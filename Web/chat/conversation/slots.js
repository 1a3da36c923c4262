// The places at which features add to the chat. A feature fills them in its `register.js`, and the floors below it read
// them without knowing who did. Within a slot, features come in the order of the list of features.

/**
 * @typedef {import('/client.js').Chat & ChatTraits & { rootSeq?: number }} Chat A thread has the `seq` of its root.
 * @typedef {import('/client.js').Conversation} Conversation
 * @typedef {import('/client.js').Message} Message
 * @typedef {import('./chat-view.js').ChatView} ChatView
 * @typedef {import('./composer/message-composer.js').MessageComposer} MessageComposer
 * @typedef {import('./composer/outgoing.js').Draft} Draft
 * @typedef {import('./list/message-list.js').MessageList} MessageList
 * @typedef {import('./message/chat-message.js').ChatMessage} ChatMessage
 * @typedef {[icon: string, label: string, run: () => unknown]} MenuEntry
 * @typedef {(MenuEntry | false | 0 | '' | null | undefined)[]} MenuEntries A menu leaves out the falsy ones.
 */

/**
 * A feature may give a list and a composer a chat of its own making, with these properties.
 * @typedef {object} ChatTraits
 * @property {boolean} [isPartial] The chat has only some of its conversation's messages, and may lack the last one.
 * @property {boolean} [isReadFromTop] The list opens at its top, and does not follow its end.
 * @property {(draft: Draft) => import('/client.js').Draft} [sendOptions] Returns what each message of a draft gets.
 */

// A message.

/**
 * @typedef {object} MessagePart
 * @property {keyof Message} name The part shows in messages that have this property, and is sent if a draft has it.
 * @property {string} module It loads with the first such message, and exports `draw(place, chat, message)`.
 * @property {boolean} [isAboveText] The part has the size of a card, even before its module has loaded.
 * @property {boolean} [hasTextAsTitle] The text keeps its size even if it is only an emoji.
 * @property {boolean} [replacesText] The message needs no text that the page can show.
 * @property {boolean} [isNotStored] An unfinished edit stores its message without this part.
 */
/** @type {MessagePart[]} */
export const messageParts = []

/**
 * How a message differs from a plain one.
 * @typedef {object} MessageTraits
 * @property {string} [alias] This name stands beside the sender's own.
 * @property {string[]} [remarks] These stand before the time.
 * @property {number} [foldedLength] This many characters show until the user asks for the rest.
 * @property {boolean} [hidesQuote]
 * @property {string} [quoteRoute] The quoted message is not in this list, so a click on the quote goes to this route.
 * @property {unknown} [topic] Messages of one sender are joined only if they have the same topic.
 * @property {boolean} [hasFooter] Something stands below the message, so the next one is not joined to it.
 * @property {boolean} [isRecord] Nobody wrote the message, so it can be neither copied nor forwarded.
 * @property {boolean} [isQuiet] The unread messages never begin with this one.
 * @property {boolean} [isNewToSender] The message can be unread although it is the user's own.
 */
/** @type {((message: Message, chat: Chat) => MessageTraits | undefined)[]} `traitsOf` merges what these return. */
export const messageTraits = []

/** @type {((place: HTMLElement, message: Message) => boolean)[]} Each returns whether it has drawn the text itself. */
export const messageTexts = []

/** @type {((item: ChatMessage, chat: Chat, previous?: Message) => void)[]} These run whenever a message has changed. */
export const messageMarks = []

/**
 * A button beside a message. A click on anything in the message whose `data-do` is this name runs it too.
 * @typedef {object} MessageTool
 * @property {string} name of the tool and of its icon
 * @property {() => string} label
 * @property {string} key presses it while the message has the focus
 * @property {(message: Message, chat: Chat) => boolean} isOffered
 * @property {(message: Message, list: MessageList) => void} run
 */
/** @type {MessageTool[]} */
export const messageTools = []

/** @type {((message: Message, list: MessageList) => void)[]} Ctrl+click and the space bar on a message run these. */
export const messagePickers = []

/**
 * The entries in the menu of a sent message, by their position. `content` is for what only some kinds of message offer.
 * @type {Record<'afterReply' | 'afterForward' | 'content' | 'afterCopy' | 'afterEdit' | 'moderation',
 *   ((message: Message, chat: Chat, list: MessageList) => MenuEntries)[]>}
 */
export const messageMenu = {
  afterReply: [], afterForward: [], content: [], afterCopy: [], afterEdit: [], moderation: [],
}

/**
 * For a message that stands for another one, these return the other one. Otherwise they return nothing.
 * @type {{ toCopy(message: Message): Message | undefined,
 *   toForward(message: Message): Promise<Message> | undefined }[]}
 */
export const messageOriginals = []

// The list of messages, the composer and the open chat. Each of them makes its own extensions once.

/**
 * @typedef {object} ListExtension
 * @property {(isOtherChat: boolean) => void} [clear] The list is about to show a chat, or none.
 * @property {(chat: Chat) => void} [change] The chat was opened, or has changed.
 * @property {(time: number | undefined, isAtEnd: boolean) => void} [move] The list was drawn or scrolled. The time is
 *   that of the first message in view.
 * @property {(seq: number) => Promise<unknown>} [locate] A jump leads to a message that the chat does not have.
 */
/** @type {((list: MessageList) => ListExtension)[]} */
export const listExtensions = []

/**
 * @typedef {object} ComposerExtension
 * @property {() => void} [clear] The composer is about to show a chat, or none.
 * @property {(chat: Chat) => void} [draw] The chat or its draft has changed.
 * @property {() => void} [input] The text or the files have changed.
 * @property {(event: KeyboardEvent) => void} [key] The composer has no use for this key in its field.
 * @property {() => Partial<Draft>} [draft] Returns what the extension adds to the message.
 * @property {(chat: Chat, draft: Draft) => void} [send] The draft is about to be sent.
 */
/** @type {((composer: MessageComposer) => ComposerExtension)[]} */
export const composerExtensions = []

/** @type {((composer: MessageComposer) => MenuEntries)[]} */
export const attachMenu = []

/**
 * These get each draft that the client has taken. The chat stays open until what they return has settled.
 * @type {((chat: Chat, draft: Draft, sent: Promise<Message>) => unknown)[]}
 */
export const afterSending = []

/**
 * @typedef {object} ViewExtension
 * @property {(chat: Chat) => () => void} [open] The view shows a conversation that exists. Returns what cleans up.
 * @property {(chat: Chat) => void} [draw] The chat has changed. It may be one that nobody has written in yet.
 */
/** @type {((view: ChatView) => ViewExtension)[]} */
export const viewExtensions = []

/** @type {((chat: Chat, list: MessageList) => MenuEntries)[]} The entries in the menu of the open chat. */
export const chatMenu = []

// Dialogs.

/**
 * A folded part of a dialog. Its module loads when it is unfolded, and `show` of that returns the content.
 * @typedef {{ title: () => string, module: string }} Section
 */

/** @type {((chat: Chat) => MenuEntry)[]} The buttons at the top of a group's details. */
export const groupTiles = []

/** @type {Section[]} The sections that a group's admins see in its details. `show` gets the chat. */
export const groupSections = []

/** @type {Section[]} The sections in the settings of the built-in chat. */
export const accountSections = []

/** @type {{ module?: string }} The dialog for links that create an account. `show` gets a group's chat, or nothing. */
export const signUpDialog = {}

// The list of chats, and the page.

/**
 * A filter above the chats that has a list of its own.
 * @typedef {object} ChatFilter
 * @property {string} name
 * @property {string} icon
 * @property {() => string} label
 * @property {string} module Its `show` gets the list of chats, and returns the list that takes its place.
 * @property {() => string | false} news says what is unread there
 */
/** @type {ChatFilter[]} */
export const chatFilters = []

/**
 * These add to a row's line if its message stands for the one at a place. They get the last node of the line.
 * @type {((end: ChildNode, place: import('../base/text/saved-note.js').Place) => void)[]}
 */
export const rowQuotes = []

/**
 * More messages for the search. The module exports `find(words, options)`, and `follow(listener)` for changes.
 * @type {{ title: () => string, module: string }[]}
 */
export const searchSources = []

/**
 * These run when an element has drawn its chats. Whatever they begin must end with the signal.
 * @type {((frame: HTMLElement, signal: AbortSignal) => void)[]}
 */
export const frameExtensions = []

/**
 * What only the built-in chat has.
 * @typedef {object} Page
 * @property {HTMLElement} chat its element
 * @property {{ isOn(): boolean, inTurn(work: (worker?: ServiceWorkerRegistration) => unknown): unknown }} notifications
 */
/** @type {((page: Page) => void)[]} These run when the built-in chat starts. */
export const pageExtensions = []

/** @type {(() => string | false)[]} The first text that one of these returns replaces the title of the tab. */
export const pageTitles = []
