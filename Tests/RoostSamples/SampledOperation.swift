import NIOCore
import RoostModel

@testable import RoostChat
@testable import RoostCore
@testable import RoostProtocol

/// An operation that has samples for round trips and the fuzzer.
protocol SampledOperation: ClientOperation {
    static func sample(using source: inout SampleSource) -> Self
}

extension ClientChange: SampledOperation {
    static func sample(using source: inout SampleSource) -> Self {
        let kinds: [Kind] = [
            .edit(type: source.word(), content: source.json()), .delete, .react([]), .react(["👍"]),
            .pin(source.sample()), .extended(ExtensionChange(poll: .vote(for: [0, 11]))),
            .extended(ExtensionChange(poll: .close)),
        ]
        return Self(id: source.sample(), conversation: source.sample(), target: source.seq(), kind: source.pick(kinds))
    }
}

extension ClientSend: SampledOperation {
    static func sample(using source: inout SampleSource) -> Self {
        let details = MessageDetails(
            replyTo: source.seq(), mentions: source.sample(), isSilent: source.sample(), ttl: 60,
            attachments: [Attachment(file: source.sample())])
        return Self(
            id: source.sample(), conversation: source.sample(), toUser: source.word(), type: source.word(),
            content: source.json(), details: source.sample() ? details : nil)
    }
}

extension ClientSubscription: SampledOperation {
    static func sample(using source: inout SampleSource) -> Self { Self(id: source.sample(), users: source.sample()) }
}

extension ClientAck: SampledOperation {
    static func sample(using source: inout SampleSource) -> Self { Self(source.sample()) }
}

extension ClientRead: SampledOperation {
    static func sample(using source: inout SampleSource) -> Self { Self(source.sample(), seq: source.seq()) }
}

extension ClientCall: SampledOperation {
    static func sample(using source: inout SampleSource) -> Self {
        let key: VoiceCall.Key = VoiceCall.Key(source.sample(), in: source.sample())
        let kinds: [Kind] = [
            .start(key.id, to: source.word(), isVideo: source.sample()), .answer(key, id: source.sample()),
            .decline(key, isBusy: source.sample()), .end(key), .alive(key), .signal(key, source.json()),
        ]
        return Self(source.pick(kinds))
    }
}

extension ClientFocus: SampledOperation {
    static func sample(using source: inout SampleSource) -> Self { Self(source.sample()) }
}

extension ClientOverview: SampledOperation {
    static func sample(using source: inout SampleSource) -> Self {
        Self(id: source.sample(), since: source.sample() ? source.word() : nil, people: source.sample())
    }
}

extension ClientDescribe: SampledOperation {
    static func sample(using source: inout SampleSource) -> Self { Self(source.sample()) }
}

extension ClientPing: SampledOperation {
    static func sample(using source: inout SampleSource) -> Self { Self() }
}

extension ClientSignal: SampledOperation {
    static func sample(using source: inout SampleSource) -> Self {
        let (seq, offset): (UInt64, UInt32) = (source.seq(), source.sample())
        let piece = TextPiece(seq: seq, offset: offset, text: source.word())
        let kinds: [Kind] = [
            .typing(source.sample()), .append(piece), .stop(seq: seq), .resend(seq: seq, offset: offset),
        ]
        return Self(source.pick(kinds), in: source.sample())
    }
}

extension ClientToken: SampledOperation {
    static func sample(using source: inout SampleSource) -> Self { Self(id: source.sample(), token: source.word()) }
}
