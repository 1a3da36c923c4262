// The public interface of the Roost client. Everything that an application needs is here; nothing else is exported.
//
//   import { Roost } from '/client.js'
//
// Values that the client hands out (conversations, messages, people) are immutable: one that has changed is a new
// object, so `===` tells whether something is to be drawn again. Times are milliseconds since 1970, like `roost.now()`.

/** Anything that JSON can say. */
export type Json = null | boolean | number | string | Json[] | { [key: string]: Json }

/**
 * State to bind to. `subscribe` and `getSnapshot` need no `this` and fit as they are: React
 * `useSyncExternalStore(chat.subscribe, chat.getSnapshot)`, Svelte `$chat`, Vue `chat.subscribe(s => ref.value = s)`.
 */
export interface Live<Snapshot> {
  /** Calls the listener at once and after each change. Returns what ends that. */
  readonly subscribe: (listener: (snapshot: Snapshot) => void) => () => void
  /** The same object until something changes. */
  readonly getSnapshot: () => Snapshot
  /** Calls the listener after each change; several changes in a row are one. */
  on(event: 'change', listener: () => void): () => void
}

// ---------------------------------------------------------------------------------------------------- the client

export interface RoostOptions {
  /**
   * Any nodes of the cluster: the others are learnt from them. An address may have a path, as in
   * `https://example.org/chat`, and in a browser it may be just that path. Default: the page's origin.
   */
  nodes?: string[]
  /**
   * Gives an access token, of Roost or of your own provider. Called when one is needed and shortly before one expires.
   * It may return a cached token: it is asked again until that is new.
   * Return null where the user has to sign in. Not needed by those who call `login`.
   * `connect` and `resume` ask again. If the token is another user's, everything of the former user is removed first.
   * A call that has not settled after 30 s counts as failed, and is repeated.
   */
  getToken?: () => Promise<string | null> | string | null
  /**
   * Which client of the user this is. Default: chosen once and kept in the store. A program without a `store` is named
   * after its file, so each run gets what was sent since the run before.
   */
  device?: string
  /**
   * What `message` tells a new device: `now` (default): messages from now on; `all`: everything that the user may read,
   * as a bot wants it that was written to before its first start.
   */
  start?: 'now' | 'all'
  /** Puts who joined, left or changed what into `chat.timeline`. These events count as messages do when loading. */
  events?: boolean
  /**
   * Keeps the replies of threads out of `chat.messages` and `chat.timeline`, unless they are `alsoInMain`. Without it
   * they stand among the other messages, as quotes of their root. A reply that has `failed` is always there.
   */
  threads?: boolean
  /**
   * Loads the members of a group only when its chat is opened, which makes lists much smaller. `chat.members` then
   * follows a moment after `open`. Ticks are live in the chat that was opened last, and for one's own last messages.
   */
  lean?: boolean
  /**
   * The most messages and changes that are replayed after connecting. Chats with more load their history when they are
   * opened, and listeners do not get what was left out. The counts are right either way. Default: no limit.
   */
  backlog?: number
  /** Turns on the event `notice`. All tabs that share a store need the same value. */
  notices?: boolean
  /** Where messages are kept on this device. Default: in browsers IndexedDB, apart for each path; else memory. */
  store?: Store
}

/**
 * - `idle`: `connect` was not called yet, or `close` or `suspend` was
 * - `connecting`: on the way to a node
 * - `online`
 * - `offline`: no node can be reached; the next attempt is at `retryAt`
 * - `signedOut`: there is no valid token. `login`, then `connect`. If it is the same user, open chats go on
 * - `replaced`: the same device is connected from elsewhere; `connect` takes over
 */
export type Status = 'idle' | 'connecting' | 'online' | 'offline' | 'signedOut' | 'replaced'

/**
 * Why this device's access has ended. The account is `disabled` or `deleted`, the device was `removed`, or its token
 * was `revoked`, as by a logout everywhere or a new password.
 */
export type AccountEnd = 'disabled' | 'deleted' | 'removed' | 'revoked'

export interface RoostState {
  status: Status
  /**
   * Why it is not online, if a node has said so. With `sign_on_required`, the token is paused until its user signs on
   * again, on any device. Everything is kept, and the client goes on trying. With `node_too_old`, the client is `idle`
   * until the nodes are upgraded and `connect` is called again.
   */
  error: RoostError | null
  /** Null until somebody has signed in. */
  me: Me | null
  /** While `offline`: when the next attempt is made, by the device's own clock. */
  retryAt: number | null
  /** How much of what the user did waits for an answer of the cluster, be it for want of a connection. */
  pending: number
  /** How many messages were refused, and stay on this device until they are retried or discarded. */
  failed: number
  /**
   * Set while the store can not be read or written (`storage`): it is tried again every second, and what the user does
   * waits. With `storage_denied` the browser forbids storage: everything works, but a reload forgets it.
   */
  storageError: RoostError | null
  /** It is `online`, but its node reaches no majority of the cluster, and no other is better. Messages may wait. */
  limited: boolean
  /** The call that rings in this tab or that it takes part in. One that has `ended` stays until the next. */
  call: Call | null
}

export class Roost implements Live<RoostState> {
  constructor(options?: RoostOptions)

  readonly status: Status
  readonly error: RoostError | null
  readonly me: Me | null
  readonly retryAt: number | null
  readonly pending: number
  readonly failed: number
  readonly storageError: RoostError | null
  readonly limited: boolean
  readonly call: Call | null
  /** It was made with `threads: true`, so chats leave out the replies. */
  readonly hasThreads: boolean
  /** The addresses of the nodes that are known, the current one first. */
  readonly nodes: string[]
  readonly subscribe: (listener: (state: RoostState) => void) => () => void
  readonly getSnapshot: () => RoostState

  on(event: 'change', listener: () => void): () => void
  on(event: 'status', listener: (status: Status) => void): () => void
  /**
   * The token has ended and there is no other: show the sign-in. With a `reason` the store was emptied: remove what you
   * keep of it too. Without one, and after `revoked`, unsent messages wait for the same user.
   */
  on(event: 'signedOut', listener: (reason?: AccountEnd) => void): () => void
  /**
   * The user's `settings()` and `blocked()`, or the team's settings, may have changed: load them again if you show
   * them. Both also come after each new connection.
   */
  on(event: 'settings' | 'team', listener: () => void): () => void
  /** A request has not reached a node. While the `status` is `online`, something in between may have stopped it. */
  on(event: 'unreachable', listener: () => void): () => void
  /**
   * A message of somebody else has arrived, once on this device, as programs that answer need it. A
   * streamed one comes when it has ended. Replies in threads come too: answer there with `thread: message.thread`.
   */
  on(event: 'message', listener: (message: Message, conversation: Conversation) => void): () => void
  /**
   * A message should chime or notify, by the rules of pushes. It needs the option `notices`, and comes at most once for
   * a message, in one tab. A message that is `mine` is a reminder.
   */
  on(event: 'notice', listener: (message: Message, conversation: Conversation) => void): () => void
  /**
   * Messages were deleted or cleared. The client's own objects follow by themselves; this is for copies that the
   * application holds, such as search results. Copies also have to go at their `expiresAt`.
   */
  on(event: 'gone', listener: (gone: Gone) => void): () => void
  /** A message was edited. This too is for copies: change those whose `editedAt` is earlier. */
  on(event: 'edited', listener: (edited: Edited) => void): () => void
  /** A message was pinned or unpinned, whether it is loaded or not. */
  on(event: 'pinned', listener: (pinned: Pinned) => void): () => void
  /** Somebody has pressed a button of the user's own message. Like `message`, it comes once, also after a restart. */
  on(event: 'pressed', listener: (press: Press) => void): () => void

  /** The cluster's time, in place of `Date.now()`: compare `sentAt` and `expiresAt` with this. */
  now(): number

  // -- signing in (without `getToken`)

