package import NIOCore
package import RoostCore
internal import RoostModel

/// An operation in a partition's log. Every replica decides it the same way when it applies the log in order.
///
/// Each command is one type that conforms to `StoredCommand`.
package indirect enum Command: Sendable, Equatable {
    case send(SendCommand)
    case createAccount(AccountRecord)
    case changeAccount(ChangeAccountCommand)
    case hideReceipts(HideReceiptsCommand)
    case revokeTokens(RevokeTokensCommand)
    case registerDevice(RegisterDeviceCommand)
    case seeDevices(SeeDevicesCommand)
    case forgetDevices(ForgetDevicesCommand)
    case dropCursors(DropCursorsCommand)
    case setUpPush(PushSetup)
    case subscribePush(SubscribePushCommand)
    case unsubscribePush(UnsubscribePushCommand)
    case advancePushMarks(AdvancePushMarksCommand)
    case createConversation(CreateConversationCommand)
    case importConversation(ArchivedConversation)
    case changeMembers(ChangeMembersCommand)
    case changeConversation(ChangeConversationCommand)
    case setMemberSettings(SetMemberSettingsCommand)
    case setBlocked(SetBlockedCommand)
    case reportMessage(MessageReport)
    case closeReports(CloseReportsCommand)
    case file(FileCommand)
    case advanceCursors(AdvanceCursorsCommand)
    case advanceFeed(AdvanceFeedCommand)
    case pauseFeed(PauseFeedCommand)
    case raiseFloors(RaiseFloorsCommand)
    case raiseIDFloors(RaiseIDFloorsCommand)
    case addSigningKey(SigningKey)
    case activateSigningKey(ActivateSigningKeyCommand)
    case removeSigningKey(RemoveSigningKeyCommand)
    case changeAPIKeys(ChangeAPIKeysCommand)
    /// The initial ring, or a newer one that the log has lost.
    case foundRing(Ring)
    case changeRing(RingChange)
    case later(LaterCommand)
}

/// The first byte of an encoded command. It is stored on disk: never reuse a number, and take a new one when a
/// command's fields change.
enum CommandTag: UInt8 {
    case send = 1
    case createAccount = 2
    case changeAccount = 3
    case registerDevice = 4
    case createConversation = 5
    case changeMembers = 6
    case advanceCursors = 7
    case addSigningKey = 8
    case seeDevices = 9
    case forgetDevices = 10
    case dropCursors = 11
    case strippedSend = 12
    case raiseFloors = 13
    case raiseIDFloors = 14
    case foundRing = 16
    case changeRing = 17
    case revokeTokens = 18
    case activateSigningKey = 19
    case removeSigningKey = 20
    case changeConversation = 21
    case setMemberSettings = 22
    case setBlocked = 23
    case reportMessage = 24
    case closeReports = 25
    case hideReceipts = 26
    case changeAPIKeys = 30
    case advanceFeed = 35
    case pauseFeed = 36
    case replacedSend = 37
    case setUpPush = 40
    case subscribePush = 41
    case unsubscribePush = 42
    case advancePushMarks = 43
    case file = 45
    case importedSend = 56
    case importConversation = 57
    case changeMembers2 = 58
    case setMemberSettings2 = 59
    case later = 255
}

/// One kind of command: its fields, its encoding and its traits.
protocol StoredCommand: WireValue {
    static var tag: CommandTag { get }
    /// The protocol version that introduced it. It is proposed only once every node speaks that version.
    static var since: UInt16 { get }
    /// Whether applying a late duplicate could undo later commands. Idempotent commands need no identity: a send has an
    /// id, an account has its salt, and cursors and floors only rise.
    static var needsIdentity: Bool { get }
    /// The partition whose log records it.
    var home: HomePartition { get }
    /// Whether its outcome depends on `CommandLimits`.
    var isLimited: Bool { get }
}

extension StoredCommand {
    static var since: UInt16 { 1 }
    static var needsIdentity: Bool { false }
    var isLimited: Bool { false }
}

/// A command that version 2 of the protocol decides by other rules. Its fields are the same, but it has a second tag,
/// because an entry must give the same result whenever it is replayed.
protocol RevisedCommand: StoredCommand {
    static var revisedTag: CommandTag { get }
    /// False for an entry with the first tag.
    var isRevised: Bool { get set }
}

extension RevisedCommand {
    fileprivate var unrevised: Self {
        var command = self
        command.isRevised = false
        return command
    }
}

/// Which partition something belongs to.
enum HomePartition {
    /// The partition that this id hashes to.
    case of(UUID128)
    /// Partition 0, which holds cluster-wide state.
    case first
    case at(PartitionID)
    /// The caller names the partition.
    case given

    static func of<Kind>(_ id: Identifier<Kind>) -> Self { .of(id.uuid) }

    func among(_ count: Int) -> PartitionID? {
        switch self {
        case .of(let uuid): PartitionID(of: uuid, count: count)
        case .first: 0
        case .at(let partition): partition.value < count ? partition : nil
        case .given: nil
        }
    }
}

extension Command {
    private var stored: any StoredCommand {
        switch self {
        case .send(let command): command
        case .createAccount(let command): command
        case .changeAccount(let command): command
        case .hideReceipts(let command): command
        case .revokeTokens(let command): command
        case .registerDevice(let command): command
        case .seeDevices(let command): command
        case .forgetDevices(let command): command
        case .dropCursors(let command): command
        case .setUpPush(let command): command
        case .subscribePush(let command): command
        case .unsubscribePush(let command): command
        case .advancePushMarks(let command): command
        case .createConversation(let command): command
        case .importConversation(let command): command
        case .changeMembers(let command): command
        case .changeConversation(let command): command
        case .setMemberSettings(let command): command
        case .setBlocked(let command): command
        case .reportMessage(let command): command
        case .closeReports(let command): command
        case .file(let command): command
        case .advanceCursors(let command): command
        case .advanceFeed(let command): command
        case .pauseFeed(let command): command
        case .raiseFloors(let command): command
        case .raiseIDFloors(let command): command
        case .addSigningKey(let command): command
        case .activateSigningKey(let command): command
        case .removeSigningKey(let command): command
        case .changeAPIKeys(let command): command
        case .foundRing(let command): command
        case .changeRing(let command): command
        case .later(let command): command
        }
    }

