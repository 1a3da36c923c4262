package import NIOCore
public import RoostCore
package import RoostModel
package import RoostProtocol

/// A signal on its way to the leader of its conversation.
package struct UserSignal: FrameItem, Sendable, Equatable, WireValue {
    package var signal: ClientSignal
    package var user: UserID
    package init(_ signal: ClientSignal, from user: UserID) { (self.signal, self.user) = (signal, user) }

    static var tag: UInt8 { 0x49 }
    static func frame(_ items: [Self]) -> PeerFrame { .signals(items) }

    package func encode(into buffer: inout ByteBuffer) {
        signal.kind.encode(into: &buffer)
        signal.conversation.encode(into: &buffer)
        user.encode(into: &buffer)
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        try self.init(ClientSignal(buffer.read(), in: buffer.read()), from: buffer.read())
    }
}

/// A signal from the leader of a conversation to some sessions of a node.
package struct SessionNews: FrameItem, Sendable, Equatable, WireValue {
    package enum Kind: Sendable, Equatable {
        /// A frame to pass on as it is. With `needsFocus`, only to clients that have the conversation on screen.
        case text(ByteBuffer, needsFocus: Bool = false)
        /// Everybody who is typing. Each session leaves out its own user.
        case typing([UserID])
        /// The conversation has changed. Each session looks up how its user sees it.
        case changed
        /// More of a streamed message. Each session takes what it lacks.
        case piece(TextPiece)
        /// A frame for the sender of a streamed message.
        case aboutAnswer(ByteBuffer)
        /// For the sender of a streamed message: the leader has only so many bytes of it.
        case lacks(seq: UInt64, offset: UInt32)
        /// For sessions with `features=state`: their copy of something is out of date, and no event will say so.
        case outdated(Outdated)
        /// A member has a new profile. The session's node looks it up.
        case profile(UserID)
        /// The session may lack some members' marks. Its node looks them up.
        case receipts(needsFocus: Bool)
        /// The leader cannot say what the session has missed, so the client must begin a new one.
        case everything
    }

    /// Whether it may be dropped under load. The others are lost only with the stream, whose opening makes up for them.
    package var isDroppable: Bool {
        switch kind {
        case .text, .changed, .outdated, .profile, .receipts, .everything: false
        case .typing, .piece, .aboutAnswer, .lacks: true
        }
    }

    /// It is only for sessions that ask for streamed answers.
    package var isOfAnswer: Bool {
        switch kind {
        case .text, .typing, .changed, .outdated, .profile, .receipts, .everything: false
        case .piece, .aboutAnswer, .lacks: true
        }
    }

    package var kind: Kind
    package var conversation: ConversationID
    package var slots: [UInt32]
    package init(_ kind: Kind, in conversation: ConversationID, for slots: [UInt32]) {
        (self.kind, self.conversation, self.slots) = (kind, conversation, slots)
    }

    static var tag: UInt8 { 0x4a }
    static func frame(_ items: [Self]) -> PeerFrame { .news(items) }

    package func encode(into buffer: inout ByteBuffer) {
        kind.encode(into: &buffer)
        conversation.encode(into: &buffer)
        slots.encode(into: &buffer)
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        try self.init(buffer.read(), in: buffer.read(), for: buffer.read())
    }
}

extension SessionNews.Kind: WireValue {
    private enum Tag: UInt8, WireTag {
        case text = 1
        case typing = 2
        case changed = 3
        case piece = 4
        case aboutAnswer = 5
        case lacks = 6
        case outdated = 7
        case profile = 8
        case receipts = 9
        case everything = 10
    }

    package func encode(into buffer: inout ByteBuffer) {
        switch self {
        case .text(let text, let needsFocus): buffer.write(Tag.text, text, needsFocus)
        case .typing(let users): buffer.write(Tag.typing, users)
        case .changed: buffer.write(Tag.changed)
        case .piece(let piece): buffer.write(Tag.piece, piece)
        case .aboutAnswer(let text): buffer.write(Tag.aboutAnswer, text)
        case .lacks(let seq, let offset): buffer.write(Tag.lacks, seq, offset)
        case .outdated(let what): buffer.write(Tag.outdated, what)
        case .profile(let user): buffer.write(Tag.profile, user)
        case .receipts(let needsFocus): buffer.write(Tag.receipts, needsFocus)
        case .everything: buffer.write(Tag.everything)
        }
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        switch try buffer.readTag("news", as: Tag.self) {
        case .text: self = try .text(buffer.read(), needsFocus: buffer.read())
        case .typing: self = .typing(try buffer.read())
        case .changed: self = .changed
        case .piece: self = .piece(try buffer.read())
        case .aboutAnswer: self = .aboutAnswer(try buffer.read())
        case .lacks: self = try .lacks(seq: buffer.read(), offset: buffer.read())
        case .outdated: self = .outdated(try buffer.read())
        case .profile: self = .profile(try buffer.read())
        case .receipts: self = .receipts(needsFocus: try buffer.read())
        case .everything: self = .everything
        }
    }
}

extension ClientSignal.Kind: WireValue {
    private enum Tag: UInt8, WireTag {
        case typing = 1
        case append = 2
        case stop = 3
        case resend = 4
    }

    package func encode(into buffer: inout ByteBuffer) {
        switch self {
        case .typing(let isTyping): buffer.write(Tag.typing, isTyping)
        case .append(let piece): buffer.write(Tag.append, piece)
        case .stop(let seq): buffer.write(Tag.stop, seq)
        case .resend(let seq, let offset): buffer.write(Tag.resend, seq, offset)
        }
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        switch try buffer.readTag("signal", as: Tag.self) {
        case .typing: self = .typing(try buffer.read())
        case .append: self = .append(try buffer.read())
        case .stop: self = .stop(seq: try buffer.read())
        case .resend: self = try .resend(seq: buffer.read(), offset: buffer.read())
        }
    }
}

extension TextPiece: WireValue {
    package func encode(into buffer: inout ByteBuffer) { buffer.write(seq, offset, text) }

    /// Its text may be as long as a message.
    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        try self.init(seq: buffer.read(), offset: buffer.read(), text: buffer.readText("text", max: Int(Int32.max)))
    }
}
