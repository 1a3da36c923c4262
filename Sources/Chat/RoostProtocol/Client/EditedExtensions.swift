package import RoostModel

/// A message extension (a value that a feature adds to a message, such as a link preview) that an edit can set, or
/// remove with a JSON null.
package protocol EditableExtension: JSONExtension {
    static var field: StaticString { get }
}

/// The message extensions that an edit sets or removes.
package struct EditedExtensions: Sendable, Equatable {
    private static let kinds: [any EditableExtension.Type] = JSONExtensions.values.compactMap {
        $0 as? any EditableExtension.Type
    }

    /// The tags that identify the extensions which the edit sets or removes.
    package private(set) var tags: [UInt8] = []
    /// The new values of the extensions that the edit sets. Removed extensions have no value here.
    package private(set) var details = MessageDetails()

    package init() {}

    package init<Value: EditableExtension>(_ value: Value?) {
        tags = [Value.tag]
        details.extensions[Value.self] = value
    }

    init(in json: JSONObject, userID: (String) -> UserID?) throws(FrameError) {
        for kind in Self.kinds where json[kind.field] != nil {
            tags.append(kind.tag)
            try kind.read(sent: json, userID: userID, into: &details)
        }
    }

    func writeFields(to json: inout JSONText) {
        details.writeExtensions(in: .send, to: &json)
        for kind in Self.kinds
        where tags.contains(kind.tag) && !details.extensions.all.contains(where: { $0.tag == kind.tag }) {
            json.field(kind.field.description, String?.none)
        }
    }
}

extension UnchangedText: JSONExtension {
    package static func read(sent json: JSONObject, into details: inout MessageDetails) {}

    package static func read(received json: JSONObject, into details: inout MessageDetails) {
        guard json["same_text"]?.bool == true else { return }
        details.extensions[Self.self] = Self(editedAt: json["edited_at"]?.microseconds)
    }

    package func writeFields(in place: JSONPlace, of details: MessageDetails, to json: inout JSONText) {
        json.field("same_text", true)
        json.field("edited_at", microseconds: editedAt)
    }
}