    private var traits: (tag: CommandTag, since: UInt16) {
        let stored = stored
        if let command = stored as? any RevisedCommand, command.isRevised { return (type(of: command).revisedTag, 2) }
        return (type(of: stored).tag, type(of: stored).since)
    }

    /// The command for a cluster that speaks `version`: by its former rules while some node does not know the revised
    /// ones. Nil if it has to wait for the upgrade.
    package func spoken(in version: UInt16) -> Command? {
        guard since > version else { return self }
        switch self {
        case .changeMembers(let command) where !command.isByOperator: return .changeMembers(command.unrevised)
        case .setMemberSettings(let command): return .setMemberSettings(command.unrevised)
        default: return nil
        }
    }

    package var sending: SendCommand? { if case .send(let send) = self { send } else { nil } }

    // Most commands are sends, so these avoid boxing them in an existential.

    private var isSend: Bool { if case .send = self { true } else { false } }
    package var since: UInt16 {
        if case .send(let send) = self { send.change?.kind.traits.since ?? 1 } else { traits.since }
    }
    package var needsIdentity: Bool { !isSend && type(of: stored).needsIdentity }
    package var isLimited: Bool { sending?.isLimited ?? stored.isLimited }
    /// The partition whose log takes it, among `count`; nil if it does not follow from the command.
    package func partition(count: Int) -> PartitionID? { (sending?.home ?? stored.home).among(count) }
}

extension Command: WireValue, BinaryCodable {
    package func encode(into buffer: inout ByteBuffer) {
        if let sending, let time = sending.importedTime {
            buffer.writeByte(CommandTag.importedSend.rawValue)
            buffer.write(time, sending.removedHash != nil, sending)
        } else if let sending {
            let whole: CommandTag = sending.originalHash == nil ? .send : .replacedSend
            buffer.writeByte((sending.removedHash == nil ? whole : .strippedSend).rawValue)
            sending.encode(into: &buffer)
            if let hash = sending.originalHash { buffer.writeInteger(hash) }
        } else {
            buffer.writeByte(traits.tag.rawValue)
            stored.encode(into: &buffer)
        }
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        switch try buffer.readTag("command", as: CommandTag.self) {
        case .send: self = .send(try buffer.read())
        case .strippedSend: self = .send(try .init(readingStripped: &buffer))
        case .replacedSend:
            var send: SendCommand = try buffer.read()
            send.originalHash = try buffer.readFixed() as UInt64
            self = .send(send)
        case .importedSend:
            let time: Int64 = try buffer.read()
            var send: SendCommand = try buffer.readFlag("stripped") ? .init(readingStripped: &buffer) : buffer.read()
            send.importedTime = time
            self = .send(send)
        case .importConversation: self = .importConversation(try buffer.read())
        case .createAccount: self = .createAccount(try buffer.read())
        case .changeAccount: self = .changeAccount(try buffer.read())
        case .hideReceipts: self = .hideReceipts(try buffer.read())
        case .revokeTokens: self = .revokeTokens(try buffer.read())
        case .registerDevice: self = .registerDevice(try buffer.read())
        case .seeDevices: self = .seeDevices(try buffer.read())
        case .forgetDevices: self = .forgetDevices(try buffer.read())
        case .dropCursors: self = .dropCursors(try buffer.read())
        case .setUpPush: self = .setUpPush(try buffer.read())
        case .subscribePush: self = .subscribePush(try buffer.read())
        case .unsubscribePush: self = .unsubscribePush(try buffer.read())
        case .advancePushMarks: self = .advancePushMarks(try buffer.read())
        case .createConversation: self = .createConversation(try buffer.read())
        case .changeMembers: self = .changeMembers(try ChangeMembersCommand(reading: &buffer).unrevised)
        case .changeMembers2: self = .changeMembers(try buffer.read())
        case .changeConversation: self = .changeConversation(try buffer.read())
        case .setMemberSettings: self = .setMemberSettings(try SetMemberSettingsCommand(reading: &buffer).unrevised)
        case .setMemberSettings2: self = .setMemberSettings(try buffer.read())
        case .setBlocked: self = .setBlocked(try buffer.read())
        case .reportMessage: self = .reportMessage(try buffer.read())
        case .closeReports: self = .closeReports(try buffer.read())
        case .file: self = .file(try buffer.read())
        case .advanceCursors: self = .advanceCursors(try buffer.read())
        case .advanceFeed: self = .advanceFeed(try buffer.read())
        case .pauseFeed: self = .pauseFeed(try buffer.read())
        case .raiseFloors: self = .raiseFloors(try buffer.read())
        case .raiseIDFloors: self = .raiseIDFloors(try buffer.read())
        case .addSigningKey: self = .addSigningKey(try buffer.read())
        case .activateSigningKey: self = .activateSigningKey(try buffer.read())
        case .removeSigningKey: self = .removeSigningKey(try buffer.read())
        case .changeAPIKeys: self = .changeAPIKeys(try buffer.read())
        case .foundRing: self = .foundRing(try buffer.read())
        case .changeRing: self = .changeRing(try buffer.read())
        case .later: self = .later(try buffer.read())
        }
    }
}
