/// Who talks to whom, from which server: worked out before anything is connected.
struct BenchPlan: Equatable {
    /// A WebSocket to open.
    struct Endpoint: Equatable {
        var user: Int
        var device: String
        /// Index into the servers.
        var server: Int
        /// Servers to fail over to when the connection is lost.
        var alternatives: [Int]
        var role: Role
        /// Of the user's devices.
        var isFirst: Bool { device == BenchPlan.sending || device == BenchPlan.receiving(0) }

        /// A device that is not in the plan.
        static func receiver(_ user: Int, device: String, at server: Int, of servers: Range<Int>) -> Endpoint {
            Endpoint(
                user: user, device: device, server: server, alternatives: servers.filter { $0 != server },
                role: .receiver)
        }
    }

    enum Role: Equatable {
        /// Sends in the conversation.
        case sender(conversation: Int)
        case receiver
        case idle
    }

    /// The first user makes it and sends in it.
    struct Conversation: Equatable {
        enum Kind: Equatable {
            case direct
            case group
        }
        var kind: Kind
        var users: [Int]
        /// Of each receiving user.
        var devices = 1
        /// How many devices receive a message of it.
        var receivers: Int { (users.count - 1) * devices }
    }

    /// Devices of one idle user, below the server's limit.
    static let idleDevicesPerUser = 16

    private(set) var users = 0
    private(set) var conversations: [Conversation] = []
    private(set) var endpoints: [Endpoint] = []

    /// - Parameters:
    ///   - groupSize: members of each group with its sender.
    ///   - devices: of each user who receives.
    ///   - senders: servers that senders use, in turns; indexes.
    ///   - refuges: where idle connections continue; nil: with the other idle servers, then their own again.
    init(
        pairs: Int, groups: Int, groupSize: Int, devices: Int = 1, idle: Int, senders: [Int], receivers: [Int],
        idleServers: [Int], refuges: [Int]? = nil
    ) {
        var turn = 0
        func endpoint(_ user: Int, _ device: String, _ role: Role, among servers: [Int]) -> Endpoint {
            turn += 1
            let chosen = servers[turn % servers.count]
            let alternatives = servers.filter { $0 != chosen } + [chosen]
            return Endpoint(user: user, device: device, server: chosen, alternatives: alternatives, role: role)
        }
        for pair in 0..<pairs {
            let conversation = conversations.count
            conversations.append(Conversation(kind: .direct, users: [users, users + 1], devices: devices))
            turn = pair
            endpoints.append(endpoint(users, Self.sending, .sender(conversation: conversation), among: senders))
            turn = pair
            for device in 0..<devices {
                endpoints.append(endpoint(users + 1, Self.receiving(device), .receiver, among: receivers))
            }
            users += 2
        }
        if groups > 0 {
            // Groups share receivers, because accounts are slow to create. Each has its own sender, who receives
            // nothing.
            let receiving = Array(users..<users + max(1, groupSize - 1))
            users += receiving.count
            for group in 0..<groups {
                let conversation = conversations.count
                conversations.append(Conversation(kind: .group, users: [users] + receiving, devices: devices))
                endpoints.append(endpoint(users, Self.sending, .sender(conversation: conversation), among: senders))
                users += 1
                turn = group
            }
            for user in receiving {
                for device in 0..<devices {
                    endpoints.append(endpoint(user, Self.receiving(device), .receiver, among: receivers))
                }
            }
        }
        let idleUsers = (idle + Self.idleDevicesPerUser - 1) / Self.idleDevicesPerUser
        for number in 0..<idle {
            var session = endpoint(users + number % idleUsers, "bench-i\(number)", .idle, among: idleServers)
            if let refuges { session.alternatives = Self.turned(refuges, by: number) }
            endpoints.append(session)
        }
        users += idleUsers
    }

    private static func turned(_ list: [Int], by number: Int) -> [Int] {
        let start = number % max(1, list.count)
        return Array(list[start...] + list[..<start])
    }

    private static let sending = "bench-s"
    private static func receiving(_ device: Int) -> String { device == 0 ? "bench-r" : "bench-r\(device + 1)" }

    var senderCount: Int { conversations.count }
}