  /**
   * Makes an account and signs in. While registration is closed it needs an operator's code as `invite`, and rejects
   * with `unknown_invite` or `registration_closed`. With open registration, a group's code joins that group.
   */
  register(username: string, password: string, options?: InviteOptions): Promise<Me>
  /**
   * Signs in. The token is kept in the store: after a reload `connect` is enough. An account with a second factor
   * needs its `code` or a recovery code, or this rejects with `code_required` or `wrong_code`. If the team requires a
   * factor and the account has none, this and `register` reject with `totp_required`: go on with `totp.begin`.
   */
  login(username: string, password: string, options?: { code?: string }): Promise<Me>
  /** Uses the code of a reset link and gives the username. It signs nobody in. Rejects with `unknown_link`. */
  resetPassword(code: string, password: string): Promise<string>
  /** Whose account a reset link leads to, without using it up. `joined` is false for a placeholder. */
  previewReset(code: string): Promise<{ username: string; name: string | null; joined: boolean }>
  /**
   * Signs in at the end of a login at an identity provider, as the built-in chat does. `ticket` is from
   * `POST /api/login/begin`, and `url` is where the browser has come back. Under the team's `signOnNeedsInvite`, a
   * first sign-on without a code that creates an account rejects with `invite_required`. With the `resetCode` of a
   * placeholder's link, the provider's user takes over that account.
   */
  finishLogin(login: { ticket: string, url: string, resetCode?: string } & InviteOptions): Promise<Me>
  /**
   * Begins to sign in without a password, with the code that another device has from `createLinkCode`. Case, spaces and
   * the hyphen do not matter. That device shows `deviceName`. Rejects with `unknown_link` or `rate_limited`.
   */
  claimLinkCode(code: string, deviceName: string): Promise<LinkClaim>
  /**
   * Ends the token, and removes what is stored on this device. `everywhere`: ends all of the user's tokens. Rejects
   * with `storage` if the store can not be emptied now: the user is signed out anyway, and it is tried again.
   */
  logout(options?: { everywhere?: boolean }): Promise<void>
  /** Whether the last sign-in on this device has run out of time. A page may then keep drafts for the next. */
  hasExpired(): Promise<boolean>

  // -- connection

  /**
   * Connects, and stays connected until `close`. Resolves as soon as there is something to show: what is stored on this
   * device, or else what a node says. Rejects with `unauthorized` where nobody is signed in. If other tabs are signed
   * in as somebody else, they are signed out: give each account its own `store` to use several at once.
   */
  connect(): Promise<void>
  /** Ends the connection. What is stored stays, what waits is sent after the next `connect`. */
  close(): Promise<void>
  /**
   * For an app that goes to the background. Closes the connection, so that the user counts as offline, and resolves
   * when what they did is stored. Open chats stay usable, and messages wait in the store for `resume` or `connect`.
   * The tabs of a browser share one connection, so it suspends them all.
   */
  suspend(): Promise<void>
  /**
   * Begins to connect at once, if somebody is signed in. Call it when the app comes to the foreground, and when the
   * network changes there.
   */
  resume(): Promise<void>
  /** Tries again now instead of at `retryAt`. */
  retryNow(): void

  // -- conversations

  /** One's own, live, the latest activity first. Always the same object. */
  conversations(): Conversations
  /**
   * Loads the threads that one follows, or only those with unread replies. Each call gives a list of its own, which is
   * live until it is closed. It needs a connection.
   */
  threads(options?: { unread?: boolean }): Promise<Threads>
  /**
   * Opens a conversation; `history` is how many messages to have at once (default 50). All who open it get the same
   * chat, which stays live until each of them has closed it. That holds for every function that gives a `Chat`. A call
   * that rejects needs no `close`. It rejects with `closed` if the user changes meanwhile.
   */
  open(conversationId: string, options?: { history?: number }): Promise<Chat>
  /** The direct conversation with somebody (an id or a username), which is made if need be; with oneself: notes. */
  openDirect(user: string, options?: { history?: number }): Promise<Chat>
  /** People are ids or usernames. In a `channel` only owner and admins may write. */
  createGroup(options: NewGroup): Promise<Chat>
  /**
   * Where the code of an invite link leads; null for an operator's code, which is for `register`. Needs no account and
   * uses nothing up. Rejects with `unknown_invite`, or with `rate_limited` after too many wrong codes. A member is
   * shown their group even if the code has expired or is used up.
   */
  previewInvite(code: string): Promise<Listing | null>
  /** Like `previewInvite`, but it also tells what a code for `register` does. */
  describeInvite(code: string): Promise<InviteDetails>
  /** Joins, unless one is a member, and opens. Also rejects with `not_allowed` (banned) and `limit_exceeded` (full). */
  acceptInvite(code: string, options?: { history?: number }): Promise<Chat>
  /**
   * The QR code of a text, such as an invite link, as rows of modules from the top. A dark module is true. Scanners
   * need four light modules around it. Rejects with `invalid_field` if the text has more than 512 bytes of UTF-8.
   */
  qrCode(text: string): Promise<boolean[][]>
  /** Open groups and channels, the largest first. */
  directory(options?: DirectoryOptions): Promise<DirectoryPage>
  /** One of the directory by its id. Rejects with `unknown_conversation` if it is not open. */
  previewGroup(conversationId: string): Promise<Listing>
  /**
   * Opens an open group without joining it. The chat has messages if the group is `readable`, is not stored or listed,
   * and is loaded again once a minute. Nothing can be sent, but an admin of the team can manage the group.
   */
  browse(conversationId: string, options?: { history?: number }): Promise<Chat>
  /** Like `acceptInvite`, for one of the directory. Rejects with `unknown_conversation` if it is not open. */
  join(conversationId: string, options?: { history?: number }): Promise<Chat>
  /**
   * Sends a message's content, files and preview to a conversation, which need not be open, as `forwarded`. A reply
   * leaves its thread behind, and a poll begins anew without votes.
   */
  forward(message: Message, conversationId: string): Promise<Message>
  /**
   * Asks a node for some messages of a conversation, which need not be open. They come oldest first, without those that
   * are gone or that the user may not read. They are copies: see the events `gone` and `edited`.
   */
  fetchMessages(conversationId: string, seqs: number[]): Promise<Message[]>
  /**
   * Asks a node what a link leads to, for the `preview` of a draft. Null if the page gives none or previews are off.
   * If they are off, it does not ask again for an hour.
   * Rejects with `rate_limited`, `unreachable` or `invalid_field`, and with the signal's reason when that is aborted.
   */
  previewLink(url: string, options?: { signal?: AbortSignal }): Promise<LinkPreview | null>
  /**
   * In one's own messages, newest first. Beside a filter, the text may be empty. With `incomplete`, some
   * conversations could not be searched.
   */
  search(text: string, options?: Omit<SearchOptions, 'cursor' | 'partial'>): Promise<Found[] & { incomplete?: true }>
  /** The same page by page. A page may be short or empty and still have a `cursor`. */
  searchPage(text: string, options?: SearchOptions): Promise<SearchPage>
  /**
   * An address for `<img>`, `<video>`, a link or `fetch`. It needs no token and works for at least a minute, so ask for
   * it when you need it. If it does not load, its node may be down: ask again with `fresh`. Of a link's preview it
   * gives the picture, and rejects with `unknown_file` if `fileId` is null.
   */
  fileURL(attachment: Attachment | LinkPreview, options?: { fresh?: boolean }): Promise<string>
  /** The same for an `avatar` that is an uploaded photo; null for any other. One has to be signed in. */
  avatarURL(avatar: string | null, options?: { fresh?: boolean }): Promise<string | null>

  // -- scheduled messages, which need a connection

  /**
   * Uploads the files, and has the cluster send the message at its time. In the `self` conversation it is a reminder.
   * Rejects like a send, and with `limit_exceeded` if the user has 100 already.
   */
  schedule(conversationId: string, content: Json, options: ScheduleOptions): Promise<ScheduledMessage>
  /** Those of all conversations, earliest first. Ask again when the values of a conversation's `scheduled` change. */
  scheduled(): Promise<ScheduledMessages>
  /** What is left out stays as it is in `item`. A failed one needs a new `at`. Rejects with `already_sent`. */
  reschedule(item: ScheduledMessage, change?: ScheduleChange): Promise<ScheduledMessage>
  /** Rejects with `already_sent`. */
  unschedule(item: Pick<ScheduledMessage, 'conversationId' | 'id'>): Promise<void>

  // -- calls

  /**
   * Opens the microphone, and the camera if there is one and `video` is set, and then calls. From then on `call` tells
   * what happens. If that user's call is ringing here, this answers it. Rejects with `in_call`, `insecure` (the page
   * has no HTTPS), `no_webrtc`, `unreachable`, or with the `DOMException` of `getUserMedia`.
   */
  startCall(userId: string, options?: { video?: boolean }): Promise<void>

  // -- people

  /**
   * By the beginning of a name, of two letters at least, or one character of Chinese, Japanese or Korean. `limit` is 20
   * unless it is given, and at most 50.
   */
  findPeople(name: string, options?: { limit?: number }): Promise<User[]>
  /**
   * Everybody who can be found, by name, the user included. `limit` is 50 unless it is given, and at most 100. Rejects
   * with `people_off` unless the cluster has `auth.list_people`.
   */
  listPeople(options?: { cursor?: string | null; limit?: number }): Promise<PeoplePage>
  /**
   * Calls the listener at once and whenever somebody's profile, presence or block changes. Presence is known for peers
   * of direct conversations and members of the chat in focus. Returns what ends it.
   */
  watchPerson(userId: string, listener: (person: Person & { readonly blocked: boolean }) => void): () => void
  /** Their direct messages don't arrive any more, and they can't add one to groups. */
  block(userId: string): Promise<void>
  unblock(userId: string): Promise<void>
  blocked(): Promise<User[]>
  /** Tells the operators about a message. */
  report(message: Message, reason?: string): Promise<void>

