internal import NIOCore
package import RoostModel

/// A message has the same fields over HTTP as in a `message` or `changed` frame.
extension Message: JSONRecord {
    package func writeFields(to json: inout JSONText) {
        json.field("id", id)
        json.field("conversation_id", conversation)
        json.field("seq", seq)
        if let change {
            if change.target != seq { json.field("target", change.target) }
            json.field("sender_id", sender)
            json.field("sent_at", microseconds: sentAt)
            change.kind.writeFields(of: self, to: &json)
            change.update?.writeFields(to: &json)
            details?.writeExtensions(in: .change, to: &json)
            return
        }
        if number > 0 { json.field("number", number) }
        json.field("revision", revision)
        json.field("sender_id", sender)
        json.field("origin_device_id", originDevice)
        json.field("type", type)
        json.field("content", content)
        json.field("sent_at", microseconds: sentAt)
        details?.writeFields(in: .message, to: &json)
        if let expiresAt { json.field("expires_at", microseconds: expiresAt) }
        state?.writeFields(to: &json)
    }

    init(_ json: JSONObject) throws(FrameError) {
        let (details, state) = try (MessageDetails(json), MessageState(json))
        try self.init(
            id: json.required("id"), conversation: json.required("conversation_id"), seq: json.required("seq"),
            number: json.optional("number") ?? 0, sender: json.required("sender_id"),
            originDevice: json.required("origin_device_id"), type: json.required("type"),
            content: json.required("content"), sentAt: json.time("sent_at"), details: details.isEmpty ? nil : details,
            state: state == MessageState() ? nil : state)
        if let revision: UInt64 = try json.optional("revision"), revision > seq { revisedAt = revision }
    }

    /// A `changed` frame does not say who wrote the target, or which device changed it.
    init(change json: JSONObject) throws(FrameError) {
        let kind = try MessageChange.Kind(json)
        try self.init(
            id: json.required("id"), conversation: json.required("conversation_id"), seq: json.required("seq"),
            sender: json.required("sender_id"), originDevice: .reader, type: kind == .edit ? json.required("type") : "",
            content: kind == .edit ? json.required("content") : ByteBuffer(), sentAt: json.time("sent_at"))
        if kind == .edit, json["mentions"] != nil || json["done"] != nil { details = try MessageDetails(json) }
        if kind == .delete || kind == .hide {
            var kept: MessageDetails = MessageDetails()
            try kept.readExtensions(received: json)
            details = MessageDetails(kept.extensions)
        }
        change = MessageChange(target: try json.optional("target") ?? seq, author: sender, kind: kind)
        if case .conversation = kind, json["changed"] != nil { change?.update = try ConversationUpdate(json) }
    }
}

extension MessageDetails {
    package func writeFields(in place: JSONPlace, to json: inout JSONText) {
        json.field("reply_to", ifPresent: replyTo)
        if !mentions.isEmpty { json.field(mentions: mentions) }
        if !attachments.isEmpty { json.field("attachments", attachments) }
        if isSilent { json.field("silent", true) }
        if isForwarded { json.field("forwarded", true) }
        stream?.writeFields(to: &json)
        json.field("meta", ifPresent: meta)
        writeExtensions(in: place, to: &json)
    }

    fileprivate init(_ json: JSONObject) throws(FrameError) {
        let mentions = try json.optional("mentions", "an array of user ids") {
            $0.elements { $0.string == "all" ? UserID.everybody : UserID(json: $0) }
        }
        try self.init(
            replyTo: json.optional("reply_to"), mentions: mentions ?? [], isSilent: json.optional("silent") ?? false,
            meta: json.optional("meta"), attachments: json.optional("attachments") ?? [],
            isForwarded: json.optional("forwarded") ?? false, stream: StreamStage(json))
        try readExtensions(received: json)
        if let end = try json.optional("expires_at", "a time", \.microseconds) {
            let lifetime = Double(end) - Double(try json.time("sent_at"))
            ttl = UInt32(exactly: (lifetime / 1_000_000).rounded())
        }
    }
}

extension JSONText {
    mutating func field(mentions: [UserID]) {
        field("mentions", mentions.map { $0 == .everybody ? "all" : $0.description })
    }
}

extension Attachment: JSONRecord, NestedRecord {
    package func writeFields(to json: inout JSONText) {
        json.field("file_id", file)
        guard !name.isEmpty else { return }
        json.field("name", name)
        json.field("type", type)
        json.field("size", size)
        json.field("width", ifPresent: width)
        json.field("height", ifPresent: height)
        json.field("preview", ifPresent: preview)
        if let duration { json.field("duration", microseconds: Timestamps.microseconds(duration)) }
        json.field("waveform", ifPresent: waveform)
    }

    /// Only `file_id` has to be valid: the server ignores what else a sender says about a file.
    init(_ json: JSONObject) throws(FrameError) {
        self.init(
            file: try json.required("file_id"), name: json["name"]?.string ?? "", type: json["type"]?.string ?? "",
            size: json["size"]?.unsigned ?? 0, width: try? json.optional("width"), height: try? json.optional("height"),
            preview: json["preview"]?.string, duration: try? json.optional("duration"),
            waveform: try? json.optional("waveform"))
    }
}

extension MembersChange {
    func writeFields(to json: inout JSONText) {
        json.field("added", added)
        json.field("removed", removed)
        json.object("roles") { for change in roles { $0.field(change.user.description, change.role.name) } }
    }

    init(_ json: JSONObject) throws(FrameError) {
        let roles = try json.required("roles", "an object of roles by user id") {
            $0.entries { id, value -> RoleChange? in
                guard let user = UserID(id), let role = MemberRole(name: value.string ?? "") else { return nil }
                return RoleChange(user: user, role: role)
            }
        }
        try self.init(added: json.required("added"), removed: json.required("removed"), roles: roles)
    }
}
