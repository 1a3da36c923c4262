package import RoostModel

/// An extension that an edit can set, or remove with null.
package protocol EditableExtension: JSONExtension {
    static var field: StaticString { get }
}

/// The extensions that an edit names.
package struct EditedExtensions: Sendable, Equatable {
    private static let kinds: [any EditableExtension.Type] = JSONExtensions.values.compactMap {
        $0 as? any EditableExtension.Type
    }

    package private(set) var tags: [UInt8] = []
    /// It has the values of those that are not removed.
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
