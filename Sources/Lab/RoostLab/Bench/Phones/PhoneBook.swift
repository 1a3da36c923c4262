/// Says who has a direct conversation with whom in the phone benchmark, in which users pay short visits to a cluster.
/// Users are numbered and form two sides, `left` and `right`. Each user talks only to *partners* on the other side.
struct PhoneBook: Equatable {
    /// The number of conversations that each visiting user has.
    let conversations: Int
    private let left: Int
    private let right: Int

    /// If there are too few users to have that many conversations among themselves, extra accounts become their
    /// partners. Those accounts never visit.
    init(users: Int, conversations: Int) {
        self.conversations = conversations
        let half = (users + 1) / 2
        let hasEnoughUsers = half >= conversations && users > 1
        left = hasEnoughUsers ? half : users
        right = hasEnoughUsers ? half : conversations
        visitors = users
    }

    /// The number of users who visit. They are numbered from 0.
    let visitors: Int
    var accounts: Int { left + right }

    /// Returns the user's partners. The user reads the history of the conversation with the first partner.
    func partners(of user: Int) -> [Int] {
        if user < left { return (0..<conversations).map { left + (user + $0) % right } }
        guard left == right else { return Array(0..<left) }
        return (0..<conversations).map { (user - $0) % left }
    }

    /// Whether the user writes the history that they and their first partner read.
    func writesHistory(_ user: Int) -> Bool { user < left }
}