  // -- the account

  /** A `Blob` is a photo: only its location is removed, so scale it down first. Every signed-in user may see it. */
  updateProfile(profile: ProfileChange): Promise<Me>
  readonly agentTokens: AgentTokens
  readonly totp: SecondFactor
  readonly team: Team
  /** If this rejects with `totp_required`, the password is changed and the user signed out, as after such a login. */
  changePassword(old: string, fresh: string): Promise<void>
  settings(): Promise<Settings>
  updateSettings(settings: Partial<Settings>): Promise<Settings>
  /**
   * Has messages pushed to this device while it is not connected, until it signs out. Call it at each start, after
   * `connect`. With `clear: false` the device is not told when a pushed message is read or gone.
   * Fails with `unreachable` if the browser's push service does not answer within 15 s.
   */
  enablePush(address: PushAddress, options?: { clear?: boolean }): Promise<void>
  disablePush(): Promise<void>
  devices(): Promise<Device[]>
  /**
   * Gives this device a name of up to 40 characters for the user's list of devices. It is kept under `roost_devices` in
   * their `meta`, unless that is something else than null or an object. Call it at each start, after `connect`.
   */
  nameDevice(name: string): Promise<void>
  /**
   * Signs a device out; to connect again it needs a new login. With `linked`, so do the devices that it has linked, and
   * those that they have linked.
   */
  removeDevice(deviceId: string, options?: { linked?: boolean }): Promise<void>
  /** Makes a code with which a new device can sign in. Rejects with `forbidden` if this token cannot link one. */
  createLinkCode(): Promise<LinkCode>
  /**
   * Ends the account for good. An account with a password needs it, or the call rejects with `password_required`. One
   * with a second factor needs its `code`. Messages are kept by default.
   */
  deleteAccount(password?: string, options?: { messages?: 'keep' | 'remove'; code?: string }): Promise<void>
}

/** The messages with a `seq` between the two, both included. */
export interface Gone {
  readonly conversationId: string
  readonly from: number
  readonly to: number
}

export interface Pinned {
  readonly conversationId: string
  readonly seq: number
  readonly pinned: boolean
}

/** What a message says after an edit. */
export interface Edited extends Pick<Message, 'conversationId' | 'type' | 'content' | 'text'> {
  readonly seq: number
  readonly editedAt: number
  /** It is the end of a streamed message. */
  readonly done?: true
}

export interface SearchOptions {
  conversationId?: string
  /** `open` adds the groups that the user could read by joining. Default `own`. */
  scope?: 'own' | 'open'
  /** The sender's id or username. */
  from?: string
  has?: 'file' | 'link' | 'poll'
  /** Only messages in which others mention the user or everybody. */
  mentions?: boolean
  /** Sent before this time. */
  before?: number
  /** Sent at this time or later. */
  after?: number
  /** Default 20, at most 50. */
  limit?: number
  /** Of the page before. */
  cursor?: string | null
  /** For `searchPage`: while a part of the cluster is down, search the rest instead of failing. */
  partial?: boolean
}

export interface SearchPage {
  messages: Found[]
  /** Null at the end. */
  cursor: string | null
  /** Some conversations could not be searched. */
  incomplete?: true
}

export interface PageOptions {
  /** Default 50, at most 100. */
  limit?: number
  /** Of the page before. */
  cursor?: number | null
}

export interface MentionOptions extends PageOptions {
  /** Only those after this `seq`, and oldest first. With `readSeq`, they are the unread ones. */
  after?: number
}

export interface PinChangePage {
  /** Newest first. */
  changes: PinChange[]
  /** Null at the end. */
  cursor: number | null
}

export interface MessagePage {
  /** Newest first, unless asked for with `after`. They are copies, like the results of a search. */
  messages: Message[]
  /** Null at the end. */
  cursor: number | null
}

export interface Found extends Message {
  /**
   * Joined, the passage around the first match; the odd indexes are the matches. It is missing if the message was
   * edited during the search.
   */
  readonly excerpt?: string[]
  /** With the scope `open`: the group of the message, if it is not in the user's list. */
  readonly group?: Listing
}

// ------------------------------------------------------------------------------------------------- conversations

export interface ConversationsState {
  /** Pinned ones first, then by latest activity. Archived ones are among them: filter by `archived`. */
  items: Conversation[]
  /** False until the first page is there, from the store or a node. */
  loaded: boolean
  /** There are older ones: `loadMore`. */
  hasMore: boolean
  /** Unread messages in the main lines of those that are loaded, and neither muted nor archived. */
  unread: number
  /** The sum of `badge` over the same conversations. */
  totalUnread: number
  /** Unread replies in the threads that one follows, in all conversations that are loaded. */
  threadUnread: number
}

declare class Conversations implements Live<ConversationsState> {
  private constructor()
  readonly items: Conversation[]
  readonly loaded: boolean
  readonly hasMore: boolean
  readonly unread: number
  readonly totalUnread: number
  readonly threadUnread: number
  readonly subscribe: (listener: (state: ConversationsState) => void) => () => void
  readonly getSnapshot: () => ConversationsState
  on(event: 'change', listener: () => void): () => void

  get(conversationId: string): Conversation | undefined
  /** Asks a node for those with this name, loaded or not. It stops at about 50, which are then among `items` too. */
  find(name: string): Promise<Conversation[]>
  loadMore(): Promise<void>

  // What one sets for oneself, without opening the conversation. Seen at once, undone where the server refuses it.

  /** Marks the main line as read, and with `threads` all of the conversation's threads too. */
  markRead(conversationId: string, options?: { threads?: boolean }): void
  /** Sets `unreadFrom` to the `seq` of a message on all devices, until the user reads that far. Null clears it. */
  markUnread(conversationId: string, from: number | null): Promise<void>
  /** `until`: milliseconds since 1970, by `roost.now()`; true: for ever; false: not any more. */
  mute(conversationId: string, until?: number | boolean): Promise<void>
  /** Null follows `me.notify`. */
  setNotify(conversationId: string, notify: NotifyLevel | null): Promise<void>
  archive(conversationId: string, archived?: boolean): Promise<void>
  pin(conversationId: string, pinned?: boolean): Promise<void>
  /** Removes all messages there are by now, for oneself, on all devices. */
  clear(conversationId: string): Promise<void>
}

export interface Rules {
  /** An `open` one is in the directory, and anybody may join it. */
  readonly visibility: 'private' | 'open'
  /** With `all`, members may read what was sent before they joined. */
  readonly history: 'joined' | 'all'
  /** How long plain members wait between two messages: up to 86,400; 0: not at all. */
  readonly slowSeconds: number
  /** Every member may add people and make invite links. */
  readonly membersAdd?: boolean
  /** A closed group can be read, but takes no message, change or new member. */
  readonly closed?: boolean
}

export interface NewGroup extends Partial<Omit<Rules, 'closed'>> {
  /** A new UUID. Pass the same one when you try again after a lost response, and you get the group that was created. */
  conversationId?: string
  /** Without one, the group is shown by its members' names. */
  name?: string
  people: string[]
  type?: 'group' | 'channel'
  /** At most 500 characters. */
  description?: string
}

export interface Conversation extends Rules {
  readonly id: string
  readonly type: 'direct' | 'group' | 'channel' | 'self'
  /** What to show: the name, or those who take part. */
  readonly title: string
  readonly avatar: string | null
  /** What a group or channel is about. It is plain text, and may have several lines. */
  readonly description: string | null
  /** The other one of a `direct` conversation. */
  readonly peer: Person | null
  /** It may be a reply in a thread. */
  readonly lastMessage: Message | null
  /**
   * Somebody's reaction to the user's message with this `seq`, if no message has come since. Only a device that has
   * got the change knows of it.
   */
  readonly lastReaction: { readonly user: User; readonly emoji: string; readonly seq: number } | null
  /** When the last message was sent, even if it is gone since. The list is sorted by it. */
  readonly activeAt: number
  /** The `seq` up to which one has read. `chat.jumpTo(readSeq)` loads the first unread message. */
  readonly readSeq: number
  /** The `seq` up to which one has cleared it, on any device; 0 if never. */
  readonly clearedTo: number
  /** The `seq` from which the user has marked it as unread. The counts and `readSeq` do not change for that. */
  readonly unreadFrom: number | null
  /** In the main line, without deleted and expired messages. 0 in a conversation that one has left. */
  readonly unread: number
  /** Unread ones that mention one. */
  readonly mentions: number
  /** Unread replies in the threads that one follows. Nodes count them, so it changes only with a connection. */
  readonly threadUnread: number
  /** How many of those mention the user or everybody. */
  readonly threadMentions: number
  /** All that is unread in the main line and in those threads. A reply that is in both counts once. */
  readonly totalUnread: number
  /** The part of `totalUnread` that counts under its level, which is `notify ?? me.notify`. Muting leaves it alone. */
  readonly badge: number
  /** Null if it follows the account. */
  readonly notify: NotifyLevel | null
  /** How many scheduled messages the user has here; null if none. */
  readonly scheduled: { readonly waiting: number; readonly failed: number; readonly changedAt: number } | null
  /** Who is typing right now, without oneself. */
  readonly typing: User[]
  readonly muted: boolean
  /** Null where it is not muted; `Infinity`: for ever. */
  readonly mutedUntil: number | null
  readonly archived: boolean
  readonly pinned: boolean
  readonly memberCount: number
  /** After how many seconds its messages disappear; null: they stay. */
  readonly ttl: number | null
  /** One's own part; null: not a member any more, and nothing can be sent. */
  readonly role: Role | null
  /** One has blocked the other, and can't write to them either before `unblock`. */
  readonly blocked: boolean
  /** Until when one may not send, edit, react or pin. Null: one is not silenced; `Infinity`: until it is lifted. */
  readonly silencedUntil: number | null
  /** A private group of at most nine people without a name. It notifies as a direct chat does. */
  readonly groupChat: boolean
  /** Whether one may write here. */
  readonly canSend: boolean
  /**
   * The group was deleted. Only a chat that was open shows this, because the group leaves the list and the store. Its
   * messages are `gone` up to `Number.MAX_SAFE_INTEGER`.
   */
  readonly deleted: boolean
}

