package enum Release {
    /// The only place that states the server's version. Packages take it from `roost --version`.
    package static let version = "1.5.0"
}
