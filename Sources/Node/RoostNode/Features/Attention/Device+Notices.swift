import RoostChat
import RoostCore
import RoostModel
import RoostProtocol

/// A session's copy of what its user's account says about notifications. A session has one once its client has asked
/// for an overview, which reads the account anyway.
struct NotifyingAccount: Sendable {
    private var copy: (quiet: QuietRule, blocked: [UserID])?
    /// Counts the reads of the account, so that only the latest one is kept.
    private var version: UInt32 = 0

    var isKept: Bool { version > 0 }

    /// Drops the copy. Returns the version to pass to `take` with the result of a read that begins now.
    mutating func beginRead() -> UInt32 {
        copy = nil
        version &+= 1
        return version
    }

    mutating func take(_ account: AccountRecord?, readAt version: UInt32) {
        if version == self.version { copy = account.map { ($0.quiet, $0.blocked) } }
    }

    func preferences(in context: NodeContext) -> NotifyPreferences? {
        copy.map { quiet, blocked in
            let isQuiet = quiet.isQuiet(at: context.clusterTime, offset: context.zoneOffset)
            return NotifyPreferences(level: quiet.level, blocked: blocked, isQuiet: isQuiet)
        }
    }
}

extension Device {
    /// Follows a message that has just been written with a `notice` frame, if it notifies the user.
    func giveNotice(of message: Message, on terms: NoticeTerms) {
        guard let notifies = terms.notifies(of: message.sender, by: notifying.preferences(in: context)) else {
            return node.onCore { $0.features.notices.consider(message, for: self) }
        }
        if notifies { write(NoticeFrame(message.conversation, seq: message.seq)) }
    }

    /// Renews the session's copy of the account. Without a copy, `NoticeSender` reads the account for each message.
    func accountChanged() {
        guard wantsNotices, notifying.isKept else { return }
        let version = notifying.beginRead()
        node.onCore {
            _ = $0.leaders.ask(AccountRead(self.user.id)) { [weak self] account in
                self?.onCore { $0.notifying.take(try? account.get(), readAt: version) }
            }
        }
    }
}