/** Under `mentions`, only direct chats, reminders, mentions and followed threads notify and count in the badge. */
export type NotifyLevel = 'all' | 'mentions'

export type Role = 'owner' | 'admin' | 'member'

/** A group or channel as those see it who are not in it. */
export interface Listing {
  readonly id: string
  readonly type: 'group' | 'channel'
  readonly name: string | null
  readonly avatar: string | null
  readonly description: string | null
  readonly memberCount: number
  readonly closed?: true
  /** Only from `previewGroup`: the user is no member, and may read the group with `browse`. */
  readonly readable?: boolean
}

export interface DirectoryOptions {
  /** Lists the closed groups in place of the others. */
  closed?: boolean
  /** Each of its words has to begin a word of the name. */
  query?: string
  /** Default 50, at most 100. */
  limit?: number
  /** Of the page before. */
  cursor?: string | null
}

export interface DirectoryPage {
  items: Listing[]
  /** Null at the end. */
  cursor: string | null
  /** A part of the cluster is down, so some may be missing. */
  incomplete?: true
}

export interface Invites {
  /** `expiresIn` is in seconds. Only this answer has the code. The link leads to the chat of the first of `nodes`. */
  create(limits?: { expiresIn?: number; maxUses?: number }): Promise<Invite & { code: string; link: string }>
  /** Oldest first, without expired ones. */
  list(): Promise<Invite[]>
  revoke(inviteId: string): Promise<void>
}

export interface Invite {
  readonly id: string
  readonly createdAt: number
  readonly expiresAt: number | null
  readonly maxUses: number | null
  readonly uses: number
}

/** The addresses at which other programs post into a group, in Slack's format. */
export interface Hooks {
  /** Only this answer has the address. If it fails, call it again with the same name: that makes no second hook. */
  create(name: string): Promise<Hook & { url: string }>
  list(): Promise<Hook[]>
  revoke(hookId: string): Promise<void>
}

export interface Hook {
  readonly id: string
  readonly name: string
  readonly creatorId?: string
  /** It is null if the creator's account is deleted, or if an import made the hook. */
  readonly creatorName?: string | null
  readonly createdAt: number
}

export interface Restriction {
  readonly user: User
  readonly banned: boolean
  /** `Infinity`: until it is lifted. */
  readonly silencedUntil: number | null
}

/** Something that happened to a conversation itself. It is never unread. */
export type ConversationEvent = MembersChanged | ConversationChanged

interface Happening {
  readonly id: string
  readonly conversationId: string
  readonly seq: number
  /** Who did it; null: an operator. Those who join or leave by themselves are the sender. */
  readonly sender: User | null
  readonly sentAt: number
}

export interface MembersChanged extends Happening {
  readonly kind: 'members'
  readonly added: User[]
  readonly removed: User[]
  /** Those that changed. */
  readonly roles: { readonly user: User; readonly role: Role }[]
}

/** Somebody has pinned or unpinned the message whose `seq` is `target`. It is not part of a `timeline`. */
export interface PinChange extends Happening {
  readonly kind: 'pin'
  readonly sender: User
  readonly target: number
  readonly pinned: boolean
}

export interface ConversationChanged extends Happening {
  readonly kind: 'conversation'
  /**
   * Has a key for each thing that changed, with its new value. A name or avatar that was replaced since may be
   * undefined. Empty for what version 1.0 stored, which changed name or avatar.
   */
  readonly changed: Partial<Rules & { name: string | null; avatar: string | null; ttl: number | null }>
}

// ---------------------------------------------------------------------------------------------------------- a chat

export interface MessageListState {
  conversation: Conversation
  /** Oldest first, without holes. Those not accepted yet stand at the end. */
  messages: Message[]
  /** The same messages and, in a chat of a client that was made with `events`, the events: those have a `kind`. */
  timeline: (Message | ConversationEvent)[]
  /** Up to 100 of the members; all after `loadMembers`. */
  members: Member[]
  /** Who is typing in the conversation right now, without oneself. */
  typing: User[]
  /** The first message that was unread when it was opened: for a line above it. */
  firstUnread: Message | null
  hasOlder: boolean
  /** Only after `jumpTo`: what follows is not loaded. */
  hasNewer: boolean
}

export interface ChatState extends MessageListState {}

/**
 * What a `Chat` and a `Thread` have in common. What is done to messages is seen at once and sent when there is a
 * connection, in order. The promises settle with the cluster's answer; whoever does not wait for one can pass it over,
 * a refusal too.
 */
declare class MessageList<State extends MessageListState = MessageListState> implements Live<State> {
  protected constructor()
  /** The id of the conversation. */
  readonly id: string
  /** Differs between a chat and each of its threads, so drafts can be kept under it. A chat's key is its `id`. */
  readonly key: string
  readonly conversation: Conversation
  readonly messages: Message[]
  readonly timeline: (Message | ConversationEvent)[]
  readonly members: Member[]
  readonly typing: User[]
  readonly firstUnread: Message | null
  readonly hasOlder: boolean
  readonly hasNewer: boolean
  readonly subscribe: (listener: (state: State) => void) => () => void
  readonly getSnapshot: () => State
  on(event: 'change', listener: () => void): () => void

  // -- messages

  /** A text, or more: see `Draft`. Half of an emoji becomes U+FFFD; what JSON can't say fails with `invalid_json`. */
  send(message: string | Draft): Promise<Message>
  /**
   * Sends a text that readers see growing, and resolves when the whole of it is accepted. If `pieces` throws, or the
   * text gets `too_large`, the message ends as `interrupted` and this rejects.
   */
  stream(pieces: Pieces, options?: StreamOptions): Promise<Message>
  /** Asks the sender of a message that is `streaming` to end it. Without a connection it does nothing. */
  stop(message: Message): void
  /** Sends one again that has `failed`. */
  retry(message: Message): Promise<Message>
  /** As `delete`, but only for one that is `sending` or has `failed`, and without waiting. */
  discard(message: Message): void
  /**
   * Replaces a text and whom it mentions. One that is not sent yet is sent as edited; one that has `failed`
   * needs a `retry`.
   */
  edit(message: Message, edit: Edit): Promise<Message>
  /** Replaces any content. With the same content, a new preview or other buttons do not mark it as edited. */
  edit(message: Message, content: Json, options?: EditOptions): Promise<Message>
  /**
   * For all (one's own; owner and admins: any), or only for oneself. One that is not sent yet never is, and its `send`
   * rejects with `discarded`. If a node may have it already, it is deleted there as soon as there is a connection.
   */
  delete(message: Message, options?: { for?: 'all' | 'me' }): Promise<void>
  /** Adds one's reaction, or takes it back where it is there already. `on` says which. `❤` is `❤️`. */
  react(message: Message, emoji: string, on?: boolean): Promise<Message>
  pin(message: Message, pinned?: boolean): Promise<Message>
  /**
   * Replaces one's whole choice in a poll with these indexes of its options; `[]` takes it back. Rejects with
   * `not_allowed` if the poll is closed by then.
   */
  vote(message: Message, options: number[]): Promise<Message>
  /** Ends a poll for good. Its sender, the owner and admins may. */
  closePoll(message: Message): Promise<Message>
  /** Rejects with `not_allowed` if somebody was first, it is for others, or the message was edited meanwhile. */
  press(message: Message, button: string): Promise<Message>
  /** Who has voted, and for what. */
  votes(message: Message): Promise<Voter[]>
  /** Who has it, and who has read it. */
  receipts(message: Message): Promise<Receipt[]>
  /** Who has reacted to it, and with what. */
  reactions(message: Message): Promise<Reactor[]>

