package import NIOCore
package import RoostCore
package import RoostModel

/// An operation in a partition's log. Every replica decides it the same way when it applies the log in order.
package indirect enum Command: Sendable {
    /// Most commands are sends, so they are spared the existential.
    case send(SendCommand)
    case other(any StoredCommand)

    package init(_ command: some StoredCommand) { self = .other(command) }

    package var sending: SendCommand? { if case .send(let send) = self { send } else { nil } }
    private var stored: (any StoredCommand)? { if case .other(let command) = self { command } else { nil } }

    /// Nil for a command of another kind, at the price of one comparison.
    package func `as`<Kind: StoredCommand>(_ kind: Kind.Type) -> Kind? {
        guard case .other(let command) = self, type(of: command) == kind else { return nil }
        return command as? Kind
    }

    package var rights: OpenGroupRights {
        switch self {
        case .send(let send): send.rights
        case .other(let command): command.rights
        }
    }

    /// Returns the command for an actor with these rights, if it is of a kind that heeds them.
    package func with(_ rights: OpenGroupRights) -> Command {
        switch self {
        case .send(var send):
            send.rights = rights
            return .send(send)
        case .other(var command):
            command.rights = rights
            return .other(command)
        }
    }

    /// The protocol version that a node must speak to apply it.
    package var since: UInt16 {
        max(stored?.form.since ?? 0, rights == .membership ? PeerFrameCodec.oldest : PeerFrameCodec.roost2)
    }
    /// The oldest protocol version in which it can be proposed, if only by former rules.
    package var oldestVersion: UInt16 { stored?.neededVersion ?? PeerFrameCodec.oldest }

    package var needsIdentity: Bool { stored.map { type(of: $0).needsIdentity } ?? false }
    package var isLimited: Bool { sending?.isLimited ?? stored?.isLimited ?? false }
    package var extendedConversation: ConversationID? {
        if case .send(let send) = self { send.conversation } else { stored?.extendedConversation }
    }

    /// The conversation that it concerns, as far as it declares one.
    package var conversation: ConversationID? { loads?.conversation ?? stored?.entrants?.conversation }

    package var loads: (conversation: ConversationID, user: UserID)? {
        if case .send(let send) = self { (send.conversation, send.sender) } else { stored?.loads }
    }

    /// The partition whose log takes it, among `count`; nil if it does not follow from the command.
    package func partition(count: Int) -> PartitionID? { (sending?.home ?? stored?.home)?.among(count) }

    /// The command for a cluster that speaks `version`: by its former rules while some node does not know the revised
    /// ones. Nil if it has to wait for the upgrade.
    package func spoken(in version: UInt16) -> Command? {
        if version < PeerFrameCodec.roost2, rights != .membership { return with(.membership).spoken(in: version) }
        if version < PeerFrameCodec.roost2, var send = sending, send.details?.thread?.reachesAll == true {
            send.details?.thread?.reachesAll = false
            return .send(send)
        }
        guard since > version else { return self }
        guard let command = stored as? any RevisedCommand, oldestVersion <= version else { return nil }
        return .other(command.revised(for: version))
    }

    /// The command without what must not stay in the log; a send has `hash` in place of type and content. It replays
    /// with the same result. Nil if there is nothing to remove.
    package func stripped(hash: UInt64) -> Command? {
        switch self {
        case .send(let send): send.stripped(hash: hash).map(Command.send)
        case .other(let command): command.stripped.map(Command.other)
        }
    }
}

extension Command: Equatable {
    package static func == (a: Command, b: Command) -> Bool {
        if case .other(let command) = a { command.equals(b) } else { a.sending == b.sending }
    }
}

extension StoredCommand {
    fileprivate func equals(_ command: Command) -> Bool { self == command.as(Self.self) }

    /// How this value is written, and the protocol version that can read that.
    fileprivate var form: (tag: CommandTag, since: UInt16) {
        guard let command = self as? any RevisedCommand,
            let revised = type(of: command).revisions.first(where: { $0.version == command.revision })
        else { return (Self.tag, neededVersion) }
        return (revised.tag, max(revised.version, neededVersion))
    }
}

extension Command: WireValue, BinaryCodable {
    package func encode(into buffer: inout ByteBuffer) {
        rights.encodeAsPrefix(into: &buffer)
        switch self {
        case .send(let send): send.encodeWithTag(into: &buffer)
        case .other(let command):
            let tag = command.form.tag
            assert(ListedCommand(rawValue: tag.number) != nil, "no feature lists \(tag.name)")
            buffer.writeByte(tag.number)
            command.encode(into: &buffer)
        }
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        let first = try buffer.readTag("command", as: ListedCommand.self)
        guard case .rights = first else {
            try self.init(reading: &buffer, as: first)
            return
        }
        let rights: OpenGroupRights = try buffer.read()
        let listed = try buffer.readTag("command", as: ListedCommand.self)
        self = try Command(reading: &buffer, as: listed).with(rights)
        guard self.rights != .membership else { throw .invalid("rights") }
    }

    private init(reading buffer: inout some WireSource, as listed: ListedCommand) throws(PeerCodecError) {
        switch listed {
        case .rights: throw .invalid("rights")
        case .send(let tag): self = .send(try SendCommand(reading: &buffer, after: tag))
        case .other(_, let kind): self = .other(try kind.init(reading: &buffer))
        case .revised(_, let kind, let version): self = .other(try kind.init(reading: &buffer).revised(for: version))
        }
    }
}

/// What a command's first byte stands for.
private enum ListedCommand: RawRepresentable, CustomStringConvertible {
    case send(SendCommand.Tag)
    case other(CommandTag, any StoredCommand.Type)
    case revised(CommandTag, any RevisedCommand.Type, version: UInt16)
    case rights

    private static let byNumber: [ListedCommand?] = {
        var listed = [ListedCommand?](repeating: nil, count: 256)
        listed[Int(OpenGroupRights.prefix)] = .rights
        for kind in Features.commands {
            guard let revised = kind as? any RevisedCommand.Type else {
                listed[Int(kind.tag.number)] = .other(kind.tag, kind)
                continue
            }
            for (version, tag) in [(revised.firstRevision, kind.tag)] + revised.revisions {
                listed[Int(tag.number)] = .revised(tag, revised, version: version)
            }
        }
        return listed
    }()

    init?(rawValue: UInt8) {
        guard let listed = SendCommand.Tag(rawValue: rawValue).map(Self.send) ?? Self.byNumber[Int(rawValue)] else {
            return nil
        }
        self = listed
    }

    var rawValue: UInt8 {
        switch self {
        case .rights: OpenGroupRights.prefix
        case .send(let tag): tag.rawValue
        case .other(let tag, _), .revised(let tag, _, _): tag.number
        }
    }

    var description: String {
        switch self {
        case .rights: "rights"
        case .send(let tag): "\(tag)"
        case .other(let tag, _), .revised(let tag, _, _): "\(tag.name)"
        }
    }
}
