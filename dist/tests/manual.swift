// Uses what Clients/Swift/README.md and the guide name in their text, tables and snippets, as an app would.
// test_clients.py type-checks this file outside the package, and never runs it.
import Foundation
import RoostClient
import RoostModel

@MainActor func signingIn(data: Data) async throws {
    let messenger = try await Messenger(servers: [], store: nil, events: true, threads: true, getToken: { nil })
    messenger.isLean = true
    messenger.backlog = 1_000
    try await messenger.logIn(username: "ann", password: "battery staple", code: "123456")
    await messenger.resume()
    _ = (messenger.me, messenger.isLimited, messenger.pending, messenger.storageError, messenger.offlineReason)
    _ = [.signedOut, .suspended].contains(messenger.status)
    _ = [.disabled, .deleted, .removed, .revoked].contains(messenger.lastError?.reason)
    try await messenger.enablePush(at: .apns(deviceToken: data, sandbox: true))
    await messenger.suspend()
    await messenger.logOut()
}

let codes: [RoostError.Code] = [
    .nodeTooOld, .signOnRequired, .codeRequired, .wrongCode, .totpRequired, .alreadySent, .replaced, .rateLimited,
]

@MainActor func secondFactor(_ messenger: Messenger, _ credentials: Credentials, password: String) async throws {
    let client: RoostClient = messenger.client
    let token = try await messenger.token()
    _ = try await client.login(credentials, code: "123456").mustEnrol
    try await messenger.logIn(with: client.changePassword(from: password, to: password, token: token))
    let factor = try await client.beginSecondFactor(password: password, code: nil, token: token)
    let confirmed = try await client.confirmSecondFactor(code: "123456", token: token)
    let profile = try await client.profile(token: token)
    _ = (factor.uri, factor.key, confirmed.recoveryCodes, confirmed.token)
    _ = (profile.hasSecondFactor, profile.recoveryCodesLeft)
    try await client.removeSecondFactor(password: password, code: "123456", token: token)
    try await client.deleteAccount(removingMessages: false, password: password, code: "123456", token: token)
}

@MainActor func list(_ messenger: Messenger, id: ConversationID, user: ChatUser) async throws {
    for conversation in messenger.conversations {
        _ = (conversation.unread, conversation.mentions, conversation.threadUnread, conversation.threadMentions)
        _ = (conversation.badge, conversation.scheduled, conversation.revision, conversation.isDeleted)
    }
    _ = (messenger.totalUnread, messenger.notify, user.isGuest, user.status, user.isQuiet)
    try await messenger.loadMoreConversations()
    try await messenger.open(id).close()
    try await messenger.open(with: "bob").close()
    await messenger.markRead(id)
    try await messenger.block(user.id)
    try await messenger.changeSettings(notify: .mentions)
    try await messenger.deleteGroup(id)
}

@MainActor func chatting(_ chat: LiveChat, message: ChatMessage, pieces: AsyncStream<String>) async throws {
    _ = (chat.messages, chat.timeline, chat.firstUnread, chat.conversation)
    _ = (message.id, message.sender.name, message.text, message.progress, message.buttons, message.isScheduled)
    _ = [.sending, .read].contains(message.delivery)
    if case .failed = message.delivery { chat.retry(message) } else { await chat.discard(message) }
    try await chat.loadOlder()
    try await chat.jump(to: 1)
    try chat.send("Hello", files: [OutgoingFile([0], name: "zero")])
    try chat.edit(message, to: "Hello")
    try chat.delete(message)
    try chat.react(to: message, with: "👍")
    try chat.pin(message)
    try chat.forward(message)
    try chat.press("yes", in: message)
    await chat.markRead()
    await chat.keystroke()
    try await chat.changeSettings(isArchived: true)
    try await chat.changeSettings(notify: .all)
    try await chat.clear()
    try await chat.deleteForMe(message)
    _ = try await chat.stream(pieces)
    _ = [.open, .done, .interrupted].contains(message.stream)
    await chat.stop(message)
}

@MainActor func threadsAndPolls(_ messenger: Messenger, _ chat: LiveChat, message: ChatMessage) async throws {
    let thread: LiveThread = try await chat.thread(1)
    _ = (thread.summary, thread.messages, message.replies)
    try await thread.loadOlder()
    try thread.send("Hello")
    await thread.markRead()
    try await thread.follow()
    thread.close()
    let list = try await messenger.threads()
    try await list.loadMore()
    try await list.markRead()
    list.close()
    await chat.markRead(includingThreads: true)
    try chat.send("Where to?", poll: Poll(options: ["Lake", "Hills"]))
    try chat.vote(in: message, for: [1])
    try chat.closePoll(message)
    _ = try await chat.votes(in: message)
    _ = (message.poll?.counts, message.poll?.ownVotes, message.preview?.site)
    let url = "https://example.com"
    try await chat.send("Look", preview: messenger.preview(of: url))
}

@MainActor func scheduling(_ messenger: Messenger, _ chat: LiveChat) async throws {
    _ = try await chat.schedule("Good morning", at: messenger.now + 3_600)
    for message in try await messenger.scheduledMessages().messages where message.error != nil {
        try await messenger.reschedule(message, at: messenger.now, content: .string("Good evening"))
        try await messenger.unschedule(message)
    }
}

func requests(_ client: RoostClient, device: DeviceID, token: String) async throws {
    _ = try await client.setStatus(UserStatus(text: "Away"), token: token)
    _ = try await client.pauseNotifications(until: nil, token: token)
    let night = QuietHours.Range(days: QuietHours.Day.allCases, from: "22:00", to: "07:00")
    _ = try await client.setQuietHours(QuietHours(zone: "UTC", ranges: [night]), token: token)
    try await client.changeProfile(notify: .all, token: token)
    _ = try await client.upload([0], name: "zero", token: token)
    _ = try await client.threads(token: token)
    _ = try await client.conversations(since: nil, token: token)
    try await client.enablePush(on: device, at: .webhook(token: "hms:7f3a"), token: token)
}

func bot(_ session: RoostSession, message: Message, pieces: AsyncStream<String>) async throws {
    var options = SessionOptions()
    options.learnsNodes = true
    options.sendTimeout = 1_000
    let target = SendTarget.conversation(message.conversation)
    _ = try await session.send("Deploy?", buttons: Buttons([Buttons.Item("Yes", id: "yes")]), to: target)
    _ = try await session.stream(pieces, to: target, thread: message.thread ?? message.seq)
    _ = await session.slowModeWait(in: message.conversation)
    _ = (message.change?.pressedButton, session.messages)
}