  /**
   * Up to this message, or all. Call it when the user sees them, and again when they change: the mark stays before a
   * message that is `streaming`, so that its end is unread and pushed if the user has gone by then.
   */
  markRead(message?: Message): void
  /** Call it on each keystroke: others are told that one is typing, and when that has stopped. */
  keystroke(): void

  // -- moving through history

  /** Puts older messages before the others. */
  loadOlder(count?: number): Promise<void>
  /** After `jumpTo`: puts newer ones behind the others. */
  loadNewer(count?: number): Promise<void>
  /** Shows the messages around this one, such as a hit of a search or what a reply answers. It need not exist. */
  jumpTo(seq: number): Promise<void>
  jumpToLatest(): Promise<void>
  /** The messages here in which others mention the user or everybody, loaded or not. */
  mentions(options?: MentionOptions): Promise<MessagePage>

  loadMembers(): Promise<Member[]>
  /** Call it once for each time that you have opened it. The last `close` of a chat closes its threads too. */
  close(): void
}

export type { MessageList }

/** An open conversation. */
declare class Chat extends MessageList<ChatState> {
  private constructor()

  /**
   * Opens the thread of a message, which need not have replies yet; of a reply, the thread that it is in. `history` is
   * how many replies to have at once (default 50). Without a connection it shows what is stored. Rejects with
   * `unknown_message`.
   */
  thread(seq: number, options?: { history?: number }): Promise<Thread>
  /**
   * Finds threads whose root the user cannot read, because they joined later, or have hidden or cleared it. Gives the
   * latest reply of each, newest first, from among the conversation's latest 100 messages.
   */
  repliesWithoutRoot(): Promise<Message[]>
  /** Marks the main line. With `{ threads: true }` it marks everything, also in all threads. */
  markRead(upTo?: Message | { threads: boolean }): void
  pinned(options?: PageOptions): Promise<MessagePage>
  /** Who has last pinned or unpinned each message. */
  pinChanges(options?: PageOptions): Promise<PinChangePage>
  withFiles(options?: PageOptions): Promise<MessagePage>

  // -- the conversation

  rename(name: string): Promise<void>
  /** At most 500 characters. Null or a blank text removes it. */
  setDescription(description: string | null): Promise<void>
  /** A `Blob` is a photo, as in `updateProfile`. */
  setAvatar(avatar: Blob | FileURI | string | null, options?: { original?: boolean }): Promise<void>
  /** Messages sent from now on disappear after so many seconds; null: they stay. */
  setTtl(seconds: number | null): Promise<void>
  /** Ids or usernames. */
  addPeople(users: string[]): Promise<void>
  removePerson(userId: string): Promise<void>
  setRole(userId: string, role: 'admin' | 'member'): Promise<void>
  leave(): Promise<void>
  /** Erases a group or channel for everybody. Only its owner may. */
  deleteGroup(): Promise<void>
  /** Up to 20 of the members who are guests, for a group whose `members` are not all loaded. */
  guests(): Promise<User[]>

  // -- for owner and admins of a group or channel

  /** True for a chat from `browse`. */
  readonly isBrowsed?: boolean
  readonly invites: Invites
  readonly hooks: Hooks
  /** What is left out stays as it is. */
  setRules(rules: Partial<Rules>): Promise<void>
  /** Removes somebody (an id or a username), and keeps them from joining or being added. */
  ban(user: string): Promise<void>
  /** Lifts a ban, and silence too. */
  unban(user: string): Promise<void>
  /** `until`: milliseconds since 1970, by `roost.now()`; true: until it is lifted; false: lifts it. */
  silence(user: string, until?: number | boolean): Promise<void>
  /** All who are banned or silenced. */
  restrictions(): Promise<Restriction[]>
}

export interface ThreadState extends MessageListState {
  /** It may be `deleted`. Null if one cannot read it, or if it is not stored and there is no connection. */
  root: Message | null
  replies: Replies | null
  /** Followers are notified of replies, and have them counted as unread. */
  following: boolean
  /** 0 unless one follows it. */
  unread: number
  /** The `seq` up to which one has read this thread. */
  readSeq: number
}

/** An open thread. Its `messages` are the replies, without the root. `send`, `stream` and `markRead` act in it. */
declare class Thread extends MessageList<ThreadState> {
  private constructor()
  /** The `seq` of its root. */
  readonly seq: number
  readonly root: Message | null
  readonly replies: Replies | null
  readonly following: boolean
  readonly unread: number
  readonly readSeq: number
  /** Seen at once, and undone if no node takes it. Whoever replies or is mentioned follows again. */
  follow(on?: boolean): Promise<void>
}

export interface ThreadsState {
  /** The one with the latest reply first. */
  items: FollowedThread[]
  /** There are older ones: `loadMore`. */
  hasMore: boolean
  /** A part of the cluster is down, so some may be missing. They are asked for again. */
  incomplete: boolean
}

declare class Threads implements Live<ThreadsState> {
  private constructor()
  readonly items: FollowedThread[]
  readonly hasMore: boolean
  readonly incomplete: boolean
  readonly subscribe: (listener: (state: ThreadsState) => void) => () => void
  readonly getSnapshot: () => ThreadsState
  on(event: 'change', listener: () => void): () => void

  loadMore(): Promise<void>
  /** Marks all threads of all conversations as read. It needs a connection. */
  markRead(): Promise<void>
  /** Call it when the list is not on screen any more. */
  close(): void
}

export interface FollowedThread {
  /** `roost.conversations().get` knows it. */
  readonly conversationId: string
  /** The `seq` of its root. */
  readonly seq: number
  /** It may be `deleted`. Null if one cannot read it. */
  readonly root: Message | null
  readonly replies: Replies
  readonly unread: number
  /** Unread replies that mention one. */
  readonly mentions: number
}

export interface Edit {
  text: string
  /** Ids of members, or `all`; `[]` removes them. */
  mentions: string[]
}

/** What is left out stays, and null removes. */
export interface EditOptions {
  mentions?: string[]
  preview?: LinkPreview | null
  buttons?: NewButtons | null
}

export interface Draft {
  text?: string
  /** Instead of `text`: any content, with a `type` for clients to agree upon. A `text` may have the type `markdown`. */
  type?: string
  content?: Json
  /**
   * Up to 10 files, such as the `files` of an `<input>`. They are kept on this device until they are uploaded, and then
   * the message is sent. Messages without files do not wait for it.
   */
  files?: ArrayLike<Blob | FileDraft | FileURI>
  /** Sends the files unchanged. By default, photos and videos lose the place where they were taken. */
  original?: boolean
  replyTo?: Message
  /** The `seq` of the root of the thread to reply in. A `Thread` sets it by itself. */
  thread?: number | null
  /** Shows a reply of a thread in the main line too. */
  alsoInMain?: boolean
  /** Makes it a poll, with `text` as the question. It takes 2 to 12 different options of at most 400 bytes. */
  poll?: { options: string[]; multiple?: boolean }
  buttons?: NewButtons
  /** What `roost.previewLink` gave for a link in the text. */
  preview?: LinkPreview | null
  /** Ids of members, or `all`. */
  mentions?: string[]
  /** Nobody's phone rings. */
  silent?: boolean
  /** With false, sending leaves the conversation's unread messages unread. */
  markRead?: boolean
  /** W3C Trace Context. If it is sampled, the nodes log what they do with the message. */
  traceparent?: string
  /** Seconds after which it disappears, where that is not what the conversation has. */
  ttl?: number
  meta?: { [key: string]: Json }
}

export interface ScheduleChange extends Omit<Draft, 'files' | 'replyTo'> {
  /** By `roost.now()`, at most 366 days ahead. Up to a minute in the past means now. */
  at?: Date | number
  /** Replaces all files. To keep some, include them from the item's `attachments`. */
  files?: ArrayLike<Blob | FileDraft | FileURI | Attachment>
  /** A message that has been accepted. Null removes the quote. */
  replyTo?: Message | null
}

export interface ScheduleOptions extends Omit<ScheduleChange, 'text' | 'content'> {
  at: Date | number
  /** A UUID for the message. Scheduling with the same id again replaces it, so a failed request can be repeated. */
  id?: string
}

/** A message as it will be sent, with the same `id`. It is a copy, and does not update by itself. */
export interface ScheduledMessage extends Omit<Message, 'state'> {
  readonly at: number
  /** If it has `failed`, `error` says why, such as `not_member`, `silenced`, `blocked` or `overdue`. */
  readonly state: 'waiting' | 'failed'
  /** The message in the protocol's form, from which `reschedule` takes what stays. */
  readonly fields: { readonly [name: string]: any }
}

/** With `incomplete`, a part of the cluster is down, so some may be missing. */
export type ScheduledMessages = ScheduledMessage[] & { incomplete?: true }

type Texts = AsyncIterable<string | null | undefined> | Iterable<string>

