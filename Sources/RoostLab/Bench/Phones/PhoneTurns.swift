/// Who visits in a run, and how many visits there are.
struct PhoneTurns: Equatable {
    /// The users from 0 up to this one take turns.
    let users: Int
    /// The number of visits before the measurement.
    let warmup: Int
    /// The number of visits that are measured.
    let measured: Int

    /// A returning phone's session gets its new message only once. So each such phone visits once, and the run is
    /// shorter if there are too few.
    init(_ book: PhoneBook, _ steps: [PhoneStep], rate: Double, warmupSeconds: Double, seconds: Double) {
        users = steps.contains(.since) ? book.returning : book.visitors
        let before = Int(rate * warmupSeconds)
        let during = Int(rate * seconds)
        if steps.contains(.since), steps.contains(.connect), before + during > users {
            warmup = users * before / (before + during)
            measured = users - warmup
        } else {
            (warmup, measured) = (before, during)
        }
    }

    /// The users who get a turn if `first` has the first one.
    func visitors(from first: Int) -> [Int] { (0..<min(users, warmup + measured)).map { (first + $0) % users } }
}
