import Foundation
import Observation
import RoostClient
import RoostModel

/// The chat of `Clients/Swift/README.md`, word for word, with its input and output passed in.
@MainActor func chatOfTheReadme(
    arguments: [String], readLine: @escaping @Sendable () -> String?, print: @escaping @MainActor (String) -> Void
) async throws {
    // README
    let (me, password, partner) = (arguments[1], arguments[2], arguments[3])
    let messenger = try await Messenger(servers: Array(arguments[5...]), store: arguments[4])
    (messenger.isLean, messenger.backlog) = (true, 1_000)
    if messenger.status == .signedOut { try await messenger.logIn(username: me, password: password) }
    await messenger.resume()
    let chat = try await messenger.open(with: partner)

    let printing = Task {
        var printed: Set<ChatMessage.ID> = []
        for await messages in Observations({ chat.messages }) {
            for message in messages where message.stream != .open && printed.insert(message.id).inserted {
                print("\(message.sender.name): \(message.text)")
            }
            await chat.markRead()
        }
    }
    while let line = await Task.detached(operation: { readLine() }).value {
        try chat.send(line)
    }
    printing.cancel()
    await messenger.suspend()
    // README
}
