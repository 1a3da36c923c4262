internal import Foundation
internal import RoostAPI
internal import RoostModel
internal import RoostSystem

/// Gives users of an import file the usernames that the operator has chosen with `--user`. A user's id follows from
/// their username, so every field that names the user is rewritten before the file is read. Lines keep their numbers.
struct UserRenaming {
    /// The fields in which a username may stand for an id.
    private static let userFields: Set<String> = [
        "user_id", "sender_id", "created_by", "added_by", "mentions", "blocked",
    ]
    /// The fields that are imported byte for byte.
    private static let opaqueFields: Set<String> = ["content", "meta"]

    private typealias Choice = (given: String, username: String, user: UserID)

    /// The choices by the users' ids in the file.
    private var choices: [UserID: Choice] = [:]
    /// The users whom the file names, by their ids in it.
    private var seen: Set<UserID> = []

    /// - Parameter usernames: the usernames in the cluster, by the usernames or ids in the file.
    init(_ usernames: [String: String]) throws(NodeRunError) {
        var flaws: [String] = []
        for (given, username) in usernames.sorted(by: { $0.key < $1.key }) {
            guard let old = UsernameRules.userID(named: given), let new = UsernameRules.userID(named: username),
                UserID(username) == nil || old == new
            else {
                flaws.append("--user must be two usernames, as in --user alex=alex.berg, not \(given)=\(username)")
                continue
            }
            if choices.updateValue((given, username, new), forKey: old) != nil {
                flaws.append("--user names \(given) twice")
            }
        }
        try ImportFile.refuse(flaws)
    }

    /// The chosen accounts, by their ids in the cluster.
    var chosen: Set<UserID> { Set(choices.values.map(\.user)) }

    mutating func apply(to data: Data) throws -> Data {
        guard !choices.isEmpty else { return data }
        var objects = ImportText(data)
        var end = 0
        let renamed = try ImportText.spooled { chunk in
            while chunk.count < ImportText.chunkBytes, let (_, bytes) = objects.next() {
                chunk += data[end..<bytes.lowerBound]
                chunk += rewritten(Array(data[bytes]))
                end = bytes.upperBound
            }
        }
        let flaws = choices.sorted { $0.value.given < $1.value.given }.compactMap { old, choice -> String? in
            guard seen.contains(old) else { return "--user names \(choice.given), who is not in the file" }
            guard seen.contains(choice.user), choices[choice.user] == nil else { return nil }
            return "--user: the file has another user called \(choice.username): choose a different name"
        }
        try ImportFile.refuse(flaws)
        return renamed
    }

    /// Rewrites one JSON object. Text that is no valid JSON stays invalid, and is refused when the file is read.
    private mutating func rewritten(_ object: [UInt8]) -> [UInt8] {
        var result: [UInt8] = []
        // `fields` has the name of the field that is being read, for each object around the present position.
        var fields: [String] = []
        var index = 0
        while index < object.count {
            guard object[index] == UInt8(ascii: "\"") else {
                if object[index] == UInt8(ascii: "{") { fields.append("") }
                if object[index] == UInt8(ascii: "}") { _ = fields.popLast() }
                result.append(object[index])
                index += 1
                continue
            }
            var end = index + 1
            while end < object.count, object[end] != UInt8(ascii: "\"") {
                end += object[end] == UInt8(ascii: "\\") ? 2 : 1
            }
            let string = object[index..<min(end + 1, object.count)]
            index = string.endIndex
            var replacement: String?
            if object[index...].first(where: { $0 > 0x20 }) == UInt8(ascii: ":"), !fields.isEmpty {
                fields[fields.count - 1] = Self.text(of: string)
            } else if let field = fields.last, !fields.contains(where: Self.opaqueFields.contains) {
                replacement = self.replacement(for: Self.text(of: string), in: field)
            }
            result += replacement.flatMap { try? JSONEncoder().encode($0) } ?? Data(string)
        }
        return result
    }

    private mutating func replacement(for text: String, in field: String) -> String? {
        guard field == "username" || Self.userFields.contains(field) else {
            return UserID(text).flatMap { choices[$0]?.user.description }
        }
        guard field != "mentions" || text != "all", let user = UsernameRules.userID(named: text) else { return nil }
        seen.insert(user)
        guard let choice = choices[user], choice.user != user else { return nil }
        return field == "username" ? choice.username : choice.user.description
    }

    private static func text(of string: ArraySlice<UInt8>) -> String {
        guard string.contains(UInt8(ascii: "\\")) else {
            return String(decoding: string.dropFirst().dropLast(), as: UTF8.self)
        }
        return (try? JSONDecoder().decode(String.self, from: Data(string))) ?? ""
    }
}