/** An iterator is closed at its next piece after the end. A function gets a signal that is aborted at once. */
export type Pieces = Texts | ((signal: AbortSignal) => Texts | Promise<Texts>)

export interface StreamOptions extends Omit<Draft, 'text' | 'content' | 'files' | 'original' | 'poll' | 'preview'> {
  /** Whether a reader's `stop` ends the message with the text so far. Default: true. */
  stoppable?: boolean
}

/** A file with what only its sender can find out: the length of a voice note, the size and poster of a video. */
export interface FileDraft extends Pick<Attachment, 'width' | 'height' | 'preview' | 'duration' | 'waveform'> {
  blob: Blob
  /** As in a `Draft`, for this file alone. */
  original?: boolean
}

/**
 * A file in React Native, which must stay in place until it is sent. Meanwhile, its attachment's `blob` has no
 * bytes: show it with `fileURL`.
 */
export interface FileURI extends Omit<FileDraft, 'blob'> {
  /** Such as `file:///…` or `content://…`. */
  uri: string
  name?: string
  /** The media type, such as `image/jpeg`. Default: what the platform reports. */
  type?: string
}

/**
 * - `sending`: kept on this device until a node has accepted it, also over a reload
 * - `sent`: stored by the cluster; everybody will get it
 * - `delivered`, `read`: by all others; in large groups it stays `sent`, and `receipts` tells. Others' read
 *   marks are about the main line, so a reply that is only in its thread gets no further than `delivered`
 * - `failed`: refused, see `error`
 */
export type MessageState = 'sending' | 'sent' | 'delivered' | 'read' | 'failed'

export interface Message {
  /** Stays the same from sending on: the key for lists. */
  readonly id: string
  readonly conversationId: string
  /** Only events have one. */
  readonly kind?: undefined
  /** Its place in the conversation; null until it is accepted. */
  readonly seq: number | null
  readonly sender: User
  readonly mine: boolean
  /** Of others: always `sent`. */
  readonly state: MessageState
  readonly error: RoostError | null
  /** From 0 to 1 while its files are being uploaded, otherwise null. Only browsers report the steps between. */
  readonly progress: number | null
  /** It is `sending`, and goes by itself at `until`, by `roost.now()`. If several wait, the first goes then. */
  readonly waiting: { readonly reason: 'slow_mode'; readonly until: number } | null
  readonly sentAt: number
  /** `text`, or what clients agree upon. */
  readonly type: string
  readonly content: Json
  /** The content where that is a text, else ''. */
  readonly text: string
  /**
   * What it answers. `message` is null while that is not known on this device, and where it is gone. `seq` is 0 while
   * that message is not sent yet. A reply in a thread answers the root unless it quotes another message, so draw no
   * quote inside a thread if `seq` equals `thread`.
   */
  readonly replyTo: { readonly seq: number; readonly message: Message | null } | null
  /** The `seq` of the root, if it is a reply in a thread. */
  readonly thread: number | null
  /** It is a reply that stands in the main line too. */
  readonly alsoInMain: boolean
  /** Null unless it is the root of a thread with replies. A `deleted` message may have them too. */
  readonly replies: Replies | null
  /** The question is `text`. */
  readonly poll: Poll | null
  /** Set in the message that a call leaves. Its `sender` is the caller. */
  readonly call: CallSummary | null
  readonly buttons: Buttons | null
  /** The name of the agent that has sent it for its sender. */
  readonly agent: string | null
  /** An edit that removes the link removes its preview. */
  readonly preview: LinkPreview | null
  readonly attachments: Attachment[]
  readonly mentions: string[]
  /** The users in `mentions` whose names this device knows. */
  readonly mentioned: User[]
  /** Never true if the user has blocked the sender. */
  readonly mentionsMe: boolean
  readonly editedAt: number | null
  /** It is still being written: `text` is what has come so far. */
  readonly streaming: boolean
  /** It was streamed, and the rest of its text is missing, or cannot come because the user has left. */
  readonly interrupted: boolean
  /** For all; content and reactions are gone. */
  readonly deleted: boolean
  readonly reactions: Reaction[]
  readonly pinned: boolean
  readonly forwarded: boolean
  /** The cluster has sent it at a time that its sender chose. */
  readonly scheduled: boolean
  /** Its sender wants nobody to be notified of it. */
  readonly silent: boolean
  /** When it disappears. */
  readonly expiresAt: number | null
  readonly meta: { readonly [key: string]: Json } | null
}

/** The accepted replies of a thread that are neither deleted nor expired. */
export interface Replies {
  readonly count: number
  readonly lastSeq: number
  readonly lastAt: number
  /** The latest 5 different senders, latest first. */
  readonly userIds: string[]
  /** The same people, with their names. */
  readonly users: User[]
}

export interface Poll {
  readonly options: string[]
  /** One may choose several options. */
  readonly multiple: boolean
  readonly closed: boolean
  /** How many have chosen each option. One's own vote is in them at once. */
  readonly counts: number[]
  /** The indexes of the options that one has chosen. */
  readonly myVotes: number[]
}

export interface NewButtons {
  /** Up to 10. Each has either an `id`, with which it is pressed, or a `url`, which it opens. */
  readonly items: { label: string; id?: string; url?: string; style?: 'primary' | 'danger' }[]
  /** Only the first press counts. */
  readonly once?: boolean
  /** The ids of those who may press, or their usernames in a draft. If it is empty, every member may. */
  readonly for?: string[]
}

export interface Buttons extends Required<NewButtons> {
  /** The press that has won, with `once`. */
  readonly pressed: { readonly button: string; readonly user: User } | null
  /** `press` names it, so that nobody approves a text that they have not seen. */
  readonly revision: number
}

export interface Press {
  readonly message: Message
  readonly button: string
  readonly user: User
}

export interface Voter {
  readonly user: User
  /** Indexes of the poll's options. */
  readonly options: number[]
}

/** What a link leads to. The sender chooses all of it but `site`, so show that too. */
export interface LinkPreview {
  readonly url: string
  readonly title: string | null
  readonly description: string | null
  /** The real host of `url`. */
  readonly site: string
  /** Its picture: `roost.fileURL(preview)` gives the address. */
  readonly fileId: string | null
}

/** A file of a message. `roost.fileURL` gives its address. */
export interface Attachment {
  /** Missing until it is uploaded. */
  readonly id?: string
  readonly name: string
  /** Such as `image/jpeg`, as the sender gave it. */
  readonly type: string
  /** In bytes. */
  readonly size: number
  /** The size of a picture or a video, in pixels. Use it to reserve its room before it has loaded. */
  readonly width?: number
  readonly height?: number
  /** A tiny version of a picture as a `data:` address, to show until it has loaded. */
  readonly preview?: string
  /** Of audio or video, in seconds. */
  readonly duration?: number
  /** How loud it is over time: 1 to 256 whole numbers from 0 to 1,024. Scale them to the largest. */
  readonly waveform?: number[]
  /** The bytes of one's own file, until it is uploaded. */
  readonly blob?: Blob
}

export interface Reaction {
  readonly emoji: string
  readonly count: number
  /** One's own is among them. */
  readonly mine: boolean
}

export interface Reactor {
  readonly user: User
  readonly emoji: string[]
}

export interface Receipt {
  readonly user: User
  readonly delivered: boolean
  readonly read: boolean
}

// ---------------------------------------------------------------------------------------------------------- people

export interface User {
  readonly id: string
  readonly username: string
  /** What to show: the name they chose, the username, or "Deleted account". */
  readonly name: string
  readonly avatar: string | null
  /** A few words that they have written about themselves. */
  readonly about: string | null
  /** An operator or an API key has marked the account as that of a program. */
  readonly bot: boolean
  /** A guest has only the conversations that others have put them into, and cannot start, join or invite to any. */
  readonly guest: boolean
  /** They have deleted their account. Nobody can write to them. */
  readonly deleted: boolean
  /** An operator has closed their account, so they cannot sign in. */
  readonly disabled: boolean
  /** They are disabled because they were removed from the team. */
  readonly removed: boolean
  /** False for a placeholder: an import has made the account, and its person has not claimed it. */
  readonly joined: boolean
  /** It becomes null by itself when it ends. */
  readonly status: UserStatus | null
}

export interface UserStatus {
  readonly emoji: string | null
  /** At most 100 characters. */
  readonly text: string | null
  readonly until: number | null
}

/** What is left out stays, and null removes. */
export interface ProfileChange {
  name?: string | null
  avatar?: Blob | FileURI | string | null
  /** Uploads the photo unchanged, even if it says where it was taken. */
  original?: boolean
  /** At most 256 characters. */
  about?: string | null
  status?: Partial<UserStatus> | null
  notify?: NotifyLevel
  meta?: Json
}

export interface PeoplePage {
  readonly items: User[]
  /** For the next page; null at the end. */
  readonly cursor: string | null
  /** A part of the cluster is down, so somebody may be missing. */
  readonly incomplete?: boolean
}

