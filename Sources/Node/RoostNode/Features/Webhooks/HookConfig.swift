internal import RoostChat

package struct WebhookEndpoint: Sendable, Equatable {
    package var url: String
    /// Requests are signed with each. There are two while a secret is being replaced.
    package var secrets: [[UInt8]]
    package var allowPrivate: Bool
    package init(url: String, secrets: [[UInt8]] = [], allowPrivate: Bool = false) {
        (self.url, self.secrets, self.allowPrivate) = (url, secrets, allowPrivate)
    }
}

/// An item of `hooks` in `cluster.json`.
package struct HookConfig: Sendable, Equatable {
    package var name: String
    package var endpoint: WebhookEndpoint
    package var events: EventFilter
    package var batch = 100
    package var timeoutMilliseconds = 15_000
    /// Retention spares messages that the hook has not got until they are this old.
    package var holdSeconds = 259_200
    package init(name: String, endpoint: WebhookEndpoint, events: [String] = ["*"]) {
        self.name = name
        self.endpoint = endpoint
        self.events = EventFilter(events)
    }

    package func wants(_ type: String) -> Bool { events.includes(type) }
    /// False for a hook that takes only `EventFilter.explicitTypes`.
    package var followsLog: Bool { EventType.allCases.contains { wants($0.rawValue) } }
}

/// `before_send` in `cluster.json`.
package struct BeforeSendConfig: Sendable, Equatable {
    package var endpoint: WebhookEndpoint
    package var timeoutMilliseconds = 1_000
    package var acceptsOnFailure = false
    package init(endpoint: WebhookEndpoint) { self.endpoint = endpoint }
}

/// Selects events by patterns such as `message.created`, `member.*` or `*`.
package struct EventFilter: Sendable, Equatable {
    package static let types = EventType.allCases.map(\.rawValue) + explicitTypes

    package let patterns: [String]
    package init(_ patterns: [String]) { self.patterns = patterns }

    package static func isPattern(_ text: String) -> Bool { types.contains(where: EventFilter([text]).includes) }

    package func includes(_ type: String) -> Bool {
        patterns.contains { pattern in
            if pattern == "*" { return !Self.explicitTypes.contains(type) }
            return pattern.hasSuffix(".*") ? type.starts(with: pattern.dropLast()) : pattern == type
        }
    }
}
