import Foundation

/// Chooses how many seeds, or how much virtual time, a random test gets. `./test --release` asks for the long runs.
package func amount<Amount>(_ usual: Amount, inLongRuns long: Amount) -> Amount {
    ProcessInfo.processInfo.environment["ROOST_LONG_RUNS"] == "1" ? long : usual
}