/** Somebody whose coming and going one sees. */
export interface Person extends User {
  /** Null where one may not know it: only once they have written in a conversation that both belong to. */
  readonly online: boolean | null
  /** They have paused notifications, or have quiet hours now. Like `online`, it is not known of everybody. */
  readonly quiet: boolean
  readonly lastSeen: number | null
}

export interface Member extends Person {
  readonly role: Role
}

export interface Me extends User {
  readonly meta: Json
  readonly role: string
  /** The size of the largest file that one can send: 0 if uploads are off, and null until a node has told it. */
  readonly maxFileBytes: number | null
  /** The level of the conversations that have none of their own. */
  readonly notify: NotifyLevel
  /** Nothing should chime or notify now. */
  readonly quiet: boolean
  /** The address of the operator's meeting server, with `{room}` in place of a room's name. */
  readonly groupCallUrl: string | null
  readonly hasPassword: boolean
  /** The account has a second factor. */
  readonly totp: boolean
  readonly recoveryCodesLeft: number
  /** The links to reset the password that were made in the last 30 days, oldest first. Tell the user of them. */
  readonly resetLinks: readonly ResetLink[]
  /** The newest of `resetLinks`. */
  readonly resetLink: ResetLink | null
}

export interface ResetLink {
  readonly createdAt: number
  /** It is null if an operator has made the link. */
  readonly creatorId: string | null
  readonly used: boolean
}

export interface InviteOptions {
  invite?: string
  /** It is called if the user gets in but the invite cannot be followed, such as into a group that is full. */
  onInviteRefused?: (reason: RoostError) => void
}

/** These reject with `forbidden` for a wrong password, and with `code_required`, `wrong_code` or `rate_limited`. */
export interface SecondFactor {
  /** Show `uri` with `qrCode`, and `secret` as text. Replacing a factor needs a `code` of the old one. */
  begin(password: string, options?: { code?: string }): Promise<{ uri: string; secret: string }>
  /**
   * Turns the new factor on, signs the other devices out, and gives the recovery codes. Within 15 minutes of a
   * `totp_required`, it also completes that login.
   */
  confirm(code: string): Promise<string[]>
  remove(password: string, code: string): Promise<void>
}

/** For admins, and `invites` for members too under `membersInvite`. These reject with `no_team` or `forbidden`. */
export interface Team {
  settings(): Promise<TeamSettings>
  update(change: Partial<Omit<TeamSettings, 'registrationLocked' | 'lapsedDefaultGroups'>>): Promise<TeamSettings>
  /** Makes the signed-in user an admin, by the code of the link that `roost team setup` has printed. */
  becomeAdmin(code: string): Promise<void>
  readonly invites: TeamInvites
  /** All accounts by id, with the disabled ones. A page may be short: go on until `cursor` is null. */
  people(page?: { cursor?: string | null; limit?: number }): Promise<{ items: TeamPerson[]; cursor: string | null }>
  /**
   * Takes an id or a username. Rejects with `last_admin`, with `conflict` if an admin would be a guest, or with
   * `removal_pending` if somebody is enabled before their removal has finished.
   */
  updatePerson(user: string, change: TeamPersonChange): Promise<TeamPerson>
  /** Counts what `removePerson` would end. */
  previewRemoval(user: string): Promise<RemovalPreview>
  /**
   * Demotes and disables the account, takes it out of all groups, and ends its invites, agents' tokens, scheduled
   * messages and hooks. After `removing`, the cluster finishes that by itself. Rejects with `last_admin`.
   */
  removePerson(user: string, options?: { keepHooks?: boolean }): Promise<'removed' | 'removing'>
  /** The groups and channels that have members but no owner, at most 1,000. */
  ownerless(): Promise<OwnerlessGroup[]>
  /** The members of such a group whom this admin may name as its owner, at most 100. */
  possibleOwners(conversationId: string): Promise<User[]>
  /** Rejects with `conflict` unless the user is an active member of the group and no guest. */
  nameOwner(conversationId: string, user: string): Promise<void>
  /** The oldest 100 reports on messages of open groups. */
  reports(): Promise<TeamReport[]>
  closeReports(message: { conversationId: string; seq: number }): Promise<void>
  /** Deletes a message of an open group for everybody, and closes its reports. */
  deleteMessage(message: { conversationId: string; seq: number }): Promise<void>
  /** The code is for `resetPassword`, and the link leads to the chat of the first of `nodes`. */
  createResetLink(user: string): Promise<{ code: string; link: string; expiresAt: number }>
}

export interface TeamReport {
  readonly conversationId: string
  readonly conversationName: string | null
  readonly seq: number
  readonly reporter: User
  readonly reason: string
  readonly reportedAt: number
  /** The message as it is now. Null if it is gone. */
  readonly message: Message | null
}

export interface TeamSettings {
  readonly name: string
  /** An https URL, or a data URL of a PNG, JPEG, WebP or GIF picture, of at most 32,768 bytes. */
  readonly logo: string | null
  readonly registration: 'open' | 'closed'
  /** The cluster's configuration keeps registration closed. */
  readonly registrationLocked: boolean
  readonly membersInvite: boolean
  /** Whoever deletes their account may delete all their messages with it. */
  readonly membersErase: boolean
  /** The ids of at most 50 groups that each new account joins, unless it is a guest's. */
  readonly defaultGroups: readonly string[]
  /** Default groups that nobody joins, because no active admin may add people. Setting `defaultGroups` drops them. */
  readonly lapsedDefaultGroups: readonly { readonly id: string; readonly name: string | null }[]
  readonly requireTotp: boolean
  /** A first sign-on at an identity provider needs a link that creates an account. */
  readonly signOnNeedsInvite: boolean
}

export interface TeamPerson extends User {
  readonly role: 'admin' | 'user'
  readonly totp: boolean
  readonly hasPassword: boolean
  /** An admin may make a reset link for them. */
  readonly mayReset: boolean
  /** Who they are at an identity provider. */
  readonly linkedTo: string | null
  readonly createdAt: number
  /** They were removed from the team, and have not been enabled since. */
  readonly removed: boolean
}

export interface TeamPersonChange extends Partial<Pick<TeamPerson, 'role' | 'guest' | 'disabled'>> {
  /** With `guest: true`, this also takes them out of the default groups. `guest: false` always puts them in. */
  leaveDefaultGroups?: boolean
}

export interface RemovalPreview {
  readonly groups: number
  /** How many of the groups they own. */
  readonly owned: number
  readonly hooks: number
  readonly invites: number
  /** How many links that create an account end with the removal. */
  readonly signUpLinks: number
  readonly scheduled: number
}

export interface OwnerlessGroup {
  readonly id: string
  readonly name: string | null
  readonly type: 'group' | 'channel'
  readonly memberCount: number
}

/** Links that create an account. Members see only their own. */
export interface TeamInvites {
  /** `expiresIn` is in seconds. Only this answer has the code. */
  create(options?: { conversationIds?: string[]; guest?: boolean; expiresIn?: number; maxUses?: number }):
    Promise<TeamInvite & { code: string; link: string }>
  list(): Promise<TeamInvite[]>
  revoke(inviteId: string): Promise<void>
}

export interface TeamInvite extends Invite {
  readonly conversationIds: readonly string[]
  readonly guest: boolean
  /** It is null if an operator has made the invite. */
  readonly creatorId: string | null
}

export interface InviteDetails {
  /** The group of a group's invite. It is null for a code that creates an account. */
  readonly group: Listing | null
  /** The groups of a team's invite. Unless that is for guests, `acceptInvite` joins them with an existing account. */
  readonly groups: readonly Listing[]
  readonly guest: boolean
  /** Its user becomes the team's admin. */
  readonly setup: boolean
}

export interface Settings {
  /** Others are not told when one was online last. */
  hideLastSeen: boolean
  /** Others are not told how far one has read, nor is one told that of them. */
  hideReceipts: boolean
  /** Who may begin a direct conversation or add one to a group. `contacts`: those whom one has written to. */
  reachableBy: 'everyone' | 'contacts' | 'nobody'
  /** Nothing is pushed and no call rings until then. */
  quietUntil?: number | null
  quietHours?: QuietHours | null
}

export interface QuietHours {
  /** Such as `Europe/Berlin`. */
  zone: string
  /** Days are `mon` to `sun`, and times are like `18:00`. A range belongs to the day on which it begins. */
  ranges: { days: string[]; from: string; to: string }[]
}

/** They open only `/mcp`. `create` and `list` reject with `mcp_off` if the operator lets no agents in. */
export interface AgentTokens {
  /**
   * By default it may read all conversations for 90 days. `expiresIn` is in seconds. Only this answer has `token`.
   * If it fails, call it again with the same values: that makes no second token.
   */
  create(wanted: { name: string; scope?: 'read' | 'write'; conversationIds?: string[]; expiresIn?: number }):
    Promise<AgentToken & { token: string }>
  list(): Promise<AgentToken[]>
  revoke(tokenId: string): Promise<void>
}

