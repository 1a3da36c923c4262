internal import NIOCore
internal import RoostCore
internal import RoostModel

/// An optional field in the binary form of a message, added after version 1 of the protocol: a tag, followed by the
/// value if it has one. Only fields that are set are written, in the order of their tags, so a new field changes
/// neither the bytes nor the hash of other messages.
enum TaggedField: WireValue {
    /// The tags of the fields that have no value. They are stored on disk, so never reuse a number. The tags of
    /// `ExtensionValue`s, which features add to messages, continue after these.
    enum Flag: UInt8, CaseIterable {
        case forwarded = 1
        case streaming = 2
        case done = 3
        case interrupted = 4

        var stream: StreamStage? {
            switch self {
            case .forwarded: nil
            case .streaming: .open
            case .done: .done
            case .interrupted: .interrupted
            }
        }
    }

    case flag(Flag)
    case value(any ExtensionValue)

    var tag: UInt8 {
        switch self {
        case .flag(let flag): flag.rawValue
        case .value(let value): value.tag
        }
    }

    func encode(into buffer: inout ByteBuffer) {
        buffer.writeByte(tag)
        if case .value(let value as any WireValue) = self { value.encode(into: &buffer) }
    }

    init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        switch try buffer.readTag("Tagged", as: Listed.self) {
        case .flag(let flag): self = .flag(flag)
        case .value(let kind): self = .value(try kind.init(reading: &buffer))
        }
    }

    /// What a field's first byte stands for.
    private enum Listed: RawRepresentable, CustomStringConvertible {
        case flag(Flag)
        case value(any (ExtensionValue & WireValue).Type)

        private static let all: [Listed] =
            Flag.allCases.map(Self.flag) + Features.extensions.flatMap { $0.values }.map { .value($0) }

        init?(rawValue: UInt8) {
            guard let listed = Self.all.first(where: { $0.rawValue == rawValue }) else { return nil }
            self = listed
        }

        var rawValue: UInt8 {
            switch self {
            case .flag(let flag): flag.rawValue
            case .value(let kind): kind.tag
            }
        }

        var description: String {
            switch self {
            case .flag(let flag): "\(flag)"
            case .value(let kind): "\(kind)"
            }
        }
    }
}

extension MessageDetails {
    /// The tagged fields that are set in these details, or nil if there are none.
    var taggedFields: [TaggedField]? {
        guard isForwarded || stream != nil || !extensions.isEmpty else { return nil }
        let flags = TaggedField.Flag.allCases.filter {
            $0 == .forwarded ? isForwarded : $0.stream == stream
        }
        return flags.map(TaggedField.flag) + extensions.all.map(TaggedField.value)
    }

    /// Sets the details from decoded fields. It refuses fields that are repeated, out of order or contradictory, so
    /// that the same details always have the same encoding.
    mutating func set(_ fields: [TaggedField]) throws(PeerCodecError) {
        guard zip(fields, fields.dropFirst()).allSatisfy({ $0.tag < $1.tag }) else { throw .invalid("tagged fields") }
        for field in fields {
            switch field {
            case .flag(.forwarded): isForwarded = true
            case .flag(let flag): stream = flag.stream
            case .value(let value): extensions.insert(value)
            }
        }
        guard taggedFields?.count == fields.count else { throw .invalid("tagged fields") }
    }
}
