extension Release {
    /// Whether the code that serves messages was compiled with optimisation. It is false for builds by `swift build` or
    /// `./start --quick`.
    package static var isOptimised: Bool {
        #if DEBUG || QUICK_BUILD
        false
        #else
        true
        #endif
    }

    package static let slowBuildWarning: String = "this build is not optimised, and is about ten times slower"
    package static let slowBuildRemedy: String =
        "For real use or measurements, run ./start (or docker build) without --quick."
}