export interface AgentToken {
  readonly id: string
  readonly name: string
  readonly scope: 'read' | 'write'
  /** Null if it opens all. */
  readonly conversationIds: string[] | null
  readonly createdAt: number
  readonly expiresAt: number
}

/** A service worker's registration, a Web Push subscription made elsewhere, or an app's token. */
export type PushAddress =
  | { pushManager: any }
  | { provider: 'webpush'; token: { endpoint: string; keys: { p256dh: string; auth: string } } }
  | { provider: 'apns'; token: string; sandbox?: boolean }
  | { provider: 'fcm' | 'webhook'; token: string }

export interface Device {
  readonly id: string
  /** What it has called itself with `nameDevice`, or else with `claimLinkCode`. */
  readonly name: string | null
  readonly cameBy: 'signIn' | 'link'
  /** The id of the device that has approved its link, if that is known. */
  readonly linkedBy: string | null
  /** The one that asks. */
  readonly current: boolean
  /** False once it has signed out, or its token has ended. */
  readonly signedIn: boolean
  readonly online: boolean
  readonly createdAt: number
  readonly lastSeen: number | null
  /** The node has restarted since the device left, so `lastSeen` may be up to a day too early. */
  readonly lastSeenIsApproximate?: true
}

/** A link, at the device that is signed in. After the code's end, waiting and approving reject with `unknown_link`. */
export interface LinkCode {
  /** Such as `7KQ2M-XW9RD`. It works once. */
  readonly code: string
  /** Opens the built-in chat with the code. Show it with `qrCode`. */
  readonly link: string
  readonly expiresAt: number
  /** Resolves when a device has presented the code. Show both values: the name is whatever that device has sent. */
  waitForClaim(options?: { signal?: AbortSignal }): Promise<{ deviceName: string; digits: string }>
  /**
   * Lets the device in. Call it only when the user has seen the same digits on both. An account with a second factor
   * needs its `code`, or this rejects with `code_required`, `wrong_code` or `rate_limited`, and can be called again.
   */
  approve(options?: { code?: string }): Promise<void>
  /** Ends the code, and refuses the device that has presented it. */
  cancel(): Promise<void>
}

/** A link, at the new device. Show `username` and `digits` while `finish` waits. */
export interface LinkClaim {
  /** The account that this device is about to enter. */
  readonly username: string
  readonly digits: string
  /** The username of another account that is signed in here now, or null. */
  replaces(): Promise<string | null>
  /**
   * Waits for the approval and signs in, as `login` does. Rejects with `unknown_link` if the link is refused or ends.
   * While another account is signed in, it rejects with `signed_in`: ask the user, and call it again with `replace`.
   * That account is signed out only once the link is approved.
   */
  finish(options?: { replace?: boolean; signal?: AbortSignal }): Promise<Me>
}

// ----------------------------------------------------------------------------------------------------------- calls

/** A class of browsers, named so that these types also compile for Node. */
type InBrowser<Name extends string> = typeof globalThis extends Record<Name, { prototype: infer Type }> ? Type : never

export interface Call {
  readonly id: string
  /** Null until a node has answered the start. At a first contact, the conversation exists only after the call. */
  readonly conversationId: string | null
  readonly peer: User
  /** This side has called. If both call at once, `id` changes and this turns false on one side. */
  readonly outgoing: boolean
  /** It was started as a video call. Either side can turn its camera on and off in any call. */
  readonly video: boolean
  /** `calling`: it rings at the other side. `ringing`: it rings here. `reconnecting`: the media are interrupted. */
  readonly state: 'calling' | 'ringing' | 'connecting' | 'connected' | 'reconnecting' | 'ended'
  readonly ending: CallEnding | null
  /** Why it was `refused`, such as `not_allowed` or `rate_limited`. */
  readonly error: RoostError | null
  /** When the media began, by `roost.now()`. Null before that, and once it has ended. */
  readonly connectedAt: number | null

  readonly muted: boolean
  readonly camera: boolean
  readonly screen: boolean
  /** What the other side sees: the screen if it is shared, else the camera. */
  readonly localVideo: InBrowser<'MediaStream'> | null
  /** The microphone. Its track's settings tell which one it is. */
  readonly localAudio: InBrowser<'MediaStream'> | null
  readonly remoteMuted: boolean
  /** Play it in an `<audio>` element. */
  readonly remoteAudio: InBrowser<'MediaStream'> | null
  /** Null while the other side sends no picture. It has no sound. */
  readonly remoteVideo: InBrowser<'MediaStream'> | null

  /** `video` is that of the call unless it is given. Rejects like `startCall`, and then the call goes on ringing. */
  answer(options?: { video?: boolean }): Promise<void>
  /** Cancels, declines or ends it. That takes effect here at once, also without a connection. */
  hangUp(): void
  /**
   * A call mutes itself when its last microphone is unplugged. Unmuting looks for one, and rejects with the
   * `DOMException` of `getUserMedia` if there is none.
   */
  setMuted(muted: boolean): Promise<void>
  /** Rejects with the `DOMException` of `getUserMedia`. */
  setCamera(on: boolean): Promise<void>
  /** Call it from a click. Rejects with the `DOMException` of `getDisplayMedia`, which phones do not have. */
  setScreen(on: boolean): Promise<void>
  /**
   * Changes to a device of `navigator.mediaDevices.enumerateDevices()`. For a phone's cameras, the id may be `user` or
   * `environment`. If that rejects, the device before it stays in use.
   */
  useDevice(kind: 'microphone' | 'camera', deviceId: string): Promise<void>
  /** WebRTC's statistics. Null before the call is answered, and once it has ended. */
  stats(): Promise<InBrowser<'RTCStatsReport'> | null>
}

/**
 * - `hung_up`: by either side
 * - `missed`, `declined`, `busy`: as in the history
 * - `elsewhere`: another device or tab has answered
 * - `refused`: by a node, see `error`
 * - `failed`: the media found no way between the two sides, which a relay would give them
 * - `lost`: the other side or the nodes could not be reached any more
 */
export type CallEnding = 'hung_up' | 'missed' | 'declined' | 'busy' | 'elsewhere' | 'refused' | 'failed' | 'lost'

export interface CallSummary {
  /** A call that the caller has cancelled is `missed`. */
  readonly outcome: 'answered' | 'missed' | 'declined' | 'busy'
  readonly video: boolean
  /** It was answered, but never connected. Its outcome is `missed`. */
  readonly failed?: true
  /** In seconds. 0 unless it was answered. */
  readonly duration: number
}

// ---------------------------------------------------------------------------------------------------------- errors

export class RoostError extends Error {
  /**
   * The server's code (docs/reference/client-protocol.md), such as `not_member`, or one of the client's own:
   * `unreachable`, `unauthorized`, `closed`, `full` (too much waits to be sent), `discarded`, `unreadable` (a file to
   * send is gone), `replaced`, `storage`, `storage_denied`, `unsupported` (the platform cannot do it), `node_too_old`
   * (the node is older than Roost 1.5).
   */
  readonly code: string
  /** Of an answer by HTTP. */
  readonly status: number | null
  /** Trying again later may help. */
  readonly retryable: boolean
  /** How many milliseconds to wait, as after `rate_limited`; 0 if the node did not say. */
  readonly retryAfter: number
  /** With `unauthorized`: somebody has ended the access, and the token has not merely expired. */
  readonly reason?: AccountEnd
  /** Of a refused `send` or `forward`: the id of the message, which stays in its chat as `failed`. */
  readonly messageId?: string
}

// ----------------------------------------------------------------------------------------------------------- stores

/**
 * Where messages are kept on this device. Records are plain JSON values under a key, in tables. Only a message whose
 * files wait for their upload contains `Blob`s: in a store that drops them, it fails as `unreadable` after a restart.
 */
export interface Store {
  /** Tabs of a browser that have the same store are one client: they share its connection. */
  readonly name?: string
  /** A lasting fault that the store works around: it becomes `roost.storageError`. Calls that throw are repeated. */
  readonly error?: RoostError | null
  /** All records of a table whose keys lie between the two, both included, in the order of the keys. */
  read(table: string, from: string, to: string): Promise<[key: string, value: any][]>
  /**
   * All or nothing. A value of null removes the record. Resolves when it is safe. A store that is full must reject, and
   * must still be able to remove a single record: the client then removes old copies, and writes again.
   */
  write(changes: [table: string, key: string, value: any][]): Promise<void>
  /** Removes everything. */
  clear(): Promise<void>
}

/** Forgets everything with the process. */
export function memoryStore(): Store
/** In the browser; `name` keeps several accounts apart. */
export function indexedDBStore(name?: string): Store

// The client makes these, so the module exports only their types.
export type { Chat, Conversations, Thread, Threads }
