internal import RoostHTTP
internal import RoostNode

/// The section `push`.
enum PushKeys {
    static func read(_ section: inout ConfigSection, _ push: inout PushConfig) throws(ConfigError) {
        push.allowsPrivate = try section.optionalBool("allow_private") ?? push.allowsPrivate
        push.contact = try section.optionalString("contact") ?? push.contact
        guard push.contact.hasPrefix("mailto:") || push.contact.hasPrefix("https://") else {
            throw section.failure("contact", "must start with mailto: or https://")
        }
    }

    /// Apple answers 403 to such contacts. The other services take them, so they are not errors.
    static func warnings(about push: PushConfig) -> [String] {
        let mailbox = push.contact.prefix { $0 != "?" }.dropFirst("mailto:".count).split(separator: "@")
        let mailHost = mailbox.count == 2 ? mailbox[1].lowercased() : nil
        let host = push.contact.hasPrefix("mailto:") ? mailHost : HTTPURL(push.contact)?.origin.host
        let labels = (host ?? "").split(separator: ".")
        let isPublic = labels.count > 1 && !["localhost", "local", "invalid", "internal", "test"].contains(labels.last)
        if isPublic, !push.contact.contains(where: { $0.isWhitespace || $0 == "<" }) { return [] }
        return [
            "push.contact: Apple may refuse every push to Safari and iPhones with this contact; "
                + "use an address at your public domain, such as mailto:ops@shop.example"
        ]
    }
}
