/// Says which users visit the cluster in one run of the phone benchmark, and how many visits there are.
struct PhoneTurns: Equatable {
    /// The number of users who take turns to visit. They are numbered from 0.
    let users: Int
    /// The number of visits before the measurement.
    let warmup: Int
    /// The number of visits that are measured.
    let measured: Int

    /// With the steps `connect` and `since`, a phone comes back to find a new message, which its session receives only
    /// once. So each such phone visits only once, and the run is shorter if there are too few phones.
    init(_ book: PhoneBook, _ steps: [PhoneStep], rate: Double, warmupSeconds: Double, seconds: Double) {
        users = steps.contains(.since) ? book.returning : book.visitors
        let before = Int(rate * warmupSeconds)
        let during = Int(rate * seconds)
        if steps.contains(.since), steps.contains(.connect), before + during > users {
            warmup = users * before / (before + during)
            measured = users - warmup
        } else {
            warmup = before
            measured = during
        }
    }

    /// Returns the users who visit at least once if the user `first` has the first turn.
    func visitors(from first: Int) -> [Int] { (0..<min(users, warmup + measured)).map { (first + $0) % users } }
}
